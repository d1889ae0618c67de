--- Python. sim.program.languages describes the fields.

local traces = require "sim.program.traces"

---@type sim.Language
return {
  name = "Python",
  interpreters = { py = { "python3" } },
  crashes = { { "^Traceback %(most recent call last%):$", "after", traces.python },
    { '^  File ".*", line %d+$', "after", traces.python } },
}
