-- Wrong: it repeats a write that has timed out, and may have been done.
local kv = require "hearsay.kv"
local node = require "hearsay"

node.on("add", function(msg)
  repeat
    local sum = assert(kv.lin:read("sum", 0))
  until node.rpc("lin-kv", { type = "write", key = "sum", value = sum + msg.body.delta },
    sum == 0 and 0.0001 or 1)
  return { type = "add_ok" }
end)
node.on("read", function() return { type = "read_ok", value = kv.lin:read("sum") } end)
