--- Refuses a comparison of arguments that the script does not read. Its table would show a tie
--- between settings that never ran, such as a line and a grid that were both the grid.

local description = require "sim.options.description"
local failure = require "sim.base.failure"
local lists = require "sim.base.lists"
local probe = require "sim.program.probe"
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
---@param outcomes table[]
---@param job_of fun(number: integer): sim.compare.Job
---@param names_faults boolean
---@return boolean
local function are_all_repeated(outcomes, job_of, names_faults)
  local firsts, has_repeats = {}, false
  for i, outcome in ipairs(outcomes) do
    local job = job_of(i)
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
  local words = lists.append(description.command(run), { "no_such_parameter=1" })
  return not probe(words, run.program.limits)
end

--- Raises a failure if no argument has changed any result, unless the script has declared those
--- arguments: then the tie is the answer. Call it for a comparison of one simulated script. Among
--- several, one without parameters is a baseline. And the runs of a native program can differ by
--- the mere text of its arguments.
---@param outcomes table[]
---@param job_of fun(number: integer): sim.compare.Job
---@param names_faults boolean whether the user has chosen faults
return function(outcomes, job_of, names_faults)
  local first = job_of(1)
  local setting = first.row.setting
  if not (setting and are_all_repeated(outcomes, job_of, names_faults))
    or has_parameters(first.run) then
    return
  end
  local advice = "A script reads them as in: node.parameters({ window = 0.3 }, ...)"
  if setting.topology then
    advice = "To choose the graph of the topology message, write --topology for topology=."
  end
  failure.raise("no argument changed the runs, so there is nothing to compare.\n" .. advice,
    failure.BAD_OPTIONS)
end
