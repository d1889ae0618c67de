--- Converts a run.json that was written by release 0.8.0 or earlier to the current format.

local incidents = require "sim.record.incidents"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local warnings = require "sim.base.warnings"

local stored_runs = {}

local SIGSEGV = 11

--- Repairs the field `struck` of faults, which 0.6.0 wrote as {} when it was an empty list.
---@param run table the content of run.json, not yet checked
function stored_runs.mend_lists(run)
  if type(run.faults) ~= "table" then
    return
  end
  for _, window in ipairs(run.faults) do
    if type(window) == "table" and type(window.struck) == "table" and not next(window.struck) then
      window.struck = json.array()
    end
  end
end

--- Rebuilds the events of a run that was stored without them. 0.7.0 kept only the worst exit, as a
--- warning with its cause.
---@param run sim.Run
---@return sim.NodeEvent[]
function stored_runs.events(run)
  local events, warning = json.array(), warnings.find(run.warnings, "restarts")
  if not (warning and warning.cause) then
    return events
  end
  local node, time_us = warning.node, run.start_us + (warning.time or -1) // 1000
  if warning.cause ~= "start" then
    table.insert(events, { kind = "set up", node = node, time_us = time_us })
  end
  if warning.cause == "disk" then
    table.insert(events, { kind = "disk failed", node = node, time_us = time_us })
  end
  table.insert(events, { kind = "exited", node = node, time_us = time_us, is_restarted = true,
    signal = warning.cause == "memory" and SIGSEGV or nil, summary = warning.summary })
  return events
end

--- Rebuilds the `incidents` of a stored run that has none, such as malformed replies. Releases up
--- to 0.8.0 stored them only as warnings.
---@param run sim.Run
---@return sim.Incident[]
function stored_runs.incidents(run)
  local kinds = {}
  for kind, label in pairs(incidents.LABELS) do
    kinds[label] = kind
  end
  return lists.map(run.warnings, function(warning)
    local excuses = warning["our-limit"]
    local kind = excuses and "limit" or kinds[warning.kind]
    return kind and { kind = kind, node = warning.node, text = warning.text, time = warning.time,
      count = warning.count, summary = warning.summary, rule = warning.rule,
      name = excuses and warning.kind or nil, excuses = excuses }
  end)
end

return stored_runs
