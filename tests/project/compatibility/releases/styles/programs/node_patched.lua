-- Wraps the library's functions to count calls, and extends `string`.
--: nodes 2
--: n0 relay {"text":" hi "}
--: n1 relay {"text":"ho  "}
-- luacheck: globals string
local node = require "hearsay"

function string.trim(self) return self:match("^%s*(.-)%s*$") end
local calls, rpc, on = 0, node.rpc, node.on
function node.rpc(...)
  calls = calls + 1
  return rpc(...)
end
function node.on(kind, fn)
  on(kind, function(msg)
    local reply = fn(msg.body, msg.src)
    reply.type = kind .. "_ok"
    return reply
  end)
end

node.on("trim", function(body) return { text = body.text:trim() } end)
node.on("relay", function(body)
  return { text = node.rpc(node.peers[1], { type = "trim", text = body.text }).text, calls = calls }
end)
