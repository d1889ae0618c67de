--- The exits of a server's programs that `restart` has covered. sim.verdict.detect.restarts judges
--- them by their cause.

local crashes = require "sim.program.crashes"
local faults = require "sim.nemesis.faults"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local roles = require "sim.server.roles"

--- start: before the set-up had ended. disk: a fault of its disk lets it give up. fault: any other
--- fault had begun. none: no fault had. memory: a segmentation fault or the like.
---@alias sim.ExitCause "start"|"disk"|"fault"|"none"|"memory"

---@class sim.Exit
---@field node string
---@field time_us integer by the clock of the world
---@field cause sim.ExitCause
---@field how string such as "exited with status 1"
---@field log_from integer where the log of that life of the program begins
---@field log_to integer

local exits = {}

local GRAVITY = { start = 1, disk = 2, fault = 3, none = 4, memory = 5 }
local STEADY, PATIENCE = 5, 60 -- seconds without an exit; and until that must be so
local LOG_BYTES, COLUMNS = 64 << 10, 200

---@param run sim.Run
---@param id string
---@param time_us integer since the load began
---@return sim.ExitCause
local function cause_among_faults(run, id, time_us)
  local cause = (run.opts.loss or 0) > 0 and "fault" or "none" ---@type sim.ExitCause
  for _, window in ipairs(run.faults) do
    local fault = faults.traits(window.fault)
    if window.from_us <= time_us then
      if fault.strikes == "disks" and fault.erases_memory
        and lists.contains(window.struck or {}, id) then
        return "disk"
      end
      cause = "fault"
    end
  end
  return cause
end

-- The exits of a node, the oldest first.
---@param run sim.Run
---@param id string
---@return sim.Exit[]
local function exits_of(run, id)
  local notes, found = run.world:notes(id, "restart"), {}
  local memory_faults = lists.map(run.world:notes(id, "memory fault"), function(note)
    return note.time_us
  end)
  local set_up_us = run.cluster.servers.set_up_us or math.huge
  for i = #notes, 1, -1 do
    local note = notes[i]
    local cause = lists.contains(memory_faults, note.time_us) and "memory"
      or note.time_us <= set_up_us and "start"
      or cause_among_faults(run, id, note.time_us - run.start_us)
    table.insert(found, { node = id, time_us = note.time_us, cause = cause, how = note.text,
      log_from = notes[i + 1] and notes[i + 1].log_bytes or 0, log_to = note.log_bytes })
  end
  return found
end

-- Says how a program ended, with the line of its log that explains it.
---@param run sim.Run
---@param exit sim.Exit
---@return string how
---@return string words empty, or that line after a colon
local function describe(run, exit)
  local from = math.max(exit.log_from, exit.log_to - LOG_BYTES) + 1
  local line = crashes.last_error(run.world:log(exit.node):sub(from, exit.log_to))
  return exit.how, line and ": " .. format.cut(format.clean(line), COLUMNS) or ""
end

exits.of, exits.describe = exits_of, describe

--- Waits until no program has exited for a while, and adds a problem to the run if one keeps
--- exiting. Raises a failure if the run ends meanwhile.
---@param run sim.Run with all faults healed
function exits.await_steady(run)
  local seconds = math.max(run.opts.recovery or 0, PATIENCE)
  local limit_us = run.world:now_us() + seconds * 1e6
  local function latest_exit(id)
    local all = exits_of(run, id)
    local last = all[#all]
    return last and last.cause ~= "start" and run.world:now_us() - last.time_us < STEADY * 1e6
      and last or nil
  end
  local exit = lists.map(run.opts.nodes, latest_exit)[1]
  while exit and run.faults[1] and not run.problems[1] do
    if run.world:now_us() >= limit_us then
      local how, words = describe(run, exit)
      local text = ("never returns: %g s after the last fault it still %s%s"):format(seconds, how,
        words)
      table.insert(run.problems, { node = exit.node, time = run:time_us() * 1000, text = text,
        rule = "stuck", code = "stuck",
        summary = roles.label(run.opts.roles, exit.node) .. " " .. text })
      return
    end
    run:wait(STEADY)
    exit = lists.map(run.opts.nodes, latest_exit)[1]
  end
end

--- Adds a warning that counts the exits, and describes the first of the gravest.
---@param run sim.Run that has ended
function exits.collect(run)
  local worst, count = nil, 0
  for _, id in ipairs(run.opts.nodes) do
    for _, exit in ipairs(exits_of(run, id)) do
      local is_graver = not worst or GRAVITY[exit.cause] > GRAVITY[worst.cause]
        or exit.cause == worst.cause and exit.time_us < worst.time_us
      worst, count = is_graver and exit or worst, count + 1
    end
  end
  if not worst then
    return
  end
  local time_us, how, words = worst.time_us - run.start_us, describe(run, worst)
  local when = ({ fault = " after a fault", none = " without any fault" })[worst.cause] or ""
  table.insert(run.warnings, { kind = "restarts", count = count, node = worst.node,
    time = time_us >= 0 and time_us * 1000 or nil, cause = worst.cause,
    text = ("a program %s%s, and was started again%s"):format(how,
      time_us < 0 and " before the load" or "", words),
    summary = ("%s %s%s%s"):format(roles.label(run.opts.roles, worst.node), how, when, words) })
end

return exits
