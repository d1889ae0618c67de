--- Words the lost updates that sim.services.overwrites has recorded, and decides when they are
--- evidence for a wrong history.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local remedies = require "sim.show.account.remedies"
local rows_of = require "sim.diagnosis.rows"

local lost_update = {}

-- Returns whether every wrong read of a growing counter is too high, which no lost add explains.
---@param run sim.Run
---@return boolean
local function is_too_high(run)
  local result = run.results.workload
  return run.workload == "g-counter" and not lists.find(result.errors or {}, function(wrong)
    return wrong.value < result.acceptable[#result.acceptable][2]
  end)
end

--- Returns whether a task in the background may have lost the data that a run lacks, such as a
--- timer that flushes a batch. No operation ties such a write to a failure, so it counts unless a
--- node has lost its memory, which explains the loss as well.
---@param run sim.Run
---@return boolean
local function may_be_flush(run)
  return run.overwrites ~= nil and run.overwrites.is_in_background == true
    and not remedies.has_erased_memory(run)
end

--- Returns the item about the lost updates of a run whose history is wrong. There is none if a
--- stale read is known to explain the failure. It is only a note if the run does not show that
--- the overwrites caused the failure, and a terminal leaves it out if nothing ties them to it.
---@param run sim.Run
---@return sim.AccountItem?
function lost_update.item(run)
  local found, stale_read = run.overwrites, (run.stale_reads or {})[1]
  if not found or is_too_high(run) or stale_read and stale_read.effect == "explains" then
    return nil
  end
  local text = found.count == 1 and "1 write replaced a value that its node had not read."
    or format.whole(found.count) .. " writes replaced a value that their node had not read."
  local first = { label = found.is_cause and "Lost update" or "Overwrites", severity = "remark",
    about = "nodes", kind = found.is_cause and "lost update" or "overwrites",
    text = ("%s %s%s key %s at %s:"):format(text,
      found.is_cause and "" or "That may be harmless; if it is not, use cas. ",
      found.count == 1 and "It was in" or "For example,", found.key, found.service) }
  local rows = lists.append({ first }, lists.map(found.steps, function(step)
    return rows_of.event(first, { time_us = step.time_us - run.start_us,
      text = ("%s %s %s"):format(step.node, step.verb, step.value) })
  end))
  if found.shared then
    table.insert(rows, rows_of.event(first, { time_us = found.shared.time_us,
      text = (run.workload == "kafka" and "%s and %s both acknowledge a message with offset %s"
        or "%s and %s both return the id %s"):format(found.steps[3].node, found.steps[4].node,
        found.shared.result) }))
  end
  for _, row in ipairs((found.is_tied or may_be_flush(run)) and {} or rows) do
    row.depth = "full"
  end
  if found.is_cause then
    table.insert(rows, { label = "To fix it", severity = "remark", about = "nodes",
      kind = first.kind,
      text = "Change the key with cas, and try again when that fails." })
  end
  return { topic = first.kind, rows = rows }
end

return lost_update
