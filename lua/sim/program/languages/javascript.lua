--- Describes how to find and start a program in JavaScript. For the fields, see
--- sim.program.languages.

local traces = require "sim.program.traces"

---@type sim.Language
return {
  name = "JavaScript",
  interpreters = { js = { "node" }, mjs = { "node" }, cjs = { "node" } },
  caches = { { pattern = "/node%-compile%-cache/" }, { variable = "NODE_COMPILE_CACHE" },
    { pattern = "/v8%-compile%-cache[^/]*/" }, { pattern = "/%.npm/_" },
    { variable = "npm_config_cache", pattern = "/_" } },
  lacks = { "Cannot find module '[^./]", "Cannot find module '/[^']*'$", "Cannot find package " },
  crashes = { { "^%s+at .*:%d+:%d+%)? ?{?$", "error", traces.javascript },
    { "^%s+at .*%(<anonymous>%)$", "error", traces.javascript } },
}
