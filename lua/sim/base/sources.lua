--- Reads a user's files, such as a workload or a topology, and remembers their text, so that a
--- stored run includes copies of them.
---
--- That includes what a Lua file loads with `dofile` or `loadfile`, and the user's modules that it
--- requires. When a stored run is judged again, its copies are read in place of the files.
-- @module sim.base.sources

local assets = require "sim.base.assets"
local inputs = require "hearsay.inputs"
local system = require "sim.base.system"
local user_code = require "sim.base.user_code"
local user_text = require "hearsay.internal.user_text"

local OURS = { hearsay = true, sim = true, cli = true } -- the first part of a module's name

local sources = {}

---@type table<string, string> the text of each file read, by its path, or by "require NAME" for a
---   module
local texts = {}
---@type table<string, string> the copies from a stored run, with the same keys
local copies = {}
---@type table<string, any>
local modules = {}
local has_rejected = false
local is_repeating = false -- whether files are running again, from their remembered texts

--- Reads a file, or its copy from a stored run, and remembers the text.
---@param path string
---@param name? string the key under which the text is remembered; default: `path`
---@return string? text
---@return string? why
function sources.read(path, name)
  ---@type string?, string?
  local text, why = copies[name or path] or is_repeating and texts[name or path] or nil, nil
  if not text then
    inputs.note(path)
    text, why = system.read(path)
  end
  -- the bundled challenge solutions can be read from any working folder
  if not text and path:find("^challenges/") then
    text = assets.read(path)
  end
  texts[name or path] = text
  return text, why
end

---@param name string
---@param path string
---@param env table
---@return function? chunk
---@return string? why
local function compile(name, path, env)
  local text, why = sources.read(path, name)
  if not text then
    return nil, "cannot open " .. why
  end
  user_code.add(path)
  return load(user_text.lua_code(text), "@" .. path, "bt", env)
end

-- Like package.searchpath, but records each path that it tries, so that `watch` notices a new file.
---@param module string
---@return string? path
local function find_module(module)
  for template in package.path:gmatch("[^;]+") do
    local path = template:gsub("%?", function() return (module:gsub("%.", "/")) end)
    inputs.note(path)
    if system.is_file(path) then
      return path
    end
  end
  return nil
end

-- A version of Lua's `io` that records the files it reads, for `watch`.
local noting_io = setmetatable({}, { __index = io, __newindex = io })

rawset(noting_io, "open", function(path, mode)
  local note = (mode or "r"):find("^rb?$") and inputs.note or inputs.ignore
  note(path)
  return io.open(path, mode)
end)

rawset(noting_io, "lines", function(path, ...)
  if path then
    inputs.note(path)
  end
  return io.lines(path, ...)
end)

-- Returns an environment whose `dofile` and `loadfile` read with sources.read, so that the files
-- are remembered. Its `require` does the same for the user's modules, but not for ours.
---@param globals table? the table in which new globals are stored; default: the environment itself
---@param required table<string, any> caches the user's modules that have been loaded
---@return table
local function new_environment(globals, required)
  local environment = { io = noting_io }

  function environment.dofile(path)
    local chunk, why = compile(path, path, environment)
    return (chunk or error(why, 0))()
  end

  function environment.loadfile(path, _, env)
    return compile(path, path, env or environment)
  end

  function environment.require(module)
    local name = "require " .. module
    local path = not OURS[module:match("^[^.]*")]
      and (find_module(module) or copies[name] and module)
    if not path then
      return require(module)
    elseif required[module] == nil then
      local chunk, why = compile(name, path, environment)
      required[module] = (chunk or error(why, 0))(module, path) or true
    end
    return required[module]
  end

  return setmetatable(environment, { __index = _G, __newindex = globals })
end

local shared = new_environment(_G, modules)

--- Runs a file, as `dofile` does.
---@param path string
---@return any ...
function sources.run(path)
  return shared.dofile(path)
end

--- Returns a function that runs files with new globals and new instances of the user's modules, so
--- that they do not disturb the state of earlier calls. With `is_repeat`, it runs the texts that
--- were read before, since the user may be editing the files during a search.
---@return fun(path: string, is_repeat: boolean?): any
function sources.new_scope()
  local environment = new_environment(nil, {})
  return function(path, is_repeat)
    local _ <close> = setmetatable({}, { __close = function() is_repeating = false end })
    is_repeating = is_repeat == true
    return (environment.dofile(path))
  end
end

--- Whether there is such a file, or a copy of it.
---@param path string
---@return boolean
function sources.exists(path)
  return copies[path] ~= nil or system.exists(path)
end

--- Returns the text of each file read so far, by its path, or by "require NAME" for a module.
---@return table<string, string>
function sources.all()
  return texts
end

--- Records that a file has a mistake, unless the file could not be read at all.
---@param path string
function sources.reject(path)
  has_rejected = has_rejected or texts[path] ~= nil
end

--- Whether a file that was read has a mistake, which the user can repair by saving it.
---@return boolean
function sources.has_rejected()
  return has_rejected
end

--- Forgets all files read so far. Later reads use the `stored` copies in place of the files.
---@param stored? table<string, string> the copies, in the form that sources.all returns
function sources.reset(stored)
  texts, copies, has_rejected = {}, stored or {}, false
  for module in pairs(modules) do
    modules[module] = nil
  end
end

return sources
