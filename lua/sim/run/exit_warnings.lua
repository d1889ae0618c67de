--- Describes the exits of a run's programs, for warnings and for the verdict.

local exits = require "sim.verdict.exits"
local roles = require "sim.server.roles"

local exit_warnings = {}

---@type table<sim.ExitCause, string>
local WHEN = { fault = " after a fault", none = " without any fault" }

--- Returns a colon and the log line that explains an exit, or "" if there is no such line.
---@param event sim.NodeEvent
---@return string
function exit_warnings.quote(event)
  return event.last_error and ": " .. event.last_error or ""
end

--- Describes an exit for the verdict: the node, how its program ended, and its last logged error.
---@param run sim.Run
---@param exit sim.Exit
---@return string
function exit_warnings.summary(run, exit)
  local event = exit.event
  local node = roles.label(run.opts.roles, event.node)
  if event.is_child then
    return ("a child process of %s %s"):format(node, event.how)
  end
  local when = event.is_restarted and (WHEN[exit.cause] or "") or " after SIGTERM"
  return ("%s %s%s%s"):format(node, event.how, when, exit_warnings.quote(event))
end

---@param run sim.Run
---@param group sim.ExitGroup a group with at least one exit
---@return sim.Warning
local function warning_of(run, group)
  local exit = assert(exits.worst(group.list))
  local event, quote = exit.event, exit_warnings.quote(exit.event)
  local time_us, sequel = event.time_us - run.start_us, " after SIGTERM"
  if event.is_restarted then
    sequel = (time_us < 0 and " before the load" or "") .. ", and was started again"
  end
  return { kind = group.kind, count = #group.list, node = event.node, cause = exit.cause,
    time = time_us >= 0 and time_us * 1000 or nil,
    text = event.is_child and "a child process " .. event.how
      or ("a program %s%s%s"):format(event.how, sequel, quote),
    summary = exit_warnings.summary(run, exit) }
end

--- Adds one warning for each kind of exit, such as "restarts". The warning counts the exits of that
--- kind, and describes the worst one.
---@param run sim.Run a run that has ended
function exit_warnings.collect(run)
  for _, group in ipairs(exits.groups(run)) do
    if group.list[1] then
      table.insert(run.warnings, warning_of(run, group))
    end
  end
end

return exit_warnings
