--- The `reorder` fault delays some messages, so that later messages overtake them.

local links = require "sim.nemesis.links"

---@type sim.Fault
return {
  help = "a fifth of the messages arrive after later ones",
  strikes = "messages", needs_traffic = true,
  effect = { verb = "delayed", noun = "message", idle = "no message was sent on its links" },
  begin = links.disturbing("reorder", 0.2, "20% of messages delayed"),
  rank = 11,
  explore = { drawn = "always" },
}
