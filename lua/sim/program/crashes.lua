--- Finds the errors that a program has written to its log.

local format = require "sim.base.format"
local languages = require "sim.program.languages"
local lists = require "sim.base.lists"
local traces = require "sim.program.traces"

local crashes = {}

local TAIL_LINES, TAIL_COLUMNS, TAIL_BYTES = 4, 200, 256 << 10

-- How a crash looks in the log of a program: a pattern for a line, and where to find the reason.
-- "here" is that line, "before" the line above it, "after" the next line that is not indented, and
-- "error" the line above it if that names an error. A third item reads its frames, see
-- sim.program.traces; or `caller` finds the user's line, where the reason may have another.
local REPORTS = languages.collect("crashes")

-- Lines that name an error in any language. They count only near the end of a dead program's log.
local ERRORS = { "^[Ee]rror[:%[]", "^[%w.]*Error[: ]", "^[%w.]*Exception[: ]", "^%*%* %(",
  "^Unhandled exception", "^Fatal error", "^escript: ", "^terminate called" }
local NEAR_THE_END = 60 -- lines
local LINE_BYTES = 4096 -- that are read of a line

local function without_colours(log)
  return log:find("\27", 1, true) and log:gsub("\27%[[%d;]*m", "") or log
end

-- The lines of a log, without the far end of very long ones. Searches for plain text are many times
-- faster than patterns, and a log may have 32 MiB.
local function lines_of(log)
  log = without_colours(log)
  log = log:find("\r", 1, true) and log:gsub("\r", "\n") or log
  local lines, from = {}, 1
  while from <= #log do
    local stop = log:find("\n", from, true) or #log + 1
    if stop > from then
      lines[#lines + 1] = log:sub(from, math.min(stop - 1, from + LINE_BYTES - 1))
    end
    from = stop + 1
  end
  return lines
end

-- Removes the time and the name that our own nodes put in front.
local function sentence(line)
  return (line:gsub("^ *%d+%.%d%d%d %S+ ", ""))
end

--- Finds the errors in the log of a program.
---@param log string
---@return integer count
---@return string? first its reason in one line; "file:line: message" if the log says where
function crashes.find(log)
  local count, first, awaited, awaited_at = 0, nil, nil, 0
  local lines = lines_of(log)
  local function take(line, report, at)
    count = count + 1
    if not first then
      first = report[3] and traces.describe(report[3], lines, at, line) or sentence(line)
      local caller = report.caller and report.caller(lines, at)
      if caller and not first:find(caller .. ":", 1, true) then
        first = ("%s (from %s)"):format(first, caller)
      end
    end
  end
  for at, line in ipairs(lines) do
    local before = lines[at - 1] or ""
    if awaited and not line:find("^%s") then
      take(line, awaited, awaited_at)
      awaited = nil
    end
    for _, report in ipairs(awaited and {} or REPORTS) do
      if line:find(report[1]) then
        if report[2] == "here" then
          take(line, report, at)
        elseif report[2] == "after" then
          awaited, awaited_at = report, at
        elseif report[2] == "before" or before:find("^%a*Error") then
          take(before, report, at)
        end
        break
      end
    end
  end
  return count, first
end

--- The first error in the log of a program, or else its last line; nil if the log is empty.
---@param log string
---@return string?
function crashes.last_words(log)
  local _, why = crashes.find(log)
  local lines = why and {} or lines_of(log)
  for at = math.max(1, #lines - NEAR_THE_END), #lines do
    for _, pattern in ipairs(ERRORS) do
      if lines[at]:find(pattern) then
        return lines[at]
      end
    end
  end
  return why or lines[#lines]
end

--- The last few lines of a server's log in one, after the error that a stack trace may have pushed
--- out of them; nil if the log is empty.
---@param log string
---@return string?
function crashes.tail(log)
  local lines = lists.matches(without_colours(log:sub(-TAIL_BYTES)), "%S[^\r\n]*")
  local shown = table.move(lines, math.max(1, #lines - TAIL_LINES + 1), #lines, 1, {})
  local why = crashes.last_words(log:sub(-TAIL_BYTES))
  if why and not table.concat(shown, "\n"):find(why, 1, true) then
    shown = { why, "..", shown[#shown] }
  end
  return shown[1] and table.concat(lists.map(shown, function(line)
    return format.cut(line, TAIL_COLUMNS)
  end), " | ")
end

return crashes
