--- The `peer-loss` fault drops messages between nodes at random, and those to and from the services
--- that a workload declares. Unlike `loss`, it spares Maelstrom's services, such as lin-kv.

local links = require "sim.nemesis.links"

---@type sim.Fault
return {
  help = "a fifth of the messages between nodes, or with your own services, are lost",
  strikes = "messages", needs_traffic = true, loses_messages = true, variant_of = "loss",
  effect = { verb = "lost", noun = "message", idle = "no message was sent on its links" },
  begin = links.disturbing("peer-loss", 0.2, "20% of messages lost"),
  rank = 9,
  explore = { drawn = "always" },
}
