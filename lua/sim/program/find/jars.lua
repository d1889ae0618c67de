--- Finds the jars that a build has made, and that may be programs.

local lists = require "sim.base.lists"
local tree = require "sim.program.tree"

-- Name patterns for jars that hold no program, and for jars that bundle their dependencies.
local USELESS = { "^original%-", "%-sources%.", "%-javadoc%.", "%-plain%.", "%-tests%.",
  "%-wrapper%.", "^maelstrom%.jar$" }
local COMPLETE = { "%-all%.", "with%-dependencies", "%-shaded", "assembly", "standalone", "uber",
  "%-fat" }

local jars = {}

---@param path string
---@param patterns string[]
---@return boolean
local function is_called(path, patterns)
  local name = tree.name(path)
  return lists.filter(patterns, function(pattern) return name:find(pattern) end)[1] ~= nil
end

--- Whether a file is a jar that may be a program, and not a library or a tool.
---@param path string
---@return boolean
function jars.may_run(path)
  return tree.extension(path) == "jar" and not is_called(path, USELESS)
    and not path:find("/lib/[^/]*$")
end

--- Returns a function that lists a project's runnable jars, for the field `built` of a sim.Tool.
---@param places string[] shell globs for the jars, relative to the project's folder
---@return fun(folder: string): string[]
function jars.finder(places)
  return function(folder)
    local found, has_complete = lists.filter(tree.glob(folder, places), jars.may_run), {}
    for _, jar in ipairs(found) do
      has_complete[tree.parent(jar)] = has_complete[tree.parent(jar)] or is_called(jar, COMPLETE)
    end
    return lists.filter(found, function(jar)
      return is_called(jar, COMPLETE) or not has_complete[tree.parent(jar)]
    end)
  end
end

return jars
