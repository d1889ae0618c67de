-- A policy that is a proxy for a built-in one, and counts the writes through it.
--: nodes 3
--: n0 broadcast {"message":1}
--: run 4
--: n2 read
--: n0 inspect
local batch = require "hearsay.gossip.batch"
local gossip = require "hearsay.gossip"

local written = {}
local spread = gossip.start { topology = "line", window = 0.2, policy = { start = function(options)
  local inner = batch.start(options)
  return setmetatable({}, { __index = inner, __newindex = function(_, key, value)
    written[key], inner[key] = true, value
  end })
end } }
require("parts.serve")(spread, function() return { written, spread.neighbours } end)
