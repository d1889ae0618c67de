--- The command that dumps the nodes at the failure: see sim.dump.

local escape = require "sim.base.escape"
local finding = require "sim.verdict.finding"
local printer = require "sim.options.printer"
local program = require "cli.program"

local look_inside = {}

local REPLAY = "replay --dump dump"

look_inside.HEADING = "To look inside the nodes"

--- Whether a run has a failure, a defect, or an exit after which it went on.
---@param run sim.Run
---@return boolean
function look_inside.is_worth(run)
  local mark = run.decision.mark
  return mark == "INVALID" or mark == "DEFECT"
    or mark == "DOUBT"
      and finding.first(run.findings or {}, "restarted", "unclean shutdown", "crashed child") ~= nil
end

--- Returns the command; nil for a run that does not repeat.
---@param opts sim.Description
---@param stored string? the folder of the run, which then gets the dump too
---@return string?
function look_inside.command(opts, stored)
  if not (opts.engine and opts.engine.is_virtual) then
    return nil
  elseif stored then
    return ("%s replay %s --dump %s"):format(program.sim, escape.path(stored),
      escape.path(stored .. "/dump"))
  end
  return printer.command(opts, { command = REPLAY })
end

return look_inside
