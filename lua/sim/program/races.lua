--- Go's race detector: how to turn it on, and the reports that it writes to a node's log.

local format = require "sim.base.format"
local escape = require "sim.base.escape"
local go = require "sim.program.languages.go"
local lists = require "sim.base.lists"
local system = require "sim.base.system"
local traces = require "sim.program.traces"

---@class sim.RacingAccess
---@field verb string "read" or "write"
---@field place string the "file:line" of the innermost frame in the user's code, or of the
---   innermost frame if none is the user's
---@field source string? the text of that line, if it is the user's
---@field is_init boolean true if the access is in the init handler of Maelstrom's Go library

local races = {}

local START = "WARNING: DATA RACE\n"
local REPORT_BYTES = 32768 -- the most bytes to read of one report
local LIBRARY = "maelstrom/demo/go%."

---@param frame sim.Frame
---@return string?
local function source_of(frame)
  local lines = lists.matches(system.is_file(frame.file) and system.read(frame.file) or "",
    "[ \t]*([^\n]*)\n")
  local line = lines[tonumber(frame.line)]
  return line and format.cut(line:gsub("%s+", " "), 120)
end

-- Parses the stack trace of one of the two memory accesses in a race report. A trace has a heading
-- and two lines per call. Go sometimes loses the calls of the earlier access.
---@param stack string
---@return sim.RacingAccess
local function access_of(stack)
  local lines = lists.matches(stack, "[^\n]+")
  local frames, own = traces.go(lines, 1), nil
  for at = 3, #lines, 2 do
    local frame = traces.go({ "", lines[at - 1], lines[at] }, 1)[1]
    if not own and frame and frame.is_own and not lines[at - 1]:find(LIBRARY) then
      own = frame
    end
  end
  local shown = own or frames[1]
  return { verb = lines[1]:lower():match("write") or "read", source = own and source_of(own),
    place = shown and shown.file:match("[^/]*$") .. ":" .. shown.line or "an unknown line",
    is_init = not own and stack:find(LIBRARY .. "%(%*Node%)%.handleInitMessage") ~= nil }
end

--- Returns the two memory accesses of the first data race in a log. It skips races with the `init`
--- handler of Maelstrom's Go library, because a timer that reads the node's id cannot avoid them.
---@param log string
---@return sim.RacingAccess[]?
function races.first(log)
  local _, at = log:find(START, 1, true)
  while at do
    local later, earlier = log:sub(at + 1, at + REPORT_BYTES):match("^(%S.-)\n\n(%S.-)\n\n")
    local accesses = later and { access_of(earlier), access_of(later) }
    if accesses and not (accesses[1].is_init or accesses[2].is_init) then
      return accesses
    end
    _, at = log:find(START, at, true)
  end
  return nil
end

--- Returns the environment variables that turn on the race detector for a source. Returns nil if
--- the source is not Go, or if the detector is already on.
---@param source string?
---@return string? variables # the assignments to put before a shell command
---@return boolean? has_compiler # whether there is a C compiler, which the detector needs
function races.variables(source)
  if not (source and go.find(source)) or (os.getenv("GOFLAGS") or ""):find("-race", 1, true) then
    return nil
  end
  local variables = "CGO_ENABLED=1 GOFLAGS=-race"
  if system.run(go.set .. '\nset -- $(go env CC) && command -v "$1"') then
    return variables, true
  elseif system.run("command -v cc") then -- Go's default may be the compiler that built Go
    return "CC=cc " .. variables, true
  end
  return variables, false
end

--- Prefixes a command with the user's current GOFLAGS, CGO_ENABLED and CC, so that it repeats the
--- run with the race detector.
---@param command string
---@return string
function races.with_variables(command)
  for _, name in ipairs({ "GOFLAGS", "CGO_ENABLED", "CC" }) do
    local value = os.getenv(name)
    if value then
      command = ("%s=%s %s"):format(name, escape.command({ value }), command)
    end
  end
  return command
end

return races
