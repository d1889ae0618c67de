-- It clears what was added during its requests.
local node = require "hearsay"
local kv = require "hearsay.kv"
local pending = 0
node.on("add", function(msg)
  pending = pending + msg.body.delta
  return { type = "add_ok" }
end)
node.every(0.5, function()
  local n = pending
  repeat
    local old = kv.lin:read("t", 0)
    local ok = kv.lin:cas("t", old, old + n, true)
  until ok
  pending = 0
end)
node.on("read", function() return { type = "read_ok", value = kv.lin:read("t", 0) } end)
