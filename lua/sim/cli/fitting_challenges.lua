--- Lists the commands to choose from when a script handles messages that several workloads share.
--- We do not guess, because a wrong workload would fail correct scripts and pass broken scripts.

local challenges = require "sim.options.challenges"
local description = require "sim.options.description"
local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local probe = require "sim.program.probe"
local program = require "cli.program"
local workloads = require "sim.workloads"

--- Raises a failure that lists the possible challenges, if the user named no workload and the
--- script's message types match several.
---@param run sim.Description a description whose program has been located
---@param with_options fun(...: string): string[] returns the user's command with more options
return function(run, with_options)
  local script = not run.workload and run.engine.is_script
    and probe(description.command(run), run.program.limits)
  local fit = script and select(3, workloads.infer(script.types))
  if not (script and fit and fit[2]) then
    return
  end
  local lines = { format.clean(("cannot tell the workload from what the script handles (%s). "
    .. "Choose a challenge:"):format(table.concat(script.types, ", "))) }
  for _, task in ipairs(challenges.all) do
    if lists.contains(fit, challenges.describe(task).workload) then
      table.insert(lines, ("  %s:\n    %s %s"):format(task.title, program.sim,
        escape.command(with_options("--challenge", task.name))))
    end
  end
  table.insert(lines, ("Or name the workload with -w: %s."):format(format.join(fit, " or ")))
  table.insert(lines, workloads.advise_own(run.program.words[1]))
  failure.raise(table.concat(lines, "\n"))
end
