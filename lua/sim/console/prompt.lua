--- Reads steps from a terminal or a pipe.

local editor = require "hearsay.editor"
local interrupts = require "sim.base.interrupts"
local machine = require "hearsay.machine"
local steps = require "sim.console.step"
local terminal = require "cli.terminal"
local user_text = require "hearsay.internal.user_text"

local LIBRARIES = { "libreadline.so.8", "libreadline.so.7", "libedit.so.2", "libedit.so.0",
  "libedit.3.dylib" }
local FIRST, MORE = "> ", ">> "

---@class sim.console.Prompt
---@field is_terminal boolean whether standard input is a terminal
---@field edit (fun(prompt: string): string?)? reads a line with readline or libedit, if available
---@field pasted string[] the remaining lines of a multi-line paste
---@field is_after_cr boolean? whether the last byte of the input was a CR
local Prompt = {}
Prompt.__index = Prompt

local prompt = {}

---@param libraries string[]? the line-editing libraries to try; tests override the default
---@return sim.console.Prompt
function prompt.open(libraries)
  local is_terminal = machine.is_terminal(0)
  return setmetatable({ is_terminal = is_terminal, pasted = {},
    edit = is_terminal and terminal.is_live(1) and editor.open(libraries or LIBRARIES) or nil,
  }, Prompt)
end

-- Reads a line that ends in LF, CR or both. It does not wait for the byte after a CR.
---@private
---@return string?
function Prompt:read_line()
  local bytes = {}
  while true do
    local byte, why = io.read(1)
    local is_second_half = byte == "\n" and self.is_after_cr
    self.is_after_cr = byte == "\r"
    if not byte then
      return not why and bytes[1] and table.concat(bytes) or nil
    elseif byte ~= "\n" and byte ~= "\r" then
      table.insert(bytes, byte)
    elseif not is_second_half then
      return table.concat(bytes)
    end
  end
end

-- Returns the next line, or nil at the end of the input or after an interrupt. Piped lines are
-- echoed, so that the output reads like a terminal session.
---@private
---@param sign string
---@return string?
function Prompt:line(sign)
  if not self.pasted[1] then
    io.stdout:write(self.is_terminal and not self.edit and sign or ""):flush()
    local text
    if self.edit then
      text = self.edit(sign)
    elseif not interrupts.is_pending() then
      text = self:read_line()
    end
    for line in (text and text .. "\n" or ""):gsub("\r\n?", "\n"):gmatch("(.-)\n") do
      table.insert(self.pasted, user_text.without_mark(line))
    end
  end
  local line = table.remove(self.pasted, 1)
  if line and not self.is_terminal then
    io.stdout:write(sign, line, "\n"):flush()
  end
  return line
end

--- Forgets the pasted lines that have not run yet.
function Prompt:drop_pasted()
  self.pasted = {}
end

--- Reads lines until they form a complete step. On a terminal, Ctrl-C discards the lines so far.
---@param globals table the environment in which the step will run
---@return sim.console.Step? step # nil at the end of the input, or if the lines do not compile
---@return string? why # the syntax error
function Prompt:read(globals)
  local text, why, is_transcript = "", nil, false
  while true do
    local line = self:line(text == "" and FIRST or MORE)
    if line then
      local step, is_incomplete
      local sign = text == "" and FIRST or MORE
      local has_sign = line:sub(1, #sign) == sign
      is_transcript = has_sign and (text == "" or is_transcript)
      text = text .. (is_transcript and line:sub(#sign + 1) or line) .. "\n"
      step, why, is_incomplete = steps.compile(text, globals)
      if not text:find("%S") then
        text = ""
      elseif not is_incomplete then
        return step, why
      end
    elseif self.is_terminal and interrupts.is_pending() and machine.forget_interrupt() then
      io.stdout:write("\n")
      text, why = "", nil
    else
      io.stdout:write(self.is_terminal and "\n" or "")
      return nil, why
    end
  end
end

return prompt
