--- Finds the files that may be specs.

local lists = require "sim.base.lists"
local system = require "sim.base.system"
local tree = require "sim.program.tree"

local spec_files = {}

local BLOCKS = { "describe", "context", "insulate", "expose", "it", "spec", "test" } -- busted's
local HARMLESS = { "ipairs", "next", "pairs", "select", "tonumber", "tostring", "type" }
local MAX_INSTRUCTIONS = 100000

-- Stands in for modules and for all other globals. Whatever is done with it returns it again.
local function inert()
  local object = {}
  local function itself() return object end
  return setmetatable(object, { __index = itself, __call = itself, __concat = itself })
end

-- Starts a file with no access to anything outside itself, and stops it at its first sign of being
-- a spec or a node. A spec calls a block of busted or requires hearsay.testing, and only a node can
-- require hearsay.
---@param path string
---@return boolean
local function begins_as_spec(path)
  local other = inert()
  local globals = setmetatable({}, { __index = function() return other end })
  for _, name in ipairs(HARMLESS) do
    globals[name] = _G[name]
  end
  for _, name in ipairs(BLOCKS) do
    globals[name] = function() coroutine.yield("spec") end
  end
  function globals.require(name)
    if name == "hearsay" or name == "hearsay.testing" then
      coroutine.yield(name == "hearsay" and "node" or "spec")
    end
    return other
  end
  local start = loadfile(path, "t", globals)
  if not start then
    return false
  end
  local thread = coroutine.create(start)
  debug.sethook(thread, function() error("no sign so far") end, "", MAX_INSTRUCTIONS)
  return select(2, coroutine.resume(thread)) == "spec"
end

--- Returns whether a file may be a spec: its name ends in _spec.lua, or it begins as a spec does.
---@param path string
---@return boolean
function spec_files.is_likely(path)
  return path:find("_spec%.lua$") ~= nil
    or path:find("%.lua$") ~= nil and system.is_file(path) and begins_as_spec(path)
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
