--- Reads core files with gdb.

local escape = require "sim.base.escape"
local lists = require "sim.base.lists"
local system = require "sim.base.system"

---@class sim.Core
---@field node string
---@field path string
---@field program string the path of the executable
---@field is_crash boolean

local gdb = {}

local FRAMES = 20

---@param core sim.Core
---@return string
local function operands(core)
  return escape.path(core.program) .. " " .. escape.path(core.path)
end

--- The command that opens a core file, for a shell.
---@param core sim.Core
---@return string
function gdb.command(core)
  return "gdb " .. operands(core)
end

---@return boolean
function gdb.is_installed()
  return system.run("command -v gdb") ~= nil
end

--- Returns the innermost stack frames of a core file's first thread, one per line; nil if gdb is
--- not installed. gdb runs without init files and auto-loaded scripts, and downloads no symbols.
---@param core sim.Core
---@return string[]?
function gdb.stack(core)
  if not gdb.is_installed() then
    return nil
  end
  local output, failed = system.run(("DEBUGINFOD_URLS= gdb -nx -batch -iex 'set auto-load off' "
    .. "-iex 'set print frame-arguments presence' -iex 'set filename-display basename' "
    .. "-ex 'echo stack:\\n' -ex 'backtrace %d' %s </dev/null"):format(FRAMES, operands(core)))
  local text = output or failed or ""
  local frames = lists.matches(text:match("stack:(\n.*)") or "", "\n(#[^\n]*)")
  return frames[1] and frames or { "gdb shows no stack: " .. text:match("[^\n]*$") }
end

return gdb
