--- The command with which a finding ends. It dumps the nodes at the failure: see sim.dump.

local escape = require "sim.base.escape"
local finding = require "sim.verdict.finding"
local printer = require "sim.options.printer"
local program = require "cli.program"
local verdicts = require "sim.show.verdict"

local look_inside = {}

local REPLAY = "replay --dump dump"

look_inside.HEADING = "To look inside the nodes"

--- Whether a run has a failure, a defect, or an exit after which it went on.
---@param run sim.Run
---@return boolean
function look_inside.is_worth(run)
  local mark = verdicts.of(run).mark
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

--- The same for a failure of which only the command is known.
---@param test_command string
---@return string
function look_inside.in_place_of(test_command)
  return (test_command:gsub(" test ", " " .. REPLAY .. " ", 1))
end

return look_inside
