--- Recognises the operations that a workload fails on purpose. The history records them as
--- Maelstrom does, with an error, but no node has failed in them.

local planned = {}

--- What a report, a story or a replay shows in place of a restart's request and error.
planned.RESTART = "the client restarts"

--- Whether the workload has failed an operation on purpose.
---@param op sim.Operation
---@return boolean
function planned.is_failure(op)
  return op.planned == true and op.outcome ~= "ok"
end

--- Whether an operation is the planned restart of a client, such as kafka's `crash`. After an
--- operation with an unknown outcome, a new client always replaces the old client.
---@param op sim.Operation
---@return boolean
function planned.is_restart(op)
  return op.planned == true and op.outcome == "info"
end

return planned
