--- The record holds the facts of a finished run. Checkers, detectors and commands read it. They may
--- add their conclusions, such as warnings, but cannot replace its facts or change its operations.
---
--- The freeze is shallow: the record's other lists, and the values inside an operation, are plain
--- tables. The world also stays open, so the runner may send more probes, and then freeze a new
--- record.

local extension = require "sim.base.extension"
local frozen = require "sim.record.frozen"
local histories = require "sim.record.history"
local json = require "hearsay.json"
local lists = require "sim.base.lists"

local record = {}

local FACTS = {
  "opts", "layout", "workload", "rules", "workload_opts", "script", "command", "policy", "timeout",
  "world", "cluster", "workers", "client_of", "programs",
  "history", "events", "incidents", "faults", "fault_origins", "problems", "warnings", "broken",
  "rounds", "late_pass", "settling_seconds", "has_compared_replicas",
  "has_recovered", "has_no_read_back", "contents", "census", "views", "reloads", "leniencies",
  "start_us", "duration_us", "counts", "journal", "drops", "fingerprint", "waited", "dead_tasks",
  "spread", "picture", "measures", "measure_pictures", "groups", "pending", "services",
  "unanswered", "mute_nodes", "late_replies", "ignored_cas", "content_reads", "has_no_handlers",
  "has_link_latencies", "sent_bytes",
}

local IS_FACT = {}
for _, name in ipairs(FACTS) do
  IS_FACT[name] = true
end

---@param self table
---@param name string
---@param value any
local function add_conclusion(self, name, value)
  if IS_FACT[name] then
    error(("the record of a run is frozen: cannot set %s"):format(name), 2)
  end
  rawset(self, name, value)
end

--- Returns the record of a run that has ended. It shares most of the run's lists.
---@param driver sim.Driver
---@param found table? the facts that the end of the run has found, see sim.run.ending
---@return sim.Run
function record.freeze(driver, found)
  local facts = {}
  for _, name in ipairs(FACTS) do
    facts[name] = driver[name] or found and found[name]
  end
  facts.history = frozen.new(driver.history)
  facts.warnings = lists.append(json.array(), driver.warnings)
  -- `interrupted` stays writable, since an interrupt may also come while a checker runs.
  return setmetatable({ interrupted = driver.interrupted },
    { __index = facts, __newindex = add_conclusion })
end

--- Returns a new record with added or replaced facts. The original record is unchanged.
---@param run sim.Run
---@param facts table
---@return sim.Run
function record.extend(run, facts)
  return setmetatable({},
    { __index = setmetatable(facts, { __index = run }), __newindex = add_conclusion })
end

--- Returns the record to pass to a workload's functions. A user's workload gets a copy of the
--- history.
---@param run sim.Run
---@return sim.Run
function record.for_workload(run)
  if not extension.is_file(run.workload) then
    return run
  end
  return setmetatable({ history = histories.copy(run.history) }, { __index = run })
end

return record
