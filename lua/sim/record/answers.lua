--- Decides whether a node has answered an operation, given the error that the operation ended with.

local extension = require "sim.base.extension"
local lists = require "sim.base.lists"

---@alias sim.AnswerKind
---| "done" # a result, or an error that still proves that this kind of operation works
---| "declined" # the node has done its work and said no, as to a cas with the wrong value
---| "refused" # a definite error that may be by design, as for a lock that is taken
---| "failed"

--- The parts of a workload that this module needs. A sim.Run has both fields, so it can be passed.
---@class sim.Asker
---@field workload string the workload's name, or the path of a custom workload
---@field rules table the workload's definition, from sim.workloads

local answers = {}

local OF_KEYS = { "key_does_not_exist", "key_already_exists", "precondition_failed" }
local DECLINES = { "txn_conflict", table.unpack(OF_KEYS) }
local FIRST_OWN_CODE = 1000

-- Whether a workload's list names an error. A script's own error may also be listed by its code, as
-- in "code_1001".
---@param names string[]
---@param err table
---@return boolean
local function is_listed(names, err)
  return lists.contains(names, err.name) or lists.contains(names, "code_" .. tostring(err.code))
end

--- Classifies an operation's outcome. A workload may list, in the operation's `answers`, the errors
--- that mean "done". Every other error then means "failed".
---@param asker sim.Asker
---@param f string the name of the operation
---@param err table?
---@return sim.AnswerKind
function answers.of(asker, f, err)
  if not err then
    return "done"
  end
  local declared = (asker.rules.operations[f] or {}).answers
  local is_own = extension.is_file(asker.workload)
  if declared then
    return is_listed(declared, err) and "done" or "failed"
  elseif is_own and lists.contains(OF_KEYS, err.name) then
    return "done"
  elseif asker.rules.is_generated
    and (err.name == "abort" or (err.code or 0) >= FIRST_OWN_CODE) then
    return "done"
  elseif is_listed(asker.rules.declines or DECLINES, err) then
    return "declined"
  elseif err.name == "abort" or is_own and err.definite then
    return "refused"
  end
  return "failed"
end

--- Whether an operation's outcome shows that the node works: it was "done" or "declined".
---@param asker sim.Asker
---@param op sim.Operation
---@return boolean
function answers.is_answered(asker, op)
  local answer = op.outcome and answers.of(asker, op.f, op.error)
  return answer == "done" or answer == "declined"
end

return answers
