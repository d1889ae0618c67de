--- Finds the programs of a comparison that do not read the arguments that it varies. The table
--- would show a tie between settings that never ran.

local failure = require "sim.base.failure"
local lists = require "sim.base.lists"
local probe = require "sim.program.probe"
local scripts = require "sim.options.scripts"
local value = require "sim.base.value"

-- Returns a text that is the same for runs that differ only in the script's arguments.
---@param job sim.compare.Job
---@param seed integer
---@return string
local function setting_of(job, seed)
  return value.text({ job.row.topology, job.row.condition, tostring(job.run.given.mix), job.side,
    seed })
end

-- Figures may be infinite, so they are not compared as JSON.
---@param a any
---@param b any
---@return boolean
local function is_same(a, b)
  if type(a) ~= "table" or type(b) ~= "table" then
    return a == b
  end
  for name in pairs(b) do
    if a[name] == nil then
      return false
    end
  end
  for name, figure in pairs(a) do
    if not is_same(figure, b[name]) then
      return false
    end
  end
  return true
end

---@param outcome table
---@return table
local function result_of(outcome)
  return { outcome.verdict.mark, outcome.figures, outcome.measures or {} }
end

-- Whether there are runs that differ only in the arguments, and all such runs have the same result.
-- A failure counts as a difference, since the user must see it first. The check under partitions,
-- which the user has not asked for, can wait.
---@param results {job: sim.compare.Job, outcome: table}[] those of one program
---@param names_faults boolean
---@return boolean
local function are_all_repeated(results, names_faults)
  local firsts, has_repeats = {}, false
  for _, result in ipairs(results) do
    local job, outcome = result.job, result.outcome
    local setting = setting_of(job, outcome.seed)
    local first = firsts[setting]
    if outcome.failure and (job.side == "plain" or names_faults)
      or first and not is_same(result_of(outcome), result_of(first)) then
      return false
    end
    firsts[setting], has_repeats = first or outcome, has_repeats or first ~= nil
  end
  return has_repeats
end

-- Whether a script gives its arguments to node.parameters, which refuses an unknown one.
---@param run sim.Description
---@return boolean
local function has_parameters(run)
  local words = scripts.words(run)
  return words ~= nil
    and not probe(lists.append(words, { "no_such_parameter=1" }), run.program.limits)
end

--- Looks for programs whose results no argument has changed, unless a script has declared those
--- arguments: then the tie is the answer. Raises a failure if it is the only program. Among several
--- it is a baseline, so its rows get the field `ignores_arguments`.
---@param outcomes table[]
---@param job_of fun(number: integer): sim.compare.Job
---@param names_faults boolean whether the user has chosen faults
return function(outcomes, job_of, names_faults)
  local by_program = {}
  for i, outcome in ipairs(outcomes) do
    lists.add(by_program, job_of(i).row.program, { job = job_of(i), outcome = outcome })
  end
  for _, results in pairs(by_program) do
    local first = results[1].job
    if first.row.setting and are_all_repeated(results, names_faults)
      and not has_parameters(first.run) then
      local advice = first.row.setting.topology
        and "To choose the graph of the topology message, write --topology for topology=."
        or scripts.words(first.run)
        and "A script reads them as in: node.parameters({ window = 0.3 }, ...)"
        or "The program gets them as words such as window=0.3."
      failure.need(#results < #outcomes,
        "no argument changed the runs, so there is nothing to compare.\n" .. advice,
        failure.BAD_OPTIONS)
      for _, result in ipairs(results) do
        result.job.row.ignores_arguments = true
      end
    end
  end
end
