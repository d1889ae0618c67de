--- Scala. sim.program.languages describes the fields.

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
