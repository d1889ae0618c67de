-- A node for the workloads and specs: it adds, and refuses 13 on purpose.
local errors = require "hearsay.errors"
local node = require "hearsay"

local total, rules = 0, {}
function rules.check(self)
  if self == 13 then error(errors.new("precondition_failed", "unlucky")) end
end
node.on("plus", function(msg)
  rules.check(msg.body.value)
  total = total + msg.body.value
  return { type = "plus_ok", total = total, neighbors = node.peers }
end)
