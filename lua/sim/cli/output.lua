--- Guards standard output and standard error while a command runs.
--
-- Commands write with `io.stdout` and `io.stderr`. The guard escapes all control characters in
-- their output, except our own colours and the sequences that erase a line on a terminal. It also
-- turns a failed write to standard output into a failure, so that a command whose output was lost
-- never exits with status 0.

local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local terminal = require "cli.terminal"

local EINTR, EPIPE = 4, 32

---@class sim.Stream
---@field file file*
---@field is_live boolean whether it is a terminal on which we redraw lines
---@field has_color boolean
---@field is_vital boolean whether a failed write ends the command
local Stream = {}
Stream.__index = Stream

local output = {}

-- Returns the control sequence at a position if it is one that we allow, and otherwise nil.
function Stream:own_sequence(text, at)
  if self.is_live then
    local erase = text:match("^\27%[K", at) or text:match("^\r\27%[K", at)
      or at == 1 and text:match("^\r")
    if erase then
      return erase
    end
  end
  local sequence, code = text:match("^(\27%[([%d;]+)m)", at)
  return self.has_color and terminal.is_color(code) and sequence or nil
end

function Stream:escaped(text)
  local pieces, from = {}, 1
  for at in text:gmatch("()[\r\27]") do
    local sequence = at >= from and self:own_sequence(text, at)
    if sequence then
      pieces[#pieces + 1] = escape.terminal(text:sub(from, at - 1)) .. sequence
      from = at + #sequence
    end
  end
  return table.concat(pieces) .. escape.terminal(text:sub(from))
end

function Stream:check(ok, why, code)
  if code == EINTR then
    failure.need(not self.is_vital, "interrupted", failure.INTERRUPTED)
  elseif not ok and self.is_vital then
    failure.raise(code == EPIPE and "" or "cannot write to standard output: " .. why,
      failure.COULD_NOT_RUN)
  end
  return self
end

function Stream:write(...)
  return self:check(self.file:write(self:escaped(table.concat({ ... }))))
end

function Stream:flush()
  return self:check(self.file:flush())
end

function Stream:setvbuf(...)
  return self.file:setvbuf(...)
end

local function stream(file, descriptor)
  return setmetatable({ file = file, is_live = terminal.is_live(descriptor), has_color = false,
    is_vital = descriptor == 1 }, Stream)
end

--- Replaces `io.stdout` and `io.stderr` with guarded streams until the result is closed. Set the
--- result's `stdout.has_color` to let colours through.
---@return { stdout: sim.Stream, stderr: sim.Stream }
function output.guard()
  local guard = { stdout = stream(io.stdout, 1), stderr = stream(io.stderr, 2) }
  rawset(io, "stdout", guard.stdout)
  rawset(io, "stderr", guard.stderr)
  return setmetatable(guard, { __close = function()
    rawset(io, "stdout", guard.stdout.file)
    rawset(io, "stderr", guard.stderr.file)
  end })
end

return output
