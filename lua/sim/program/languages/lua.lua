--- Describes how to find and start a program in Lua. For the fields, see sim.program.languages.

local program = require "cli.program"
local traces = require "sim.program.traces"

---@type sim.Language
return {
  name = "Lua",
  interpreters = { lua = function() return assert(program.words("node")) end },
  uncaught = { "\n\t> ", "traceback:\n\tin the handler of " },
  crashes = { { "^stack traceback:$", "before", caller = traces.own_lua } },
}
