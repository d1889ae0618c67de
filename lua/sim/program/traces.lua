--- Parses the stack traces of Go, Python, Rust, JavaScript, Ruby and Java. Each reader gets the
--- lines of a log and the index at which a crash report begins. traces.describe then picks the
--- innermost frame of the user's code, or the innermost frame if none is the user's.

local traces = {}

local MAX_REPORT_LINES = 400 -- the most lines to read of one report

---@class sim.Frame
---@field file string
---@field line string
---@field is_own boolean

--- A parser for one language's crash reports. It returns the stack frames, the innermost first. It
--- may also return an error message, which then replaces the log line that sim.program.crashes
--- found.
---@alias sim.TraceReader fun(lines: string[], at: integer): sim.Frame[], string?

---@param text string
---@param patterns string[]
---@return boolean
local function has_any(text, patterns)
  for _, pattern in ipairs(patterns) do
    if text:find(pattern) then
      return true
    end
  end
  return false
end

---@param file string
---@param line string
---@param foreign string[] patterns of the paths of libraries
---@return sim.Frame
local function frame(file, line, foreign)
  return { file = file, line = line, is_own = not has_any(file, foreign) }
end

-- The top-level packages of Go's standard library. We recognise the library's frames by these
-- names, because its install path varies.
local GO_LIBRARY = " archive bufio bytes cmp compress container context crypto database debug "
  .. "embed encoding errors expvar flag fmt go hash html image index internal io iter log maps "
  .. "math mime net os path plugin reflect regexp runtime slices sort strconv strings structs sync "
  .. "syscall testing text time unicode unique unsafe weak "

---@param call string the line of a Go trace that names the function
---@param file string
---@return boolean
local function is_go_library(call, file)
  local package = call:match("^ *([%w_/]+)%.")
  return package ~= nil and GO_LIBRARY:find(" " .. package:match("^[^/]*") .. " ", 1, true) ~= nil
    and file:find("%f[^/\0]" .. package .. "/[^/]+$") ~= nil
end

---@type sim.TraceReader
function traces.go(lines, at)
  local frames = {}
  for i = at + 1, math.min(#lines, at + MAX_REPORT_LINES) do
    local file, line = lines[i]:match("^%s+(.-%.go):(%d+)")
    if file then
      local found = frame(file, line, { "@v%d", "/vendor/", "%f[%w]runtime/[%w_/]+%.go$" })
      found.is_own = found.is_own and not is_go_library(lines[i - 1], file)
      frames[#frames + 1] = found
    elseif frames[1] and lines[i]:find("^goroutine %d") then
      break
    end
  end
  return frames, (lines[at]:gsub("^panic: ", ""):gsub(" %[recovered%]$", ""))
end

---@type sim.TraceReader
function traces.python(lines, at)
  local frames = {}
  for i = at, math.min(#lines, at + MAX_REPORT_LINES) do
    local file, line = lines[i]:match('^  File "(.-)", line (%d+)')
    if file then
      table.insert(frames, 1, frame(file, line, { "/site%-packages/", "/dist%-packages/",
        "/lib/python%d", "^<" }))
    elseif i > at and not lines[i]:find("^%s") then
      break
    end
  end
  return frames
end

---@type sim.TraceReader
function traces.rust(lines, at)
  local foreign = { "^/rustc/", "/%.cargo/", "^library/" }
  local message, file, line = lines[at]:match("panicked at '(.*)', (.-):(%d+):%d+$")
  if not file then
    file, line = lines[at]:match("panicked at (.-):(%d+):%d+:$")
  end
  local frames = { file and frame(file, line, foreign) }
  for i = at + 1, math.min(#lines, at + MAX_REPORT_LINES) do -- with RUST_BACKTRACE
    file, line = lines[i]:match("^%s+at (.-%.rs):(%d+)")
    if file then
      frames[#frames + 1] = frame(file, line, foreign)
    elseif lines[i]:find("^thread ") then
      break
    end
  end
  return frames, message
end

---@type sim.TraceReader
function traces.javascript(lines, at)
  local frames, foreign = {}, { "^node:", "/node_modules/", "^internal/" }
  for i = at, math.min(#lines, at + MAX_REPORT_LINES) do
    if not lines[i]:find("^%s+at ") then
      break
    end
    local place = lines[i]:match("%((.*)%)") or lines[i]:match("at (.*)")
    local file, line = place:gsub("^async ", ""):match("^(.-):(%d+):%d+")
    frames[#frames + 1] = file and frame(file, line, foreign)
  end
  -- For a syntax error, Node.js prints the location above the quoted source line, not in a frame.
  for i = math.max(1, at - 4), at - 2 do
    local file, line = lines[i]:match("^(%S.*%.[cm]?[jt]s):(%d+)$")
    frames[#frames + 1] = file and frame(file, line, foreign)
  end
  return frames
end

---@type sim.TraceReader
function traces.ruby(lines, at)
  local foreign = { "/gems/", "/lib/ruby/", "^<internal:" }
  local file, line, message = lines[at]:match("(%S+):(%d+):in [`'].-': (.*)$")
  if not file then
    file, line, message = lines[at]:match("(%S+):(%d+): (.*)$")
  end
  local frames = { file and frame(file, line, foreign) }
  for i = at + 1, math.min(#lines, at + MAX_REPORT_LINES) do
    file, line = lines[i]:match("^\tfrom (.-):(%d+):in ")
    if file then
      frames[#frames + 1] = frame(file, line, foreign)
    elseif lines[i]:find("^%S+:%d+:in ") then
      break
    end
  end
  return frames, message
end

local JAVA_LIBRARIES = { "^java", "^jdk%.", "^sun%.", "^com%.sun%.", "^com%.fasterxml%.",
  "^com%.google%.", "^org%.json%.", "^com%.eclipsesource%.", "^kotlinx?%.", "^scala%.",
  "^clojure%." }

---@type sim.TraceReader
function traces.java(lines, at)
  local frames, message = {}, lines[at]:match('^Exception in thread ".-" (.*)$')
  local place = 1 -- the frames of a "Caused by" go before the outer exception's frames
  for i = at + 1, math.min(#lines, at + MAX_REPORT_LINES) do
    local method, file, line = lines[i]:match("^\tat (%S+)%((%S-):(%d+)%)")
    if file then
      table.insert(frames, place,
        { file = file, line = line, is_own = not has_any(method, JAVA_LIBRARIES) })
      place = place + 1
    elseif lines[i]:find("^Caused by: ") then
      place, message = 1, lines[i]:sub(#"Caused by: " + 1)
    elseif frames[1] and not lines[i]:find("^\t") then
      break
    end
  end
  return frames, message and (message:gsub("^java%.lang%.", ""))
end

--- Returns the innermost line of the user's Lua code in a traceback, such as "mine.lua:12".
---@param lines string[]
---@param at integer the index of the traceback's first line
---@return string?
function traces.own_lua(lines, at)
  for i = at + 1, math.min(#lines, at + MAX_REPORT_LINES) do
    local place = lines[i]:match("^\t(.-%.lua:%d+): in ")
    if not lines[i]:find("^\t") then
      break
    elseif place and not place:find("lua/hearsay/", 1, true) then
      return place
    end
  end
  return nil
end

--- Summarises a crash report as "file:line: message", cutting an absolute path to its file name.
--- Returns `reason` alone if the report has no stack frame.
---@param read sim.TraceReader
---@param lines string[]
---@param at integer where the report begins
---@param reason string the line of the report that has the error message
---@return string
function traces.describe(read, lines, at, reason)
  local frames, message = read(lines, at)
  local chosen = frames[1]
  for i = #frames, 1, -1 do
    chosen = frames[i].is_own and frames[i] or chosen
  end
  if not chosen then
    return reason
  end
  local file = chosen.file:gsub("^file://", ""):gsub("^%./", ""):gsub("^/.*/", "")
  return ("%s:%s: %s"):format(file, chosen.line, message or reason)
end

return traces
