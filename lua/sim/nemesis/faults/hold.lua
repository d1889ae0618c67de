--- The `hold` fault delays all messages on some links until the fault ends. It loses none of them.

local links = require "sim.nemesis.links"
local targets = require "sim.nemesis.targets"

---@type sim.Aim
local function aim(random, nodes, message)
  local sender, choice = { message.src }, message.peer and random:upto(5)
  if choice == 1 then
    return targets.others(nodes, sender), sender
  elseif choice == 2 or choice == 3 then
    return sender, targets.others(nodes, sender)
  end
  return targets.link(random, nodes, message)
end

---@type sim.Fault
return {
  help = "messages on some links are held back, and then arrive together",
  strikes = "links", takes_nodes = true, takes_others = true, takes_services = true,
  needs_traffic = true, variant_of = "spike",
  effect = { verb = "held", noun = "message", idle = "no message was sent on its links" },
  begin = links.holding("all", "%s from %s to %s wait"),
  rank = 6,
  ambush = { aim = aim, catches = true, weight = 0.5 },
  adversary = "held",
  explore = { drawn = "always", ambush_share = 0.5 },
}
