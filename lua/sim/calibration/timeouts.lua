--- Measures how long a service waits for one of its roles, such as its database, so that faults can
--- outlast those time-outs. Calibration pauses the role and sends a few requests. A time-out shows
--- when a request ends during the pause, or when a caller closes its connection.

local lists = require "sim.base.lists"

local timeouts = {
  PATIENCE = 35, -- seconds that clients wait for a reply in the measuring run
}

local PAUSE_AT, PAUSE = 0.5, 32 -- seconds; the longest usual time-out is 30
local RATE, OPERATIONS = 10, 12
local MIN_TIMEOUT = 0.1 -- seconds
local MARGIN, MIN_LENGTH = 0.3, 1 -- seconds

--- Returns the options of the run that measures the time-outs.
---@param role sim.RoleTraits
---@return sim.Changes
function timeouts.options(role)
  return { rate = RATE, operations = OPERATIONS, concurrency = { count = 8, per_node = true },
    faults = { { name = "pause", nodes = { role.name }, from = PAUSE_AT, to = PAUSE_AT + PAUSE } },
    ["time-limit"] = PAUSE_AT + PAUSE, recovery = false, ["quiet-time"] = 0 }
end

---@alias sim.SentSegment {src: string, kind: string, time_us: integer}

--- Starts to record the TCP segments that other nodes send to a role.
---@param world table
---@param role sim.RoleTraits
---@return sim.SentSegment[] # a list that grows while the world runs
function timeouts.watch(world, role)
  local segments = {}
  local function take()
    for _, message in ipairs(world:tapped()) do
      if lists.contains(role.nodes, message.dest)
        and not lists.contains(role.nodes, message.src) then
        table.insert(segments, { src = message.src, kind = message.kind, time_us = world:now_us() })
      end
    end
    world:tap(take)
  end
  take()
  return segments
end

---@param run sim.Run
---@param segments sim.SentSegment[]
---@return number[] # how many seconds each blocked request waited before it gave up, the shortest
---   first
local function waits_of(run, segments)
  local function is_blocked(time_us)
    return time_us >= PAUSE_AT * 1e6 and time_us < (PAUSE_AT + PAUSE) * 1e6
  end
  local waits = lists.map(run.history, function(op)
    local has_given_up = is_blocked(op.invoke_us) and op.complete_us and is_blocked(op.complete_us)
    return has_given_up and (op.complete_us - op.invoke_us) / 1e6 or nil
  end)
  local asked_us, has_closed = {}, {}
  for _, segment in ipairs(segments) do
    local src, time_us = segment.src, segment.time_us - run.start_us
    if is_blocked(time_us) and lists.contains(run.opts.nodes, src) and not has_closed[src] then
      if segment.kind == "tcp_syn" or segment.kind == "tcp_data" then
        asked_us[src] = asked_us[src] or time_us
      elseif asked_us[src] and (segment.kind == "tcp_fin" or segment.kind == "tcp_reset") then
        has_closed[src] = true
        table.insert(waits, (time_us - asked_us[src]) / 1e6)
      end
    end
  end
  table.sort(waits)
  return lists.filter(waits, function(seconds) return seconds >= MIN_TIMEOUT end)
end

--- Returns the shortest time-out, and also the longest if it is much longer. Returns nil if no
--- request timed out.
---@param run sim.Run a run with the options of timeouts.options
---@param segments table[] the result of timeouts.watch
---@return number[]? seconds
function timeouts.of(run, segments)
  local waits = lists.map(waits_of(run, segments), function(seconds)
    return math.floor(seconds * 10 + 0.5) / 10
  end)
  local first, last = waits[1], waits[#waits]
  return first and { first, last > 2 * first + MARGIN and last or nil }
end

--- Returns two or three lengths for a fault. They end it just after the shortest time-out, after
--- twice that time-out, and after a much longer time-out if there is one. Returns nil if no
--- time-out is known.
---@param role sim.RoleTraits
---@param delay number seconds from the start of the fault to the request that it blocks
---@return number[]? # the lengths in seconds, the shortest first
function timeouts.lengths(role, delay)
  local known = role.timeouts
  return known and lists.map({ known[1], 2 * known[1], known[2] }, function(seconds)
    return math.max(MIN_LENGTH, math.ceil((delay + seconds + MARGIN) * 10) / 10)
  end)
end

--- Returns a length for a fault that outlasts all the role's known time-outs.
---@param role sim.RoleTraits
---@param usual number the minimum length, in seconds
---@return number seconds
function timeouts.outlast(role, usual)
  local lengths = timeouts.lengths(role, 1)
  return math.max(usual, lengths and math.ceil(lengths[#lengths]) or 0)
end

return timeouts
