-- Wrong: all handlers fill in the same table.
local node, kv = require "hearsay", require "hearsay.kv"
local templates = { echo = { type = "echo_ok" } }

local function template(name)
  return templates[name]
end

node.on("echo", function(msg)
  local reply = template("echo")
  reply.echo = msg.body.echo
  kv.lin:write("last", reply.echo)
  return reply
end)
