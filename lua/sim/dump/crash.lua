--- Finds the stack trace of a native program that crashed, by repeating the run to get a core file.

local dump = require "sim.dump"
local escape = require "sim.base.escape"
local exits = require "sim.verdict.exits"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local gdb = require "sim.dump.gdb"
local lists = require "sim.base.lists"
local roles = require "sim.server.roles"
local system = require "sim.base.system"

local crash = {}

--- Repeats a run to get a core file, and returns the crashed program's stack trace as lines to
--- print. Returns no lines if no crash is held against the run, or if gdb is missing.
---@param run sim.Run
---@return string[]
function crash.lines(run)
  local exit = exits.worst(lists.filter(exits.judge(run), function(one)
    return one.code and exits.is_crash(one.event)
  end))
  local folder = exit and not run.interrupted and gdb.is_installed() and system.run("mktemp -d")
  if not (exit and folder) then
    return {}
  end
  local id = exit.event.node
  local made = failure.catch(dump.make, run, folder, exit.event.time_us - run.start_us, { id })
  local core = made and lists.find(made.cores, function(one) return one.is_crash end)
  local stack = core and gdb.stack(core)
  system.run("rm -rf " .. escape.path(folder))
  if not stack then
    return {}
  end
  return lists.append({ roles.label(run.opts.roles, id) .. " has crashed:" },
    lists.map(stack, function(frame) return "  " .. format.clean(frame) end))
end

return crash
