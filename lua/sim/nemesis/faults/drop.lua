--- The `drop` fault loses the next message on a link.

local links = require "sim.nemesis.links"

---@type sim.Fault
return {
  help = "one message is lost",
  strikes = "links", takes_nodes = true, takes_others = true, takes_services = true,
  takes_kind = true, is_special = true, needs_traffic = true, loses_messages = true,
  variant_of = "peer-loss",
  effect = { verb = "lost", noun = "message", idle = "no message was sent on its links" },
  begin = links.holding("drop", "%s from %s to %s is lost"),
  adversary = "lost",
  explore = { drawn = "by the adversary", implies = "peer-loss" },
}
