--- Makes a run and judges it. This is also the only module that repeats a run after its verdict:
--- with other options or observers, or to prove that values were late (see sim.run.ending).

local controls = require "sim.run.control"
local description = require "sim.options.description"
local ending = require "sim.diagnosis.ending"
local extension = require "sim.base.extension"
local failure = require "sim.base.failure"
local finding = require "sim.verdict.finding"
local histories = require "sim.record.history"
local interrupts = require "sim.base.interrupts"
local lists = require "sim.base.lists"
local rounds = require "sim.record.rounds"
local runner = require "sim.run.runner"
local system = require "sim.base.system"
local warnings = require "sim.base.warnings"

---@class sim.RepeatHow: sim.RunHow
---@field changes sim.Changes? the options to change
---@field without_faults boolean?
---@field max_work integer? the amount of work at which the repeat is abandoned; default: no limit

local runs = {}

local TIMES, FLOOR = 3, 100000 -- a repeat may do TIMES the first run's work, and at least FLOOR

--- Returns the work at which a repeat that only explains a failure is abandoned. Work is counted in
--- events and bytes, not in real time, so the repeat ends at the same point on every machine.
---@param run sim.Run
---@return integer
function runs.max_work(run)
  return math.max(FLOOR, TIMES * run.work)
end

--- Repeats a run. The new run's world stays open, so the caller must close it.
---@param run sim.Run
---@param how sim.RepeatHow
---@return sim.Run? other
---@return string? why # the reason why it could not run
function runs.reopen(run, how)
  local opts = how.changes and description.vary(run.opts, how.changes) or run.opts
  local _ <close> = extension.keep()
  local other, why = runs.make(how.without_faults and controls.describe(opts) or opts, how)
  return other, why
end

--- Like `runs.reopen`, but closes the new world, and returns only a run that reached its end.
---@param run sim.Run
---@param how sim.RepeatHow
---@return sim.Run? other # the new run; nil if it did not reach its end
---@return sim.WaitGap? why
function runs.again(run, how)
  local second
  local function on_world(world)
    second = world
    if how.max_work then
      world:limit_work(how.max_work)
    end
  end
  local ok, other = pcall(failure.catch, runs.reopen, run,
    setmetatable({ on_world = on_world, without_spread = true }, { __index = how }))
  local _ <close> = second
  if not (ok or system.is_out_of_memory(other)) then
    error(other, 0)
  elseif interrupts.is_pending() then
    return nil, "interrupted"
  elseif not (ok and other) then
    return nil, "failed"
  elseif other.interrupted then
    return nil, "bound"
  end
  return other
end

-- Makes a repeat that reads once, and notes in `quiet` what it shows. Its nodes are silent if they
-- send nothing in the last three quarters of the wait; the first quarter is for the messages that
-- the load has caused.
---@param run sim.Run
---@param quiet sim.QuietRun
---@param has_values fun(other: sim.Run): boolean
---@return sim.Run?
local function read_once_after(run, quiet, has_values)
  local sent = {}
  local function count_messages(world)
    for at, share in ipairs({ 0.25, 1 }) do
      local time = run.start_us / 1e6 + run.opts.time_limit + share * quiet.seconds
      world:after(time - (world:now_us() + 1) / 1e6,
        function() sent[at] = world:counts().servers.sent end)
    end
  end
  local other, gap = runs.again(run, { changes = { ["quiet-time"] = quiet.seconds },
    reads_once = true, max_work = quiet.max_work, on_start = count_messages })
  quiet.gap = gap
  if other and ending.is_early(other) then
    quiet.crash = other.problems[1].text
  elseif other then
    quiet.has_values, quiet.is_silent = has_values(other), sent[1] == sent[2]
  end
  return other
end

--- Returns the run with a longer --quiet-time that proves that values were only late. Otherwise it
--- returns nil and the fact that they were lost, or the `gap` that leaves the question open.
---@param run sim.Run a run in virtual time
---@param arrival sim.LateArrival
---@param has_values fun(other: sim.Run): boolean whether the reads of a repeat lack nothing
---@return sim.Run?
---@return sim.LongerWait?
function runs.prove(run, arrival, has_values)
  local repeats, other = {}, nil
  local answer = rounds.late_or_lost(arrival, repeats)
  while answer.needs do
    table.insert(repeats, answer.needs)
    other = read_once_after(run, answer.needs, has_values)
    answer = rounds.late_or_lost(arrival, repeats)
  end
  return answer.is_late and other or nil, answer.wait
end

-- Returns the proof that a run has lost values, although its repeated final reads have passed. If
-- the question stays open, the run says that this check is off.
---@param run sim.Run
---@param pass sim.LateArrival
---@return sim.LongerWait?
local function refute(run, pass)
  local why = "that needs a second run, with a --quiet-time that outlasts their delay"
  if run.opts.engine.is_virtual and not run.opts.engine.server then
    local _, wait = runs.prove(run, pass, function(other)
      if pass.is_by_behind then
        return not other.rules.is_behind(histories.for_checker(other.history))
      end
      return other.results.workload["valid?"] ~= false
    end)
    if not wait or wait.needs_reads then
      return wait
    end
    why = "the run that tests this did not reach its end"
  end
  warnings.add(run.warnings, "checks off", "whether the values also come without reads", nil, why)
  return nil
end

--- Runs one test and judges it. Its world stays open, so the caller must close it.
---
--- If a pass turns out to rest on lost values, the run is made again, so that the reads that lacked
--- them count. A new verdict alone would not do, since figures and diagnoses use the history too.
---@param opts sim.Description
---@param how sim.RunHow|function|nil a function is its `on_start`
---@return sim.Run? run
---@return string? why # the reason why it could not run
function runs.make(opts, how)
  how = type(how) == "function" and { on_start = how } or how or {}
  local run, why = runner.run(opts, how)
  local loss = run and run.late_pass and not run.interrupted and refute(run, run.late_pass)
  if not (run and loss) then
    return run, why --[[@as string?]]
  end
  do
    local _ <close> = run.world
  end
  run, why = runner.run(opts, setmetatable({ loss = loss }, { __index = how }))
  return run, why --[[@as string?]]
end

--- Whether a run has a finding like `found`, which comes from another run.
---@param run sim.Run
---@param found sim.Finding
---@return boolean
function runs.shows(run, found)
  return lists.find(run.findings, function(own) return finding.are_alike(own, found) end) ~= nil
end

--- Returns the findings of `run` that disappear in `extended`, its repeat with more time. Each is
--- reduced by finding.outline, and crashes are left out.
---@param run sim.Run
---@param extended sim.Run
---@return sim.Finding[]
function runs.cured(run, extended)
  return lists.map(run.findings, function(found)
    return found.class ~= "crash" and not runs.shows(extended, found) and finding.outline(found)
      or nil
  end)
end

return runs
