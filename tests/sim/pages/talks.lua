-- Answers echo, and writes to its log.

local node = require "hearsay"

node.on("echo", function(msg)
  node.log("echoing %s", msg.body.echo)
  return { type = "echo_ok", echo = msg.body.echo }
end)
