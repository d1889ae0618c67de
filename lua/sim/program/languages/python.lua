--- Describes how to find and start a program in Python. For the fields, see sim.program.languages.

local traces = require "sim.program.traces"

---@type sim.Language
return {
  name = "Python",
  interpreters = { py = { "python3" } },
  caches = { { pattern = "/__pycache__/" }, { variable = "PYTHONPYCACHEPREFIX" } },
  lacks = { "No module named ", "can't open file " },
  uncaught = { "Exception in thread", "Exception in callback", "exception was never retrieved" },
  crashes = { { "^Traceback %(most recent call last%):$", "after", traces.python },
    { '^  File ".*", line %d+$', "after", traces.python } },
}
