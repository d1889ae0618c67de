--- The `spike` fault raises latencies tenfold for a while.

local links = require "sim.nemesis.links"

---@type sim.Fault
return {
  help = "latencies are ten times as long, and 100 ms or more on average",
  strikes = "messages", takes_nodes = true, takes_others = true, takes_services = true,
  needs_traffic = true,
  effect = { verb = "slowed", noun = "message", idle = "no message was sent on its links" },
  begin = links.disturbing("spike", 9, "10 x latency"),
  rank = 12,
  explore = { drawn = "always" },
}
