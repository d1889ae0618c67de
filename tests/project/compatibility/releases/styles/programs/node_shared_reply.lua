-- One table serves all replies, and one error all refusals.
--: nodes 1
--: n0 next
--: n0 next
--: n0 refuse
--: n0 refuse
--: process
local errors = require "hearsay.errors"
local keys = require "parts.keys"
local node = require "hearsay"

local reply, busy = { type = "next_ok", n = 0 }, errors.new("temporarily_unavailable", "busy")
node.on("next", function()
  reply.n = reply.n + 1
  reply.had = keys(reply)
  return reply
end)
node.on("refuse", function()
  busy.text = busy.text .. "!"
  return nil, busy
end)
