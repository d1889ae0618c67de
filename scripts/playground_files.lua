--- The files of the simulator that the playground needs, without their comments.

local lists = require "sim.base.lists"
local system = require "sim.base.system"

-- Modules below these paths are found by a name that is only known at run time.
local ROOTS = "lua/playground/init.lua lua/hearsay lua/sim/commands/test.lua "
  .. "lua/sim/nemesis/faults lua/sim/network lua/sim/program/languages "
  .. "lua/sim/report/page lua/sim/workloads lua/sim/graph/builder.lua"

-- The scripts of the pages that show many runs, and what only a spec uses.
local UNUSED = { "%.md$", "/curves%.js$", "/frontier%.js$", "/heading%.js$", "/runs%.js$",
  "^lua/hearsay/testing%.lua$" }

---@param name string of a module
---@return string?
local function path_of(name)
  local base = "lua/" .. name:gsub("%.", "/")
  return lists.filter({ base .. ".lua", base .. "/init.lua" }, system.is_file)[1]
end

-- Takes out comments and the indentation. Line numbers stay. The text stays as
-- it is if that would change the program, as within a long string.
---@param text string
---@return string
local function without_comments(text)
  local short = ("\n" .. text):gsub("\n *%-%-[^[\n][^\n]*", "\n"):gsub("\n +", "\n"):sub(2)
  short = short:gsub(" %-%- [^\n\"]*\n", "\n")
  local before, after = assert(load(text)), load(short)
  return after and string.dump(after, true) == string.dump(before, true) and short or text
end

--- Returns the texts by their paths.
---@return table<string, string>
return function()
  local files = {}
  local function add(path)
    if files[path] or lists.filter(UNUSED, function(unused) return path:find(unused) end)[1] then
      return
    end
    local text = assert(system.read(path))
    files[path] = path:find("%.lua$") and without_comments(text) or text
    for name in (path:find("%.lua$") and files[path] or ""):gmatch('require[ (]*"([%w_.]+)"') do
      local required = path_of(name)
      if required then
        add(required)
      end
    end
  end
  for path in assert(system.run("find " .. ROOTS .. " -type f")):gmatch("[^\n]+") do
    add(path)
  end
  return files
end
