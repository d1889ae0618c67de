--- Describes how to find and start a program in Scala. For the fields, see sim.program.languages.

local jars = require "sim.program.find.jars"

---@type sim.Language
return {
  name = "Scala",
  by_hand = { extensions = { "scala" }, command = "sbt assembly" },
  tools = {
    { file = "^build%.sbt$", command = "sbt assembly", sources = { "scala" },
      places = { "target/universal/stage/bin/*", "*/target/universal/stage/bin/*" },
      built = jars.finder({ "target/scala-*/*.jar", "*/target/scala-*/*.jar" }) },
  },
}
