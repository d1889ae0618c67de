--- Finds the errors that a program has written to its log.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local traces = require "sim.program.traces"

local crashes = {}

local TAIL_LINES, TAIL_COLUMNS, TAIL_BYTES = 4, 200, 256 << 10

-- Returns the crash formats of all languages, such as { "^panic: ", "here", traces.go }.
--
-- Item 1 is a pattern for a log line. Item 2 says which line has the error message: "here" is the
-- matching line, "before" the line above, "after" the next unindented line, and "error" the line
-- above if it names an error. The optional item 3 parses the stack frames. The optional function
-- `caller` finds the user's source line, since the message may name a line in a library.
---@return table[]
local function report_forms()
  return require("sim.program.languages").collect("crashes")
end

-- Patterns for error lines in any language. They are loose, so we apply them only to the last lines
-- of a log, to explain a failure such as an exit or a missing reply to init.
local ERRORS = { "^[Ee]rror[:%[]", "^[%w.]*Error[: ]", "^[%w.]*Exception[: ]", "^%*%* %(",
  "^Unhandled exception", "^Fatal error", "^escript: ", "^terminate called", "^Can't locate " }
local NEAR_THE_END = 60 -- lines
local LINE_BYTES = 4096 -- longer lines are truncated

local function without_colours(log)
  return log:find("\27", 1, true) and log:gsub("\27%[[%d;]*m", "") or log
end

-- Splits a log into non-empty lines, and truncates very long lines. It uses plain searches, which
-- are many times faster than patterns, because a log can be 32 MiB.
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

-- Removes the timestamp and node id that Hearsay's nodes put before each log line.
local function unstamped(line)
  return (line:gsub("^ *%d+%.%d%d%d %S+ ", ""))
end

---@class sim.CrashReport
---@field form table the crash format that matched; see report_forms
---@field at integer the index of the line that matches the format
---@field reason_at integer the index of the line that gives the reason

---@param lines string[]
---@return sim.CrashReport[]
local function reports_in(lines)
  local found, pending, forms = {}, nil, lines[1] and report_forms() or {}
  for at, line in ipairs(lines) do
    local before = lines[at - 1] or ""
    if pending and not line:find("^%s") then
      table.insert(found, { form = pending.form, at = pending.at, reason_at = at })
      pending = nil
    end
    for _, form in ipairs(pending and {} or forms) do
      if line:find(form[1]) then
        if form[2] == "here" then
          table.insert(found, { form = form, at = at, reason_at = at })
        elseif form[2] == "after" then
          pending = { form = form, at = at }
        elseif form[2] == "before" or before:find("^%a*Error") or before:find("^error: ") then
          table.insert(found, { form = form, at = at, reason_at = at - 1 })
        end
        break
      end
    end
  end
  return found
end

---@param report sim.CrashReport
---@param lines string[]
---@return string
local function describe(report, lines)
  local form, reason = report.form, lines[report.reason_at] or ""
  local text = form[3] and traces.describe(form[3], lines, report.at, reason) or unstamped(reason)
  local caller = form.caller and form.caller(lines, report.at)
  if caller and not text:find(caller .. ":", 1, true) then
    return ("%s (from %s)"):format(text, caller)
  end
  return text
end

---@param line string
---@return boolean
local function names_error(line)
  return lists.find(ERRORS, function(pattern) return line:find(pattern) end) ~= nil
end

--- Finds the errors in the log of a program.
---@param log string
---@return integer count
---@return string? first # the first error in one line, as "file:line: message" if the log says
---   where
function crashes.find(log)
  local lines = lines_of(log)
  local reports = reports_in(lines)
  return #reports, reports[1] and describe(reports[1], lines)
end

--- Returns whether the runtime of a program says in its log that an error was not caught.
---@param log string
---@return boolean
function crashes.says_uncaught(log)
  return lists.find(require("sim.program.languages").collect("uncaught"), function(text)
    return log:find(text, 1, true)
  end) ~= nil
end

--- Returns whether any error in the log of a program passes a test.
---@param log string
---@param test fun(error: string): boolean gets each error in the form that `find` returns
---@return boolean
function crashes.has(log, test)
  local lines = lines_of(log)
  return lists.find(reports_in(lines), function(report)
    return test(describe(report, lines))
  end) ~= nil
end

--- Returns the first error in a program's log, or else its last line. Returns nil for an empty log.
---@param log string
---@return string?
function crashes.last_words(log)
  local _, why = crashes.find(log)
  local lines = why and {} or lines_of(log)
  for at = math.max(1, #lines - NEAR_THE_END), #lines do
    if names_error(lines[at]) then
      return lines[at]
    end
  end
  return why or lines[#lines]
end

--- Returns the last error in a server's log, or else its last line, or nil for an empty log. A
--- server also logs errors that it survives, so an earlier error does not explain why it exited.
---@param log string
---@return string?
function crashes.last_error(log)
  local lines = lines_of(log)
  local report = table.remove(reports_in(lines))
  for at = #lines, math.max(report and report.reason_at + 1 or 1, #lines - NEAR_THE_END), -1 do
    if names_error(lines[at]) then
      return lines[at]
    end
  end
  return report and describe(report, lines) or lines[#lines]
end

--- Joins the last few lines of a server's log into one line. If a stack trace has pushed the error
--- out of those lines, it returns the error and the last line instead. Returns nil for an empty
--- log.
---@param log string
---@return string?
function crashes.tail(log)
  local lines = lists.matches(without_colours(log:sub(-TAIL_BYTES)), "%S[^\r\n]*")
  local shown = table.move(lines, math.max(1, #lines - TAIL_LINES + 1), #lines, 1, {})
  local why = crashes.last_error(log:sub(-TAIL_BYTES))
  if why and not table.concat(shown, "\n"):find(why, 1, true) then
    local last = shown[#shown]
    shown = why:sub(-#last) == last and { why } or { why, "..", last }
  end
  return shown[1] and table.concat(lists.map(shown, function(line)
    return format.cut(line, TAIL_COLUMNS)
  end), " | ")
end

--- Returns the source excerpt that a Lua node adds to its first traceback (core/script/excerpt.h).
---@param log string
---@return string[]?
function crashes.excerpt(log)
  local lines, start = {}, log:find("\nstack traceback:\n", 1, true)
  local stop = start and log:find("\n[^\t]", start + 1)
  for line in (start and log:sub(start, stop) or ""):gmatch("\n\t> ([^\n]*)") do
    table.insert(lines, line)
  end
  return lines[1] and lines
end

return crashes
