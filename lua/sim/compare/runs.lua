--- Makes the runs of a comparison, and adds their outcomes to its rows.

local batch = require "sim.batch"
local challenges = require "sim.options.challenges"
local check_idle_arguments = require "sim.compare.idle_arguments"
local description = require "sim.options.description"
local extension = require "sim.base.extension"
local format = require "sim.base.format"
local json = require "hearsay.json"
local labels = require "sim.compare.labels"
local limits = require "sim.compare.limits"
local lists = require "sim.base.lists"
local nemesis = require "sim.nemesis"
local parts = require "sim.store.parts"
local plan = require "sim.compare.plan"
local probe = require "sim.program.probe"
local rows_of = require "sim.compare.rows"
local scripts = require "sim.options.scripts"
local shared_facts = require "sim.compare.shared_facts"
local sources = require "sim.nemesis.sources"
local statistics = require "sim.compare.statistics"
local sweep = require "sim.compare.sweep"
local system = require "sim.base.system"
local topology_argument = require "sim.run.topology_argument"
local workloads = require "sim.workloads"

---@class (exact) sim.compare.Job one entry of the batch
---@field row sim.compare.Row
---@field side "plain"|"faulty"
---@field run sim.Description

local runs = {}

local MAX_WARNINGS = 12

--- Prints a note to standard error.
---@param note string
function runs.say(note)
  io.stderr:write("hearsay: ", format.clean(note), "\n")
end

-- Prints the warnings about settings without effect, each once.
---@param outcomes table[]
---@param notes string[]
---@param said string[] the notes that the user has already seen
local function warn(outcomes, notes, said)
  for _, outcome in ipairs(outcomes) do
    lists.append(notes, outcome.notes or {})
  end
  for _, note in ipairs(notes) do
    if #said < MAX_WARNINGS and not lists.contains(said, note) then
      table.insert(said, note)
      runs.say(note)
    end
  end
end

-- Returns the jobs, and the number of seeds that the batch gives each. With --seeds, every run gets
-- that many. By default, each seed is a job, so that the check under partitions can have only one.
---@param opts sim.CommandLine
---@param rows sim.compare.Row[]
---@param planned sim.Description[] two runs for each row: without faults, and with them
---@return sim.compare.Job[]
---@return integer
local function jobs_of(opts, rows, planned)
  local jobs, each = {}, opts.given.seeds and opts.seeds or 1
  for i, run in ipairs(planned) do
    local side = i % 2 == 1 and "plain" or "faulty"
    local is_check = side == "faulty" and not sources.is_given(opts.run)
    for offset = 0, is_check and 0 or opts.seeds - each do
      table.insert(jobs, { row = rows[(i + 1) // 2], side = side,
        run = offset == 0 and run or description.vary(run, { seed = run.seed + offset }) })
    end
  end
  return jobs, each
end

-- After Ctrl-C there is no table. This names the first failure of each row so far.
---@param outcomes table[]
---@param job_of fun(number: integer): sim.compare.Job
local function report_failures(outcomes, job_of)
  local last
  for i, outcome in ipairs(outcomes) do
    local row = job_of(i).row
    if outcome.failure and row ~= last then
      runs.say(("INVALID %s: %s"):format(row.script,
        statistics.why_invalid(statistics.of(outcome, {}))))
      last = row
    end
  end
end

-- Returns what the latencies of the comparison measure. A run that fails early has no latency of
-- its workload, only the time of its replies, and that may be true of all runs.
---@param outcomes table[]
---@return string
local function unit_of(outcomes)
  local timed = lists.find(outcomes, function(one) return challenges.has_latency(one.figures) end)
  local workload = outcomes[1].workload
  if not (timed or extension.is_file(workload)) and workloads.get(workload).spreads then
    return "stable everywhere"
  end
  return (timed or outcomes[1]).figures.unit
end

-- Our checkers report many numbers. This makes those that --limits or --cost names into metrics.
---@param outcome table
---@param named sim.compare.Figure[]
local function add_checked(outcome, named)
  outcome.measures = outcome.measures or {}
  for _, figure in ipairs(named) do
    if figure.measure and outcome.checked then
      outcome.measures[figure.measure] = outcome.measures[figure.measure]
        or outcome.checked[figure.measure]
    end
  end
end

-- Says how to give parameters to one of several scripts, if a script loads only without them.
---@param run sim.Description
---@param opts sim.CommandLine
---@return string?
local function hint_of_parameters(run, opts)
  local words = (opts.parameter_count or 0) > 0 and scripts.words(run)
  return words and not probe(words) and probe({ words[1] })
    and ('\nTo give a parameter to one script only, write it as in --bin "mine.lua %s"')
      :format(opts.args[1]) or nil
end

--- Makes all runs, and returns the rows without their ranking. Raises a failure if a run cannot
--- start, or after Ctrl-C.
---@param opts sim.CommandLine
---@param goal sim.compare.Goal
---@return sim.compare.Result
function runs.compare(opts, goal)
  local rows, planned, swept, args, warnings = plan.make(opts)
  local source = opts.run.engine.is_script and system.read(opts.run.program.words[1]) or ""
  local notes = sweep.notes(opts.args, opts.parameter_count or 0, source)
  for _, bin in ipairs(opts.several.bin) do
    local own = sweep.parameters_in(bin)
    lists.append(notes, sweep.notes(own, #own, "", true))
  end
  for _, note in ipairs(notes) do
    runs.say(note)
  end
  local checked = {}
  for i, row in ipairs(rows) do
    checked[row.program] = checked[row.program] or {}
    lists.append(warnings, topology_argument.check(planned[2 * i - 1], opts, checked[row.program]))
  end
  local jobs, each = jobs_of(opts, rows, planned)
  local function job_of(number)
    return jobs[(number - 1) // each + 1]
  end
  local outcomes = batch.run(lists.map(jobs, function(job) return job.run end), {
    task = "sim.compare.task", seeds = each, threads = opts.threads,
    data = { challenge = opts.challenge, has_own_limits = opts.bounds ~= nil,
      must_converge = opts.run.converge },
    explain = function(place, why)
      local name = labels.of_rows(rows)[jobs[place].row]
      return (rows[2] and ("%s\nThis happened in the row %s"):format(why, name) or why)
        .. (opts.several.bin[2] and hint_of_parameters(jobs[place].run, opts) or "")
    end,
    on_interrupt = function(so_far) report_failures(so_far, job_of) end })
  check_idle_arguments(outcomes, job_of, sources.is_given(opts.run))
  warn(outcomes, warnings, lists.append({}, opts.notes))
  limits.prefer_metrics(goal, function(name)
    return lists.find(outcomes, function(outcome) return (outcome.measures or {})[name] end)
  end)

  local named, how = limits.named_figures(goal), { cost = goal.cost, unit = unit_of(outcomes) }
  local firsts = {}
  for i, outcome in ipairs(outcomes) do
    local job = job_of(i)
    local choice = rows_of.choice_id(job.row)
    add_checked(outcome, named)
    rows_of.add_run(job.row, job.side, outcome, how)
    firsts[choice] = firsts[choice] or outcome
  end
  for i, row in ipairs(rows) do
    local plain, faulty, first = planned[2 * i - 1], planned[2 * i], firsts[rows_of.choice_id(row)]
    parts.label(row, "compare", opts, plain, opts.seeds, { "topology", "--", table.unpack(swept) })
    row.header = { workload = first.workload, unit = how.unit, args = json.array(args),
      fault_names = table.concat(lists.distinct(nemesis.names(faulty)), " and "),
      facts = shared_facts.of_run(row, plain, first),
      faults = goal.names_faults and table.concat(sources.describe(faulty), " and ") or nil }
    local is_plain = (faulty.loss or 0) == 0 and not (faulty.network or faulty.mix)
    row.challenge = is_plain and (challenges.find(first.workload, faulty) or {}).name or nil
  end
  return { rows = rows, goal = goal }
end

return runs
