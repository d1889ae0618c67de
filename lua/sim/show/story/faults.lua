--- Adds the start and the end of each fault to a story.

local faults = require "sim.nemesis.faults"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local services = require "sim.services"

local fault_events = {}

local MAX_FAULTS = 24
local TRIGGER_US = 1000 -- a fault that begins so soon after a message is said to follow it

-- Returns a clause that names the last message that an affected node sent just before the fault
-- began, or "" if there is none.
---@param window sim.Window
---@param messages sim.Message[]
---@param nodes string[]
---@return string
local function trigger_of(window, messages, nodes)
  local found
  for _, message in ipairs(messages) do
    if message.sent_us >= window.from_us then
      break
    elseif message.sent_us >= window.from_us - TRIGGER_US
      and lists.contains(nodes, message.src) then
      found = message
    end
  end
  return found and (", just after %s sent %s"):format(found.src, found.kind) or ""
end

-- Returns a clause that names the first message that the fault held until its end, or "".
---@param window sim.Window
---@param messages sim.Message[]
---@param nodes string[]
---@return string
local function late_of(window, messages, nodes)
  for _, message in ipairs(messages) do
    if message.received_us == window.to_us and message.sent_us < window.to_us
      and lists.contains(nodes, message.src) then
      return (": %s gets the %s that %s sent at %s"):format(message.dest, message.kind, message.src,
        format.seconds(message.sent_us * 1000))
    end
  end
  return ""
end

-- Returns the nodes that run again when a fault ends. Another fault may keep some of them stopped.
---@param run sim.Run
---@param window sim.Window
---@return string[]
local function back_after(run, window)
  return lists.filter(window.silenced, function(id)
    return not lists.filter(run.faults, function(other)
      return other.from_us <= window.to_us and window.to_us < faults.end_us(other)
        and lists.contains(other.silenced or {}, id)
    end)[1]
  end)
end

---@param window sim.Window
---@param end_us number
---@param add sim.Add
local function add_absences(window, end_us, add)
  for _, absence in ipairs(window.absences or {}) do
    local from_us = window.from_us + absence.from_us
    local to_us = window.from_us + (absence.to_us or math.huge)
    if absence.text and from_us <= end_us then
      add(from_us, "fault", ("%s %s"):format(absence.node, absence.text))
    end
    if absence.text and to_us <= end_us then
      add(to_us, "fault", absence.node .. " starts again")
    end
  end
end

-- Adds the start and the end of a `cut` between nodes and a service. Returns false, and adds
-- nothing, for any other fault.
---@param run sim.Run
---@param window sim.Window
---@param end_us number
---@param add sim.Add
---@return boolean
local function add_outage(run, window, end_us, add)
  local service = window.cut and lists.find(services.names_in(run), function(name)
    return window.cut[name]
  end)
  local nodes = service and window.cut[service]
  if not nodes then
    return false
  end
  local callers, callees = format.join(nodes, " and "), format.join(window.cut[nodes[1]], " and ")
  add(window.from_us, "fault", ("%s %s cut off from %s"):format(callers,
    nodes[2] and "are" or "is", callees))
  if window.to_us < end_us then
    add(window.to_us, "fault", ("%s can reach %s again"):format(callers, callees))
  end
  return true
end

-- Adds a step of a deployment. Another fault may hold its nodes down for longer.
---@param run sim.Run
---@param window sim.Window
---@param end_us number
---@param add sim.Add
local function add_step(run, window, end_us, add)
  local ids, back = assert(window.silenced), back_after(run, window)
  add(window.from_us, "fault", ("%s: %s %s"):format(window.fault, format.nodes(ids),
    ids[2] and "stop" or "stops"))
  if window.to_us <= end_us then
    add(window.to_us, "fault", back[1]
      and ("%s %s with %s"):format(format.nodes(back), back[2] and "start" or "starts",
        window.script)
      or window.text)
  end
end

---@param run sim.Run
---@param window sim.Window
---@param messages sim.Message[]
---@param end_us number
---@param add sim.Add
local function add_window(run, window, messages, end_us, add)
  local nodes = lists.matches(window.text, "[^%s,]+")
  add(window.from_us, "fault", ("%s: %s%s"):format(window.fault, window.text,
    trigger_of(window, messages, nodes)))
  local back = window.silenced and back_after(run, window)
  if faults.end_us(window) < end_us and not back then
    add(window.to_us, "fault", ("the %s ends%s"):format(window.fault,
      late_of(window, messages, nodes)))
  elseif faults.end_us(window) < end_us and back and back[1] then
    add(window.to_us, "fault", ("the %s fault ends, and %s %s again"):format(window.fault,
      format.join(back, " and "), back[2] and "run" or "runs"))
  end
  add_absences(window, end_us, add)
end

--- Adds the faults up to `end_us`. Faults that affected a single message are returned instead, so
--- that the caller can show them together with that message.
---@param run sim.Run
---@param listed {journal: sim.Journal, between_servers: sim.Message[]}
---@param end_us number
---@param add sim.Add
---@return sim.Window[]
function fault_events.add_events(run, listed, end_us, add)
  local windows = lists.filter(run.faults, function(window)
    return not run.fault_origins[window.number].is_idle and window.from_us <= end_us
  end)
  local shown = windows[MAX_FAULTS + 1] and lists.last(windows, MAX_FAULTS // 2) or windows
  local single = {}
  if #shown < #windows then
    add(windows[1].from_us, "fault", format.count(#windows - #shown, "earlier fault"))
  end
  for _, window in ipairs(shown) do
    local origin = run.fault_origins[window.number]
    local is_one_link = origin.others and #origin.nodes == 1 and #origin.others == 1
    if is_one_link and listed.journal.by_id[origin.caught] then
      single[#single + 1] = window
    elseif faults.get(window.fault).is_step then
      add_step(run, window, end_us, add)
    elseif not add_outage(run, window, end_us, add) then
      add_window(run, window, listed.between_servers, end_us, add)
    end
  end
  return single
end

return fault_events
