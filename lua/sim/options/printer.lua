--- Prints the description of a run as the command that repeats it.

local escape = require "sim.base.escape"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local option_table = require "sim.options.table"
local program = require "cli.program"

local printer = {}

local PARAMETER = "^[%a_][%w_]*="

-- Returns the words for the options that are set, in the order of the help.
---@param opts sim.Description
---@param overrides table<string, string|false|nil> a replacement text for an option, or false to
---   omit it
---@return string[]
local function option_words(opts, overrides)
  local words = {}
  for _, option in ipairs(option_table.of_run) do
    local text = overrides[option.name]
    if text == nil then
      text = opts.given[option.name] --[[@as string]]
    end
    if option.name == "nodes" and text and text:find("^%d+$") then -- --nodes refuses a number
      lists.append(words, { "--node", text })
    elseif text then
      words[#words + 1] = option.short and "-" .. option.short or "--" .. option.name
      words[#words + 1] = option.takes and text or nil
    end
  end
  return words
end

---@param opts sim.Description
---@param overrides table<string, string|false|nil>
---@return string[]
local function long_form(opts, overrides)
  local words = option_words(opts, overrides)
  return opts.args[1] and lists.append(lists.append(words, { "--" }), opts.args) or words
end

-- Whether the program and its arguments can come first, as in `mine.lua window=1`.
---@param opts sim.Description
---@return boolean
local function has_short_form(opts)
  local path = opts.bin and #opts.bin == 1 and opts.bin[1]
  if not path or not (path:find("/", 1, true) or path:find("%.lua$")) or path:find("^%-")
    or path:find(PARAMETER) then
    return false
  end
  return #lists.filter(opts.args, function(arg) return arg:find(PARAMETER) end) == #opts.args
end

--- Returns the arguments of `test` that repeat a run. They always include the seed.
---@param opts sim.Description
---@return string[]
function printer.words(opts)
  return long_form(opts, { seed = kinds.number_text(opts.seed) })
end

---@class sim.CommandForm
---@field command string? the command to print; by default "test"
---@field any_seed boolean? true to omit the seed unless it was set explicitly
---@field challenge string? the name of a challenge, to add as --challenge
---@field presets table<string, string|true>? the texts of the options that --challenge implies. An
---   option with the same text is omitted

--- Returns the words of the command that repeats a run, each quoted for a shell.
---@param opts sim.Description
---@param form sim.CommandForm?
---@return string[]
function printer.shell_words(opts, form)
  form = form or {}
  ---@type table<string, string|false|nil>
  local overrides = { seed = not form.any_seed and kinds.number_text(opts.seed) or nil }
  for name, text in pairs(form.presets or {}) do
    if opts.given[name] == text then
      overrides[name] = false
    end
  end
  local words = form.challenge and { "--challenge", form.challenge } or {}
  if has_short_form(opts) then
    overrides.bin = false
    words = lists.append({ opts.bin[1], table.unpack(opts.args) }, words)
    lists.append(words, option_words(opts, overrides))
  else
    lists.append(words, long_form(opts, overrides))
  end
  return lists.append({ program.sim, form.command or "test" },
    lists.map(words, function(word) return escape.command({ word }) end))
end

--- The command that repeats a run, for a shell.
---@param opts sim.Description
---@param form sim.CommandForm?
---@return string
function printer.command(opts, form)
  return table.concat(printer.shell_words(opts, form), " ")
end

return printer
