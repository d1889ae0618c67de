-- Globals throughout, as in a beginner's script, and its own rule for unknown ones.
--: nodes 1
--: n0 add {"delta":2}
--: n0 add {"delta":3}
--: process
-- luacheck: globals node total totals bump
setmetatable(_G, nil)
node = require "hearsay"
function bump(delta)
  total = (total or 0) + delta
  return totals == nil
end
node.on("add", function(msg)
  local is_unset = bump(msg.body.delta)
  return { type = "add_ok", total = total, is_unset = is_unset }
end)
