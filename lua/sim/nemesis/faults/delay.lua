--- The `delay` fault holds back the next message on a link until the fault ends.

local links = require "sim.nemesis.links"
local targets = require "sim.nemesis.targets"

---@type sim.Fault
return {
  help = "one message is delayed, and later ones overtake it",
  strikes = "links", takes_nodes = true, takes_others = true, takes_services = true,
  takes_kind = true, needs_traffic = true, variant_of = "reorder",
  effect = { verb = "delayed", noun = "message", idle = "no message was sent on its links" },
  begin = links.holding("first", "%s from %s to %s waits"),
  rank = 7,
  ambush = { aim = targets.link, catches = true, weight = 0.25 },
  adversary = "late",
  explore = { drawn = "always" },
}
