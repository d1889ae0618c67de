--- Chooses the lines of real servers' logs for a story. Servers log far more than scripts do. So
--- this prefers lines that the passing run lacks, and lines that mention errors or a new leader.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local roles = require "sim.server.roles"

local server_logs = {}

local MAX_LINES, COLUMNS = 8, 140
local NEW_WEIGHT = 2 -- the extra weight of a line that the passing run lacks
local BURST_US, MAX_OF_BURST = 20000, 2 -- A node gets at most MAX_OF_BURST lines within BURST_US.
local STARTING_US, MIN_WEIGHT_AT_START = 1000000, 2

-- Patterns that suggest an important line. A line's weight is the sum over the patterns it matches.
local KEYWORDS = {
  { "became", 3 }, { "elected", 3 }, { "switch", 3 }, { "promot", 3 }, { "convert", 3 },
  { "stepp", 3 }, { "truncat", 3 }, { "corrupt", 3 }, { "panic", 3 }, { "fatal", 3 },
  { "flush", 2 }, { "leader", 2 }, { "failover", 1 }, { "master", 1 }, { "primary", 1 },
  { "down", 1 }, { "fail", 1 }, { "suspect", 1 }, { "dead", 1 }, { "lost", 1 }, { "error", 3 },
  { "loaded", 1 }, { "recover", 1 }, { "exception", 3 }, { "timed? ?out", 2 }, { "retry", 2 },
}

-- A line without the time at its beginning, which the story has already.
---@param text string
---@return string
local function without_time(text)
  local _, last = text:sub(1, 60):find("%d%d:%d%d:%d%d[%d.,]*Z? +")
  return last and not text:find("^{") and text:sub(last + 1) or text
end

---@param text string
---@return integer
local function weight_of(text)
  local weight, lower = 0, text:lower()
  for _, entry in ipairs(KEYWORDS) do
    weight = weight + (lower:find(entry[1]) and entry[2] or 0)
  end
  return weight
end

---@param line sim.LogLine
---@return string
local function pattern_of(line)
  return (without_time(line.text):gsub("%x*%d%x*", "0"))
end

---@param passing sim.LogLine[]
---@return table<string, true>
local function patterns_of(passing)
  local patterns = {}
  for _, line in ipairs(passing) do
    patterns[pattern_of(line)] = true
  end
  return patterns
end

-- Drops what a node logs just after a restart, unless the line looks important. A restart is
-- recognised by the node repeating its very first log line.
---@param lines sim.LogLine[]
---@return sim.LogLine[]
local function without_starts(lines)
  local first_of, started_us = {}, {}
  return lists.filter(lines, function(line)
    local node = line.node
    first_of[node] = first_of[node] or line.time_us < 0 and pattern_of(line) or ""
    if line.time_us >= 0 and first_of[node] == pattern_of(line) then
      started_us[node] = line.time_us
    end
    return line.time_us > (started_us[node] or -math.huge) + STARTING_US
      or weight_of(line.text) >= MIN_WEIGHT_AT_START
  end)
end

-- Returns the noteworthy log lines from the start of the load up to `to_us`, the most important
-- first. If lines differ only in their numbers, it keeps the first.
---@param lines sim.LogLine[]
---@param to_us number
---@param is_usual table<string, true> the line patterns that the passing run has too
---@return table[]
local function ranked(lines, to_us, is_usual)
  local list, is_known = {}, {}
  for _, line in ipairs(lines) do
    local is_frame = line.text:find("^%s+at ") or line.text:find('^%s+File "') -- of a stack trace
    local pattern = line.time_us >= 0 and line.time_us <= to_us and pattern_of(line)
    if pattern and not is_known[pattern] and not is_frame then
      local text = without_time(line.text)
      local weight = weight_of(text) + (is_usual[pattern] and 0 or NEW_WEIGHT)
      is_known[pattern] = true
      if weight > 0 then
        table.insert(list,
          { node = line.node, time_us = line.time_us, text = text, place = #list, weight = weight })
      end
    end
  end
  table.sort(list, function(a, b)
    return a.weight > b.weight or a.weight == b.weight and a.place < b.place
  end)
  return list
end

--- Adds the few most important log lines between the start of the load and `to_us`.
---@param lines sim.LogLine[]
---@param to_us number
---@param add sim.Add
---@param passing sim.LogLine[]? the log lines of a nearly identical run that passes
---@param list sim.RoleNodes[]?
function server_logs.add_events(lines, to_us, add, passing, list)
  local chosen = {}
  for _, line in ipairs(ranked(without_starts(lines), to_us, patterns_of(passing or {}))) do
    local burst = lists.filter(chosen, function(other)
      return other.node == line.node and math.abs(other.time_us - line.time_us) < BURST_US
    end)
    if #chosen < MAX_LINES and #burst < MAX_OF_BURST then
      table.insert(chosen, line)
    end
  end
  table.sort(chosen, function(a, b) return a.place < b.place end)
  for _, line in ipairs(chosen) do
    add(line.time_us, "log", ("%s logs: %s"):format(roles.name(list, line.node),
      format.cut(line.text, COLUMNS)), line.node)
  end
end

return server_logs
