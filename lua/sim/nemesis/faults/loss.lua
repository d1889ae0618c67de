--- The `loss` fault drops messages at random. That includes messages to and from services, so
--- explore does not use it by default.

local links = require "sim.nemesis.links"

---@type sim.Fault
return {
  help = "a fifth of the messages are lost",
  strikes = "messages", takes_nodes = true, takes_others = true, takes_services = true,
  needs_traffic = true, loses_messages = true,
  effect = { verb = "lost", noun = "message", idle = "no message was sent on its links" },
  begin = links.disturbing("loss", 0.2, "20% of messages lost"),
}
