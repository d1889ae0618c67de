--- The `replay` fault delivers the next message on a link a second time when the fault ends.

local links = require "sim.nemesis.links"

---@type sim.Aim
local function aim(_, _, message)
  if message.peer then -- services get each request once, as in Maelstrom
    return { message.src }, { message.peer }
  end
end

---@type sim.Fault
return {
  help = "one message arrives again, long after the first time",
  strikes = "links", takes_nodes = true, takes_others = true, takes_services = true,
  takes_kind = true, needs_traffic = true, copies_messages = true, variant_of = "duplicate",
  effect = { verb = "copied", noun = "message", idle = "no message was sent on its links" },
  begin = links.holding("copy", "%s from %s to %s will come again"),
  rank = 8,
  ambush = { aim = aim, catches = true, weight = 0.25 },
  adversary = "copied",
  explore = { drawn = "always" },
}
