-- A policy that only starts another one, which has a field of its own beside the one it is given.
--: nodes 3
--: n1 next
--: n1 next
--: n1 next
local function start(options)
  return require("parts.turns").start(options)
end

require("hearsay.gossip").start { policy = { start = start }, topology = "line" }
