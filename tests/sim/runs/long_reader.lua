-- Answers after 7,000 reads, one after another, as a node does that keeps each message in a key.
local kv = require "hearsay.kv"
local node = require "hearsay"

node.on("echo", function(message)
  for i = 1, 7000 do
    kv.lin:read(i, 0)
  end
  return { type = "echo_ok", echo = message.body.echo }
end)
