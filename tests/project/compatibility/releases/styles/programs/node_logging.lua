-- Logs what clients send, with percent signs and in the form of a fact.
--: nodes 1
--: n0 echo {"echo":"100%s %d"}
--: n0 echo {"echo":"hearsay: always no = false"}
--: process
--: test -w echo --time-limit 1 --strict
local node = require "hearsay"

local Noisy = { __tostring = function() return "noisy" end }
node.on("echo", function(msg)
  node.log(msg.body.echo)
  node.log("got %s", msg.body.echo, setmetatable({}, Noisy))
  print("echo", msg.body.echo, nil)
  node.measure("echo = length", #msg.body.echo)
  node.always(true, "100% of echoes", msg.body)
  return { type = "echo_ok", echo = msg.body.echo }
end)
