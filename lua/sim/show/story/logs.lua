--- The lines of the nodes' own logs that belong to a story.

local finding = require "sim.verdict.finding"
local format = require "sim.base.format"
local lists = require "sim.base.lists"

---@class sim.LogLine
---@field node string
---@field time_us integer since the load began
---@field text string

local logs = {}

local MOST, COLUMNS = 6, 160
-- A line is rare if its node logged it at most this often, ignoring the numbers in it.
local RARE = 4
local NEAR_US = 1000
local OWN = "hearsay: " -- the prefix of lines meant for the simulator, such as claims

-- Common formats of leading timestamps. They are removed, since the story shows its own times.
local STAMPS = { "^%[?%d%d%d%d[-/]%d%d[-/]%d%d[T ]%d%d:%d%d:%d%d[.,]?%d*Z?[+-]?[%d:]*%]?%s+",
  "^%[?%d%d:%d%d:%d%d[.,]?%d*%]?%s+", "^%[%s*%d+%.%d+ ?s?%]%s+" }

---@param text string
---@param id string the node that logged the text
---@return string
local function without_stamp(text, id)
  local writer, logged = text:match("^ *%d+%.%d%d%d (%S+) (.*)") -- as node.log writes it
  if writer == id then
    return logged
  end
  for _, stamp in ipairs(STAMPS) do
    local rest, count = text:gsub(stamp, "")
    if count > 0 then
      return (rest:gsub("^UTC ", ""))
    end
  end
  return text
end

-- Whether a node logged a line at the moment of its crash. Such lines are probably a stack trace,
-- which the story leaves out because it already says where the node crashed.
---@param run sim.Run
---@param id string
---@param time_us integer since the load began
---@return boolean
local function is_at_crash(run, id, time_us)
  local fatal = finding.fatal(run.findings)
  return fatal ~= nil and fatal.evidence.problem.crash ~= nil and fatal.node == id
    and fatal.time // 1000 - time_us <= NEAR_US
end

--- Returns the nodes' timestamped log lines in order. The run's world must still be open.
---@param run sim.Run
---@return sim.LogLine[]
function logs.read(run)
  local lines = {}
  for _, id in ipairs(run.opts.nodes) do
    for _, line in ipairs(run.world:timed_log(id)) do
      local text = without_stamp(line.text:gsub("\27%[[%d;]*m", ""):gsub("\t", " ")
        :match("[^\r\n]*"), id)
      local time_us = line.time_us - run.start_us
      if text:find("%S") and text:sub(1, #OWN) ~= OWN and not is_at_crash(run, id, time_us) then
        lines[#lines + 1] = { node = id, time_us = time_us, text = text, place = #lines }
      end
    end
  end
  table.sort(lines, function(a, b)
    return a.time_us < b.time_us or a.time_us == b.time_us and a.place < b.place
  end)
  return lines
end

---@param line sim.LogLine
---@return string
local function pattern_of(line)
  return line.node .. " " .. line.text:gsub("%d+", "0")
end

---@param line sim.LogLine
---@param events sim.Event[]
---@return boolean
local function is_near(line, events)
  local function is_at(node, time)
    return node == line.node and time and math.abs(time // 1000 - line.time_us) <= NEAR_US
  end
  return lists.filter(events, function(event)
    return is_at(event.node, event.time) or lists.filter(event.arrows or {}, function(arrow)
      return is_at(arrow.dest, arrow.received)
    end)[1]
  end)[1] ~= nil
end

--- Adds the last few relevant log lines. A line is relevant if it is rare, or if the story has an
--- event of the same node at that moment. Lines that differ only in their numbers count as the same
--- line, which is added at most twice.
---@param lines sim.LogLine[]
---@param events sim.Event[] the story so far
---@param add sim.Add
function logs.add_events(lines, events, add)
  local from_us, to_us, counts, listed, chosen = math.huge, -math.huge, {}, {}, {}
  for _, event in ipairs(events) do
    from_us, to_us = math.min(from_us, event.time // 1000), math.max(to_us, event.time // 1000)
  end
  for _, line in ipairs(lines) do
    counts[pattern_of(line)] = (counts[pattern_of(line)] or 0) + 1
  end
  for i = #lines, 1, -1 do
    local line, pattern = lines[i], pattern_of(lines[i])
    local is_quoted = lists.filter(events, function(event)
      return event.kind == "broken" and event.text:find(format.clean(line.text), 1, true)
    end)[1]
    if line.time_us < from_us or #chosen == MOST then
      break
    elseif line.time_us <= to_us and (listed[pattern] or 0) < 2 and not is_quoted
      and (counts[pattern] <= RARE or is_near(line, events)) then
      listed[pattern] = (listed[pattern] or 0) + 1
      table.insert(chosen, 1, line)
    end
  end
  for _, line in ipairs(chosen) do
    add(line.time_us, "log", ("%s logs: %s"):format(line.node, format.cut(line.text, COLUMNS)),
      line.node)
  end
end

return logs
