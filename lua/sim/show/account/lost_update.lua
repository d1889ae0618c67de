--- Words the lost updates that sim.services.overwrites has recorded, and decides when they are
--- evidence for a wrong history.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local rows_of = require "sim.diagnosis.rows"

local lost_update = {}

-- The workloads in which each update builds on the previous value. The clients of a register
-- replace values that they have not read, so a node may well do the same for them.
local ACCUMULATING = { "g-counter", "pn-counter", "kafka", "g-set", "broadcast", "unique-ids",
  "txn-list-append" }

-- Returns whether every wrong read of a growing counter is too high, which no lost add explains.
---@param run sim.Run
---@return boolean
local function is_too_high(run)
  local result = run.results.workload
  return run.workload == "g-counter" and not lists.find(result.errors or {}, function(wrong)
    return wrong.value < result.acceptable[#result.acceptable][2]
  end)
end

--- Returns the rows about the lost updates of a run whose history is wrong. There are none if a
--- stale read is known to explain the failure.
---@param run sim.Run
---@param code sim.Code the finding that refutes the history
---@return sim.Row[]
function lost_update.rows(run, code)
  local found, stale_read = run.overwrites, (run.stale_reads or {})[1]
  if not found or not lists.contains(ACCUMULATING, run.workload) or is_too_high(run)
    or stale_read and stale_read.effect == "explains" then
    return {}
  end
  local text = found.count == 1 and "1 write replaced a value that its node had not read, in"
    or format.whole(found.count) .. " writes replaced a value that their node had not read. "
    .. "For example,"
  local first = { label = "Lost update", severity = "remark", about = "nodes", kind = "lost update",
    code = code, text = ("%s key %s at %s:"):format(text, found.key, found.service) }
  return lists.append({ first }, lists.map(found.steps, function(step)
    return rows_of.event(first, { time_us = step.time_us - run.start_us,
      text = ("%s %s %s"):format(step.node, step.verb, step.value) })
  end))
end

return lost_update
