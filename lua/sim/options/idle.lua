--- Implements --idle: periods in which the generated load starts no operation.

local format = require "sim.base.format"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"

---@alias sim.IdleTime {from: number, to: number} an idle period, in seconds since the load began

local idle = {}

--- Parses the value of --idle.
---@param text string
---@return sim.IdleTime[]? times
---@return string? hint
function idle.parse(text)
  local times = {}
  for i, word in ipairs(kinds.split(text)) do
    local from, to = word:match("^([%d.]+)%-([%d.]+)$")
    times[i] = { from = tonumber(from), to = tonumber(to) }
    if not (times[i].from and times[i].to) or times[i].from >= times[i].to
      or not kinds.seconds(to) then
      times = {}
      break
    end
  end
  if not times[1] then
    return nil, "expected ranges of seconds, as in 2-7,10-25"
  end
  return times
end

--- Formats idle periods as the value of --idle, such as "2-7,10-25".
---@param times sim.IdleTime[]
---@return string
function idle.format(times)
  local function text(seconds) return format.exact_seconds(math.floor(seconds * 1e6 + 0.5)) end
  return table.concat(lists.map(times, function(time)
    return text(time.from) .. "-" .. text(time.to)
  end), ",")
end

--- Whether a time, in seconds since the load began, is inside an idle period.
---@param opts sim.Description
---@param seconds number
---@return boolean
function idle.is_resting(opts, seconds)
  return lists.find(opts.idle or {}, function(time)
    return time.from <= seconds and seconds < time.to
  end) ~= nil
end

--- Returns how much of the time limit is outside the idle periods.
---@param opts sim.Description
---@return number seconds
function idle.busy_seconds(opts)
  local times, seconds, rested_to = lists.append({}, opts.idle or {}), opts.time_limit, 0
  table.sort(times, function(a, b) return a.from < b.from end)
  for _, time in ipairs(times) do
    local to = math.min(time.to, opts.time_limit)
    seconds = seconds - math.max(0, to - math.max(time.from, rested_to))
    rested_to = math.max(rested_to, to)
  end
  return seconds
end

return idle
