--- Refuses a comparison of arguments that the script does not read. Its table would show a tie
--- between settings that never ran, such as a line and a grid that were both the grid.

local failure = require "sim.base.failure"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local options = require "sim.options"
local value = require "sim.base.value"

local ADVICE = "Declare them with node.parameters. For the graph of the topology message,\n"
  .. "write --topology in place of topology=."

-- Returns a text that is the same for runs that differ only in the script's arguments.
---@param job sim.compare.Job
---@param seed integer
---@return string
local function setting_of(job, seed)
  return value.text({ job.run.program.words[1], job.row.topology, job.row.condition,
    tostring(job.run.given.mix), job.side, seed })
end

-- Whether each figure of `a` has the same value in `b`. Figures may be infinite, so they are not
-- compared as JSON.
---@param a any
---@param b any
---@return boolean
local function is_repeated(a, b)
  if type(a) ~= "table" or type(b) ~= "table" then
    return a == b
  end
  for name, figure in pairs(a) do
    if not is_repeated(figure, b[name]) then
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

--- Raises a failure if a script seems not to read its arguments, and the runs confirm that: no
--- argument has changed any result. A module that the script requires could still read them, and a
--- script without parameters is a fair baseline for one that has some. Results then differ.
---@param outcomes table[]
---@param job_of fun(number: integer): sim.compare.Job
return function(outcomes, job_of)
  local firsts, repeats = {}, {}
  for i, outcome in ipairs(outcomes) do
    local job = job_of(i)
    local setting = setting_of(job, outcome.seed)
    if not firsts[setting] then
      firsts[setting] = outcome
    elseif is_repeated(result_of(outcome), result_of(firsts[setting])) then
      table.insert(repeats, job.run)
    else
      return
    end
  end
  local idle = lists.find(repeats, options.unread_arguments)
  if idle then
    failure.raise(("no argument changed the runs of %s, so there is nothing to compare.\n%s")
      :format(format.clean(idle.program.words[1]), ADVICE), failure.BAD_OPTIONS)
  end
end
