--- The `duplicate` fault delivers some messages twice. Services still get each request once, as in
--- Maelstrom.

local links = require "sim.nemesis.links"

---@type sim.Fault
return {
  help = "a fifth of the messages between nodes arrive twice",
  strikes = "messages", needs_traffic = true, copies_messages = true,
  effect = { verb = "copied", noun = "message", idle = "no message was sent on its links" },
  begin = links.disturbing("duplicate", 0.2, "20% of messages duplicated"),
  rank = 10,
  explore = { drawn = "always" },
}
