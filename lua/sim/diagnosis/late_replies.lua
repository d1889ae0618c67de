--- Finds the lines of scripts whose calls time out before their replies arrive. A time-out alone
--- proves nothing, so only a reply that did arrive counts. That is never a finding, so it changes
--- no mark.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"

---@class (exact) sim.LateReplies the calls of one line that got their replies after their time-outs
---@field place string the file and line of the calls, such as "mine.lua:15"
---@field timeout_us [integer, integer] the shortest and the longest of their time-outs
---@field reply_us [integer, integer] the shortest and the longest time that their replies took
---@field is_always boolean true if no call in the run got its reply within so short a time-out

local late_replies = {}

local RANGE = schema.tuple(schema.integer, schema.integer)

late_replies.schema = schema.list(schema.object({ place = schema.text, timeout_us = RANGE,
  reply_us = RANGE, is_always = schema.boolean }))

---@param run sim.Driver a run whose world has not been closed yet
---@return sim.LateReplies[]? # nil if there is no such line
function late_replies.read(run)
  local lines, min_met_us = run.world:late_replies()
  local found = lists.map(run.start_us and lines or {}, function(line)
    return {
      place = format.clean(line.place), timeout_us = { line.min_timeout_us, line.max_timeout_us },
      reply_us = { line.min_reply_us, line.max_reply_us },
      is_always = min_met_us == 0 or line.max_timeout_us < min_met_us }
  end)
  return found[1] and found or nil
end

---@param range [integer, integer] in microseconds
---@return string # such as "200 ms" or "120 to 480 ms"
local function in_milliseconds(range)
  local texts = lists.map(range, function(time_us)
    return time_us >= 10000 and format.whole(time_us / 1000) or format.milliseconds(time_us / 1000)
  end)
  return table.concat(lists.distinct(texts), " to ") .. " ms"
end

---@param of sim.LateReplies
---@return string # a sentence with "%s" in place of the line
local function template_of(of)
  local timeout, reply = in_milliseconds(of.timeout_us), in_milliseconds(of.reply_us)
  local start = of.is_always and "The calls at %s time out after "
    or "Some calls at %s timed out after "
  if timeout == reply then
    return start .. timeout .. ", which is just the time of a round trip."
  elseif of.is_always then
    return ("%s%s, but their replies take %s."):format(start, timeout, reply)
  end
  return ("%s%s, before their replies came. Those took %s."):format(start, timeout, reply)
end

--- Returns a sentence for each group of lines that have the same times.
---@param lines sim.LateReplies[]
---@return string[]
function late_replies.describe(lines)
  local places = {}
  for _, of in ipairs(lines) do
    lists.add(places, template_of(of), of.place)
  end
  return lists.map(lists.distinct(lists.map(lines, template_of)), function(template)
    table.sort(places[template], function(a, b) return #a < #b or #a == #b and a < b end)
    return template:format(format.join(places[template], " and "))
  end)
end

return late_replies
