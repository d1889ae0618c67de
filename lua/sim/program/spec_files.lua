--- Finds the files that may be specs.

local kinds = require "sim.base.kinds"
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

-- Returns the settings in the .busted file of a folder. Busted reports the mistakes in that file,
-- so here a faulty file counts as empty.
---@param folder string
---@return table? # nil if there is no such file
local function settings_in(folder)
  if not system.is_file(folder .. "/.busted") then
    return nil
  end
  local has_run, settings = pcall(dofile, folder .. "/.busted")
  return has_run and type(settings) == "table" and settings or {}
end

-- Returns the patterns of an option in the settings of busted, such as "pattern".
---@param settings table what a .busted file returns
---@param option string
---@return string[]
local function patterns_of(settings, option)
  local found = (settings.default or {})[option] or (settings._all or {})[option]
  return type(found) == "table" and found or { found }
end

--- Lists the Lua files that busted would run in a folder: those whose names match the `pattern` in
--- .busted, or else contain "_spec". Like busted, it skips only hidden files and folders.
---@param folder string
---@return string[]
function spec_files.below(folder)
  local text = system.run(("cd -- %s && find -L . -name '.?*' -prune -o -type f -name '*.lua' "
    .. "-print0 2>/dev/null; true"):format(kinds.quote(folder)))
  local files = lists.matches(text or "", "%.(/[^\0]+)\0")
  local settings = files[1] and (settings_in(folder) or settings_in(".")) or {}
  local wanted = patterns_of(settings, "pattern")
  local function matches(path, patterns)
    return lists.find(patterns, function(pattern)
      return pattern ~= "" and tree.name(path):find(pattern) ~= nil
    end) ~= nil
  end
  return lists.map(files, function(path)
    local is_spec = matches(path, wanted[1] and wanted or { "_spec" })
      and not matches(path, patterns_of(settings, "exclude-pattern"))
    return is_spec and folder .. path or nil
  end)
end

return spec_files
