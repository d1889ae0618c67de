--- Registers the handlers of the links' own messages: `link_ack`, `link_compare` and `link_done`.

local groups = require "hearsay.gossip.link.group"
local own = require "hearsay.internal.own"

local is_listening = false

--- Only the first call does anything.
return function()
  if is_listening then
    return
  end
  is_listening = true
  own.on("link_ack", { kind = "string", session = "integer", of = "integer", got = "natural",
    size = "natural", stamp = "number?", repair = "integer?", must_stop = "boolean?" },
    groups.take_ack)
  own.on("link_compare", { kind = "string", ranges = "array", patience = "seconds?" }, function(msg)
    return require("hearsay.gossip.link.receiver").answer_comparison(msg.src, msg.body)
  end)
  own.on("link_done", { kind = "string" }, function(msg)
    require("hearsay.gossip.link.receiver").end_turn(msg.src, msg.body)
  end)
end
