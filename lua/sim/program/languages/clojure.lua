--- Describes how to find and start a program in Clojure. For the fields, see sim.program.languages.

local jars = require "sim.program.find.jars"

---@type sim.Language
return {
  name = "Clojure",
  interpreters = { clj = { "bb" }, bb = { "bb" } },
  tools = {
    { file = "^project%.clj$", command = "lein uberjar", sources = { "clj" },
      built = jars.finder({ "target/*.jar", "target/uberjar/*.jar" }) },
  },
  caches = { { pattern = "/%.cpcache/" } },
  crashes = { { "^Execution error ", "here" }, { "^Syntax error ", "here" } },
}
