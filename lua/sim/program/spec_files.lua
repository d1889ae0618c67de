--- Finds the files that may be specs, without running them.

local lists = require "sim.base.lists"
local system = require "sim.base.system"
local tree = require "sim.program.tree"

local spec_files = {}

local BLOCKS = { "describe", "context", "insulate", "expose", "it", "spec", "test" } -- busted's

-- Returns whether a line requires a module. Long strings do not count, since a spec may hold the
-- source of a node in them.
---@param source string with a newline at its start
---@param module string a pattern
---@return boolean
local function requires(source, module)
  local code = source:gsub("%[(=*)%[.-%]%1%]", "")
  return code:find("\n[%w_, =]*require[ (]*[\"']" .. module .. "[\"']") ~= nil
end

--- Returns whether a file looks like a spec: its name ends in _spec.lua, or it requires
--- hearsay.testing, or a line begins a block of busted, such as `it("works", function`.
---@param path string
---@return boolean
function spec_files.is_likely(path)
  if path:find("_spec%.lua$") then
    return true
  end
  local source = "\n" .. (path:find("%.lua$") and system.is_file(path) and system.read(path) or "")
  if requires(source, "hearsay") then -- only a node can load that module
    return false
  end
  for word in source:gmatch("\n[ \t]*(%l+) ?%([^\n]-,%s*function") do
    if lists.contains(BLOCKS, word) then
      return true
    end
  end
  return requires(source, "hearsay%.testing")
end

-- Returns the patterns of an option in the settings of busted, such as "pattern".
---@param settings table what a .busted file returns
---@param option string
---@return string[]
local function patterns_of(settings, option)
  local found = (settings.default or {})[option] or (settings._all or {})[option]
  return type(found) == "table" and found or { found }
end

-- Returns the settings in the .busted file of a folder, or else of the working folder. Busted
-- reports the mistakes in that file, so here a faulty file counts as empty.
---@param folder string
---@return table
local function settings_for(folder)
  local path = lists.find({ folder .. "/.busted", ".busted" }, system.is_file)
  if not path then
    return {}
  end
  local has_run, settings = pcall(dofile, path)
  return has_run and type(settings) == "table" and settings or {}
end

--- Lists the Lua files below a folder whose names end in _spec.lua, or match the `pattern` in
--- .busted.
---@param folder string
---@return string[] sorted
function spec_files.below(folder)
  local files = tree.files(folder .. "/", nil, "-name '*.lua'")
  local settings = files[1] and settings_for(folder) or {}
  local function matches(path, option)
    return lists.find(patterns_of(settings, option), function(pattern)
      return pattern ~= "" and tree.name(path):find(pattern) ~= nil
    end) ~= nil
  end
  return lists.filter(files, function(path)
    return path:find("_spec%.lua$") ~= nil
      or matches(path, "pattern") and not matches(path, "exclude-pattern")
  end)
end

return spec_files
