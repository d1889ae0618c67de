--- Describes how to find and start a program in Ruby. For the fields, see sim.program.languages.

local traces = require "sim.program.traces"

---@type sim.Language
return {
  name = "Ruby",
  interpreters = { rb = { "ruby" } },
  lacks = { "cannot load such file %-%- [^./]", "^ruby: No such file", "Bundler::GemNotFound" },
  uncaught = { "terminated with exception" },
  crashes = { { "^%S+:%d+:in .*: .* %(%u[%w:]*%)$", "here", traces.ruby },
    { "%.rb:%d+: syntax error", "here", traces.ruby } },
}
