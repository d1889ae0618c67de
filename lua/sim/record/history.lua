--- Derives copies and variants of a history, without changing the original.

local frozen = require "sim.record.frozen"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local reads = require "sim.base.reads"

local history = {}

--- A copy that users' code may change or encode. The values inside its operations are shared.
---@param ops sim.Operation[]
---@return sim.Operation[]
function history.copy(ops)
  local copies = json.array()
  for at, op in ipairs(frozen.original(ops)) do
    local copy = {}
    for key, field in pairs(op) do
      copy[key] = field
    end
    copies[at] = setmetatable(copy, getmetatable(op)) -- see sim.base.reads
  end
  return copies
end

--- Returns the history for a checker. A final read that was later repeated, because values were
--- late, becomes an ordinary read: it may lack a value, but must not show a wrong one.
---@param ops sim.Operation[]
---@return sim.Operation[] # the operations, which must not be changed, since they may be the run's
---   own
function history.for_checker(ops)
  ops = frozen.original(ops)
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
