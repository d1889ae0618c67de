--- `io.stderr` of a sandboxed script. Each line goes to the node's log.

local node = require "hearsay"

local stderr = {}

local pieces = {} -- the pieces of the current line, which has no newline yet
local is_flush_due = false

local function end_line()
  node.log(table.concat(pieces))
  pieces = {}
end

-- Schedules an unfinished line to be logged when the current task ends or waits. A real standard
-- error is unbuffered, so it would show the text without waiting for a newline.
local function flush_soon()
  if is_flush_due then
    return
  end
  is_flush_due = true
  node.after(0, function()
    is_flush_due = false
    if pieces[1] then
      end_line()
    end
  end)
end

---@param ... string|number
---@return table self
function stderr:write(...)
  if self ~= stderr then
    error("io.stderr:write: expected a file", 2)
  end
  for i = 1, select("#", ...) do
    local kind = type((select(i, ...)))
    if kind ~= "string" and kind ~= "number" then
      error(("bad argument #%d to 'write' (string expected, got %s)"):format(i, kind), 2)
    end
  end
  for piece, newline in table.concat({ ... }):gmatch("([^\n]*)(\n?)") do
    if piece ~= "" then
      table.insert(pieces, piece)
    end
    if newline ~= "" then
      end_line()
    end
  end
  if pieces[1] then
    flush_soon()
  end
  return self
end

---@return table self
function stderr:flush()
  return self
end

---@return true
function stderr.setvbuf()
  return true
end

return stderr
