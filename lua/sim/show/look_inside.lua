--- Builds the command that replays a failed run and dumps the state of its nodes; see sim.dump.

local escape = require "sim.base.escape"
local finding = require "sim.verdict.finding"
local printer = require "sim.options.printer"
local program = require "cli.program"

local look_inside = {}

local REPLAY = "replay --dump dump"

look_inside.HEADING = "To look inside the nodes"

--- Returns whether a dump is worth suggesting: the run has failed, has a defect, or continued after
--- a program exited.
---@param run sim.Run
---@return boolean
function look_inside.is_worth(run)
  local mark = run.decision.mark
  return mark == "INVALID" or mark == "DEFECT"
    or mark == "DOUBT"
      and finding.first(run.findings or {}, "restarted", "unclean shutdown", "crashed child") ~= nil
end

--- Returns the command that replays a run and dumps its nodes. Returns nil for a run in real time,
--- which cannot be replayed.
---@param opts sim.Description
---@param stored string? the folder of the stored run; the dump is written there too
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
