--- Lists the tasks of scripts that died of an uncaught error, such as a time-out. Some scripts let
--- a task die that way on purpose. So dead tasks never change the verdict, and a clean pass does
--- not show them.

local format = require "sim.base.format"
local lists = require "sim.base.lists"

---@class sim.DeadTask the first task that died at some line of a script
---@field node string
---@field time integer when the task died, in nanoseconds since the load began
---@field place string the file and line, such as "mine.lua:12"
---@field text string the message of the error
---@field count integer how many tasks died at that line, on all nodes together

local dead_tasks = {}

---@param run sim.Run a run whose world has not been closed yet
---@return sim.DeadTask[]? # an entry for each line at which tasks died; nil if no task died
function dead_tasks.read(run)
  local tasks = lists.map(run.world:dead_tasks(), function(task)
    return { node = task.node, time = (task.time_us - run.start_us) * 1000, count = task.count,
      place = format.clean(task.place), text = format.clean(task.text) }
  end)
  return tasks[1] and tasks
end

---@param task sim.DeadTask
---@return string
function dead_tasks.describe(task)
  return ("%s: %s of an uncaught error%s on %s at %s: %s"):format(task.place,
    task.count > 1 and format.count(task.count, "task") .. " died" or "a task died",
    task.count > 1 and ", first" or "", task.node, format.seconds(task.time), task.text)
end

return dead_tasks
