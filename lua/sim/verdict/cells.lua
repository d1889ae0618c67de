--- Keeps the results of the checklist, the table of faults that `explore` must try
--- (sim.explore.checklist). The table has a cell for each role and fault, such as "kill of db". A
--- cell has passed only if its fault took effect, and enough operations were judged afterwards.

local faults = require "sim.nemesis.faults"
local finding = require "sim.verdict.finding"
local incidents = require "sim.record.incidents"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local roles = require "sim.server.roles"
local schema = require "sim.base.schema"
local sorted = require "hearsay.sorted"
local spans = require "sim.nemesis.spans"
local timeline = require "sim.record.timeline"

--- The result of trying one fault on one role. "unknown" means that the runs prove nothing about
--- the fault, for example because too few operations followed it. "idle" means that the fault had
--- no effect. "partial" means that some variants passed, and the others had no effect.
---@alias sim.CellMark "untried"|"unknown"|"idle"|"partial"|"passed"|"doubt"|"failed"

--- One way of trying a fault on a role, such as a short or a long pause. Several seeds may run the
--- same variant; it then keeps the most informative of their marks, in the order of MARKS.
---@class sim.CellRun
---@field fault string
---@field file string? the pattern of the files that the fault affects
---@field variation string? how this variant differs from a plain run, for example in its target or
---   its timing; nil for a plain run
---@field is-long boolean
---@field mark sim.CellMark
---@field seed integer? the lowest seed that gave this mark
---@field needs-time-limit integer? the --time-limit that the variant needs, if the given limit is
---   too short

---@class sim.Cell
---@field role string
---@field column string
---@field mark sim.CellMark
---@field runs sim.CellRun[]

--- A summary of the faults of a run and of the operations after them. cells.mark_of uses it to
--- decide whether the run has really tested its fault.
---@class sim.Aftermath
---@field effective_faults string[] the faults that took effect
---@field is_cut_short boolean? true if the first fault ended before it had reached all its nodes
---@field needs_no_fault boolean? true if the run also fails without its faults, or if no fault took
---   effect
---@field is_degraded_anyway boolean? true if the nodes also degrade in a run without faults
---@field load integer the number of operations of the load that began after the last fault
---@field successes integer the number of successful operations after the last fault, including
---   final operations and the recovery probes that were judged

--- A fault that has caused a failure, and the role that it hit. The checklist must not show that
--- combination as passed.
---@class sim.Suspect
---@field fault string
---@field role string the name of a role, or of a declared service
---@field column string? set if several columns have this fault
---@field is-long boolean
---@field seed integer? the seed of the failure

---@class sim.CellsModule
---@field schema function
local cells = {}

--- The role name that the checklist uses for a cluster without roles.
cells.ONLY_ROLE = "nodes"
--- The two columns of a declared service in which the fault is `drop`.
cells.LOST_REQUEST, cells.LOST_REPLY = "lost request", "lost reply"

local ENOUGH = 3 -- a cell needs this many operations and successes after its fault
local LONG_US = 5000000 -- a fault is long if it lasts longer than an operation's usual time-out

---@type sim.CellMark[]
-- from least to most informative
local MARKS = { "untried", "unknown", "idle", "passed", "doubt", "failed" }
---@type sim.CellMark[]
-- a cell gets the first of these marks that one of its variants has, except that "passed" becomes
-- "partial" if another variant is "idle"
local OF_CELL = { "failed", "doubt", "unknown", "untried", "passed", "idle" }

local RANKS = {}
for rank, mark in ipairs(MARKS) do
  RANKS[mark] = rank
end

local function any_mark(v, path)
  return not RANKS[v] and v ~= "partial" and path .. " is not the mark of a cell" or nil
end

cells.schema = schema.list(schema.object({ role = schema.text, column = schema.text,
  mark = any_mark,
  runs = schema.list(schema.object({ fault = schema.text, mark = any_mark },
    { seed = schema.integer, file = schema.text, variation = schema.text,
      ["needs-time-limit"] = schema.integer }, schema.any)) }))

cells.suspects_schema = schema.list(schema.object({ fault = schema.text, role = schema.text }, nil,
  schema.any))

---@param run sim.Run
---@return boolean?
local function needs_no_fault(run)
  local fatal = finding.fatal(run.findings or {})
  return timeline.is_fault_free(run) or fatal and fatal.evidence.problem.needs_no_fault
    or run.wait and run.wait.delay and run.wait.delay.needs_no_fault
end

--- Summarizes the faults of a run and the operations after them.
---@param run sim.Run
---@return sim.Aftermath
function cells.aftermath(run)
  local tested = lists.filter(run.faults, function(window) -- every run has the deployment
    return not faults.traits(window.fault).is_step
  end)
  local first, end_us = tested[1], 0
  for _, window in ipairs(tested) do
    end_us = math.max(end_us, window.to_us or math.maxinteger)
  end
  local later = lists.filter(run.history, function(op) return op.invoke_us >= end_us end)
  local load = lists.filter(later, function(op) return op.invoke_us < run.opts.time_limit * 1e6 end)
  local successes = lists.filter(lists.append(later, run.judged_probes or {}), function(op)
    return op.outcome == "ok"
  end)
  return {
    effective_faults = lists.map(timeline.effective(run), function(window) return window.fault end),
    needs_no_fault = needs_no_fault(run),
    is_degraded_anyway = (incidents.first(run, "degraded") or {}).needs_no_fault,
    is_cut_short = first and first.is_cut_short, load = #load, successes = #successes }
end

-- Returns the nodes at which a fault was aimed, or else the nodes that it affected.
---@param run sim.Run
---@param window sim.Window
---@return string[]
local function targets_of(run, window)
  local named = run.fault_origins[window.number].nodes
  local ids = lists.append({}, named or {})
  if not named then
    for _, span in ipairs(spans.of({ window }, run.opts.nodes)) do
      lists.append(ids, span.nodes)
    end
  end
  return ids
end

-- Returns the rows of the checklist that a fault has hit: the declared services that it names, or
-- else the roles of its targets.
---@param run sim.Run
---@param window sim.Window
---@return {role: string, column: string?}[]
local function rows_of(run, window)
  local origin, rows = run.fault_origins[window.number], {}
  for _, name in ipairs(sorted.keys(run.services or {})) do
    local is_sender = lists.contains(origin.nodes or {}, name)
    if is_sender or lists.contains(origin.others or {}, name) then
      local column = is_sender and cells.LOST_REPLY or cells.LOST_REQUEST
      table.insert(rows, { role = name, column = window.fault == "drop" and column or nil })
    end
  end
  return rows[1] and rows or lists.map(targets_of(run, window), function(id)
    local role = roles.find(run.opts.roles, id)
    return { role = role and role.name or cells.ONLY_ROLE }
  end)
end

--- Returns the faults that are blamed for the failure of a run, each with the role that it hit.
---@param run sim.Run
---@param causes string[]? the kinds of faults without which the run does not fail. If this is nil,
---   faults are blamed only if just one kind took effect
---@return sim.Suspect[]
function cells.suspects(run, causes)
  local effective, suspects, is_listed = timeline.effective(run), json.array(), {}
  if needs_no_fault(run) then
    return suspects
  elseif causes then
    local function is_cause(window)
      return lists.contains(causes, window.fault)
    end
    effective = lists.filter(effective, is_cause)
  elseif lists.find(effective, function(window) return window.fault ~= effective[1].fault end) then
    return suspects
  end
  for _, window in ipairs(effective) do
    for _, row in ipairs(rows_of(run, window)) do
      local suspect = { fault = window.fault, role = row.role, column = row.column,
        ["is-long"] = window.to_us - window.from_us > LONG_US }
      local key = json.encode(suspect, true)
      if not is_listed[key] then
        is_listed[key] = true
        table.insert(suspects, suspect)
      end
    end
  end
  return suspects
end

--- Returns what one run shows about the fault that it was meant to test, such as "passed" or
--- "idle".
---@param verdict sim.Verdict
---@param aftermath sim.Aftermath? nil if the run was abandoned
---@param fault string the fault under test; other faults of the run only prepare it or follow it
---@return sim.CellMark
function cells.mark_of(verdict, aftermath, fault)
  if aftermath and (aftermath.needs_no_fault and verdict.mark ~= "VALID"
    or aftermath.is_degraded_anyway and verdict.mark == "DOUBT") then
    return "unknown"
  elseif verdict.mark == "INVALID" then
    return "failed"
  elseif verdict.mark == "DOUBT" or verdict.mark == "DEFECT" then
    return "doubt"
  elseif verdict.mark == "UNKNOWN" or not aftermath or aftermath.is_cut_short
    or aftermath.load < ENOUGH or aftermath.successes < ENOUGH then
    return "unknown"
  end
  return lists.contains(aftermath.effective_faults, fault) and "passed" or "idle"
end

---@param cell sim.Cell
---@param more sim.CellRun
local function add_run(cell, more)
  local run = lists.find(cell.runs, function(own)
    return own.fault == more.fault and own.file == more.file and own["is-long"] == more["is-long"]
      and own.variation == more.variation
  end)
  if not run then
    run = { fault = more.fault, file = more.file, ["is-long"] = more["is-long"], mark = "untried",
      variation = more.variation, ["needs-time-limit"] = more["needs-time-limit"] }
    table.insert(cell.runs, run)
  end
  local is_earlier = more.mark == run.mark and (more.seed or 0) < (run.seed or 0)
  if (RANKS[more.mark] or 0) > RANKS[run.mark] or is_earlier then
    run.mark, run.seed = more.mark, more.seed
  end
  local function has_run(mark)
    return lists.find(cell.runs, function(own) return own.mark == mark end)
  end
  cell.mark = lists.find(OF_CELL, has_run) --[[@as sim.CellMark]]
  if cell.mark == "passed" and has_run("idle") then
    cell.mark = "partial"
  end
end

--- Merges checklist results into `sum`. They come from one seed, or from a search on another
--- machine.
---@param sum sim.Cell[]
---@param more {role: string, column: string, runs: sim.CellRun[]}[]
function cells.add(sum, more)
  for _, other in ipairs(more) do
    local cell = lists.find(sum, function(own)
      return own.role == other.role and own.column == other.column
    end)
    if not cell then
      table.insert(sum,
        { role = other.role, column = other.column, mark = "untried", runs = json.array() })
    end
    for _, run in ipairs(other.runs) do
      add_run(cell or sum[#sum], run)
    end
  end
end

--- Returns the combinations of role and fault that are still untested, and so keep a search from
--- getting ✔. A clock fault that had no effect is not returned, because the program did not read
--- the clock and there is nothing more to try.
---@param list sim.Cell[]
---@return sim.Cell[]
function cells.open(list)
  return lists.filter(cells.with(list, "untried", "unknown", "idle"), function(cell)
    return cell.mark ~= "idle" or faults.traits(cell.runs[1].fault).strikes ~= "clocks"
  end)
end

--- Returns the cells that have one of the given marks.
---@param list sim.Cell[]
---@param ... sim.CellMark
---@return sim.Cell[]
function cells.with(list, ...)
  local marks = { ... }
  return lists.filter(list, function(cell) return lists.contains(marks, cell.mark) end)
end

return cells
