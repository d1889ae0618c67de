--- Describes how to find and start a program in Java. For the fields, see sim.program.languages.

local jars = require "sim.program.find.jars"
local system = require "sim.base.system"
local traces = require "sim.program.traces"
local tree = require "sim.program.tree"

local SOURCES = { "java", "kt", "scala" }

-- Returns a function that gives the command to run a build task in a folder. The command uses the
-- project's wrapper script, such as gradlew, if there is one.
---@param tool string
---@param wrapper string
---@param task string
---@return fun(folder: string): string
local function command(tool, wrapper, task)
  return function(folder)
    return (system.is_file(folder .. "/" .. wrapper) and "sh " .. wrapper or tool) .. " " .. task
  end
end

local gradle_jars = jars.finder({ "build/libs/*.jar", "*/build/libs/*.jar" })

-- Returns the jars that Gradle has built. Returns none if it has also made start scripts. We prefer
-- those scripts, because they set the class path and a plain jar does not.
---@param folder string
---@return string[]
local function gradle_built(folder)
  local scripts = tree.glob(folder, { "build/install/*/bin/*", "*/build/install/*/bin/*" })
  return scripts[1] and {} or gradle_jars(folder)
end

-- Returns the Gradle command for a project. It runs installDist if the project seems to use the
-- application plugin, which provides that task, and otherwise assemble.
---@param folder string
---@return string
local function gradle_command(folder)
  local applications = tree.split(tree.glob(folder, { "build.gradle*", "*/build.gradle*" }),
    "%f[%w]application%f[%W]")
  return command("gradle", "gradlew", applications[1] and "installDist" or "assemble")(folder)
end

---@type sim.Language
return {
  name = "Java",
  interpreters = { jar = { "java", "-jar" }, java = { "java" } },
  no_entries = { "java", "jar" },
  tools = {
    { file = "^pom%.xml$", command = command("mvn", "mvnw", "package"), sources = SOURCES,
      built = jars.finder({ "target/*.jar", "*/target/*.jar" }) },
    { file = "^[%a]+%.gradle%.?k?t?s?$", command = gradle_command, sources = SOURCES,
      built = gradle_built },
  },
  caches = { { pattern = "/hsperfdata_" } },
  lacks = { "NoClassDefFoundError", "ClassNotFoundException", "Could not find or load main class ",
    "Unable to initialize main class ", "Unable to access jarfile ", "LinkageError occurred " },
  uncaught = { "Exception in thread " },
  crashes = { { '^Exception in thread "', "here", traces.java } },
}
