--- Lists the writes, syncs, renames and removals of a node, with their files and results.

local format = require "sim.base.format"

local disk_calls = {}

-- Matches one record of the trace: the time, then the fields that core/sim/disk/disk_trace.h
-- describes.
local STEP = "(%d+) (%l+) (%d) (%d+) (%d+) ([^\0\31]*)\31([^\0]*)\0"
local RESULTS = { ["0"] = "ok", ["2"] = "ENOSPC", ["3"] = "EIO" } -- by enum disk_outcome
local WORDS = { write = "write {path}, {bytes} at {at}: {result}", sync = "sync {path} begins",
  synced = "sync {path}: {result}", resize = "resize {path} to {bytes}: {result}",
  rename = "rename {path} to {new_path}: {result}", remove = "remove {path}: {result}" }

--- Returns the text of disk.txt: a line for each disk call, and for the start and end of each
--- fault.
---@param trace string the node's raw trace, from world:disk_trace
---@param run {start_us: integer, faults: sim.Window[]}
---@param until_us number the last time to include, since the load began
---@return string # the text; empty if the node has made no call
function disk_calls.render(trace, run, until_us)
  local lines = {}
  local function add(time_us, text)
    if time_us <= until_us then
      table.insert(lines, { time_us = time_us, order = #lines, text = format.clean(text) })
    end
  end
  for time, call, outcome, at, bytes, path, new_path in trace:gmatch(STEP) do
    add(math.tointeger(time) - run.start_us, (WORDS[call]:gsub("{([%l_]+)}", {
      path = path ~= "" and path or "(no name)", new_path = new_path, at = at,
      bytes = format.count(math.tointeger(bytes), "byte"), result = RESULTS[outcome] })))
  end
  for _, window in ipairs(lines[1] and run.faults or {}) do
    add(window.from_us, ("-- %s begins: %s"):format(window.fault, window.text))
    add(window.to_us, ("-- %s ends: %s"):format(window.fault, window.text))
  end
  table.sort(lines, function(a, b)
    return a.time_us < b.time_us or a.time_us == b.time_us and a.order < b.order
  end)
  for i, line in ipairs(lines) do
    lines[i] = ("%11.6f  %s\n"):format(line.time_us / 1e6, line.text)
  end
  return table.concat(lines)
end

return disk_calls
