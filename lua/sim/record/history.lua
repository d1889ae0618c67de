--- Views of a history. None of them changes it.

local lists = require "sim.base.lists"
local reads = require "sim.base.reads"

local history = {}

--- The history as a checker gets it. A final read that was repeated because values were late is an
--- ordinary read there: it may lack a value, and must not show a wrong one.
---@param ops sim.Operation[]
---@return sim.Operation[] ops the same list, if no read was repeated
function history.for_checker(ops)
  local last_round = ops[1] and ops[#ops].round
  if not last_round then
    return ops
  end
  return lists.map(ops, function(op)
    if not op.final or op.round == last_round then
      return op
    end
    local ordinary = {}
    for key, field in pairs(reads.whole(op)) do
      ordinary[key] = field
    end
    ordinary.final = nil
    return ordinary
  end)
end

return history
