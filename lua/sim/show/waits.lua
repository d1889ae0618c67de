--- Puts the long waits of a value into words, for the lines below its row in the table of time.

local format = require "sim.base.format"
local lists = require "sim.base.lists"

local waits = {}

---@class sim.WaitGroup the waits of a value that ended in the same way
---@field ending string the words for that way; empty if it is unknown
---@field waits sim.spread.Wait[]
---@field ms number the sum of their times

local LONG = 0.2 -- the share of a value's total time from which a wait, or a group, is named

---@param ms number
---@return string
local function time_text(ms)
  return format.milliseconds(ms >= 10 and math.floor(ms + 0.5) or ms) .. " ms"
end

-- Formats a duration that the program chose, without rounding it much: "3 s", "250 ms".
---@param ms number
---@return string
local function setting_text(ms)
  return ms >= 1000 and ms % 100 == 0 and format.exact_seconds(math.floor(ms * 1000)) .. " s"
    or format.milliseconds(ms) .. " ms"
end

---@param wait sim.spread.Wait
---@return string
local function place_of(wait)
  if not wait.line then
    return "the library"
  end
  return "line " .. wait.line .. (wait.file and " of " .. format.clean(wait.file) or "")
end

-- Each text takes the place in the code, and the duration that was set there.
---@type table<string, string>
local ENDINGS = {
  ["periodic-timer"] = "until the timer of %s sent it (it fires every %s)",
  timer = "until the timer of %s sent it (it was set to %s)",
  sleep = "until the sleep of %s ended (it lasts %s)",
  reply = "until the rpc of %s got its reply",
  ["rpc-timeout"] = "until the rpc of %s timed out (after %s)",
  ["condition-timeout"] = "until the wait of %s timed out (after %s)",
}
---@type table<string, string>
local IN_A_ROW = { sleep = "sleeps", reply = "calls of rpc", ["rpc-timeout"] = "calls of rpc",
  ["condition-timeout"] = "waits" }

---@param wait sim.spread.Wait
---@return string # empty if the run did not record what ended the wait
local function ending_of(wait)
  local kind = wait["ended-by"]
  if kind == "pause" then
    return "until a pause ended"
  elseif kind == "message" then
    return ("until a message%s arrived"):format(
      wait.type and (' "%s"'):format(format.clean(wait.type)) or "")
  elseif wait["in-a-row"] and IN_A_ROW[kind] then
    return ("behind %s %s in a row %s %s"):format(
      wait.count and format.whole(wait.count) or "several", IN_A_ROW[kind],
      wait.line and "at" or "in", place_of(wait))
  end
  return ENDINGS[kind] and ENDINGS[kind]:format(place_of(wait), setting_text(wait["set-ms"] or 0))
    or ""
end

-- Returns the groups that make up a large part of a value's time, in the order of its path.
---@param delay table an entry of `time-breakdown`
---@return sim.WaitGroup[]
local function long_groups(delay)
  local groups, by_ending = {}, {}
  for _, wait in ipairs(delay["missed-nodes"] == 0 and delay.waits or {}) do
    local ending = ending_of(wait)
    if not by_ending[ending] then
      by_ending[ending] = { ending = ending, waits = {}, ms = 0 }
      table.insert(groups, by_ending[ending])
    end
    table.insert(by_ending[ending].waits, wait)
    by_ending[ending].ms = by_ending[ending].ms + wait.ms
  end
  return lists.filter(groups, function(group) return group.ms >= LONG * delay["total-ms"] end)
end

-- Names the node of each long wait in a group, and sums up the short waits.
---@param group sim.WaitGroup
---@param total_ms number the total time of the value
---@return string
local function where_text(group, total_ms)
  local short = lists.filter(group.waits, function(wait) return wait.ms < LONG * total_ms end)
  local parts, rest_ms = {}, 0
  for _, wait in ipairs(group.waits) do
    if short[2] and lists.contains(short, wait) then
      rest_ms = rest_ms + wait.ms
    else
      table.insert(parts, ("%s at %s"):format(time_text(wait.ms), format.clean(wait.node)))
    end
  end
  if short[2] then
    table.insert(parts, ("%s at %s"):format(time_text(rest_ms),
      format.count(#short, parts[1] and "other node" or "node")))
  end
  return format.join(parts, " and ")
end

-- Returns a warning if the named wait was only the last part of the time, and not the larger part.
---@param group sim.WaitGroup
---@return string?
local function earlier_text(group)
  local earlier_ms = 0
  for _, wait in ipairs(group.waits) do
    earlier_ms = earlier_ms + (wait["earlier-ms"] or 0)
  end
  if earlier_ms <= group.ms / 2 then
    return nil
  end
  local kind = group.waits[1]["ended-by"]
  return ("most of that time, %s, passed before %s"):format(time_text(earlier_ms),
    (kind == "timer" or kind == "periodic-timer") and "the timer was set" or "this wait began")
end

--- Returns the lines about the long waits of a value. A value that missed some nodes has none.
---@param delay table an entry of `time-breakdown`
---@param other table? another entry whose lines are shown too; their endings are not repeated
---@return string[]
function waits.lines(delay, other)
  local lines, told = {}, other and long_groups(other) or {}
  for _, group in ipairs(long_groups(delay)) do
    if not lists.find(told, function(known) return known.ending == group.ending end) then
      table.insert(lines, where_text(group, delay["total-ms"])
        .. (group.ending ~= "" and ", " .. group.ending or ""))
      lines[#lines + 1] = earlier_text(group)
    end
  end
  return lines
end

return waits
