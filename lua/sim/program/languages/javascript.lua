--- JavaScript. sim.program.languages describes the fields.

local traces = require "sim.program.traces"

---@type sim.Language
return {
  name = "JavaScript",
  interpreters = { js = { "node" }, mjs = { "node" }, cjs = { "node" } },
  crashes = { { "^%s+at .*:%d+:%d+%)? ?{?$", "error", traces.javascript },
    { "^%s+at .*%(<anonymous>%)$", "error", traces.javascript } },
}
