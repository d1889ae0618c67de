-- Hashes values together with all of the script that they reach: the code of functions, their
-- upvalues and globals, and the contents of tables. Of a table whose fields a function only names,
-- just those fields count. The library counts by its names, and not by its code.
--
-- What cannot be hashed, such as a coroutine or an object of the library, raises a doubt.

local dict = require "hearsay.dict"
local digest = require "hearsay.digest"
local errors = require "hearsay.errors"
local hashes = require "hearsay.raft.machine.hashes"
local host = require "hearsay.host"
local node = require "hearsay"
local sorted = require "hearsay.sorted"

local DICT = getmetatable(dict.new())
local SCALARS = { ["nil"] = true, boolean = true, number = true, string = true }
local LUA = { _G = true, coroutine = true, debug = true, io = true, math = true, os = true,
  package = true, string = true, table = true, utf8 = true }
-- Through these globals, a function can reach what its code does not name.
local GATEWAYS = { _G = true, arg = true, debug = true, dofile = true, load = true,
  loadfile = true, package = true, require = true }
local FROM_INIT = { id = true, ids = true, peers = true } -- fields of `node`, and no settings
local OF_RAFT = { options = true, commit = true } -- the fields that raft.start gives its group

---@class raft.Reach
---@field hash integer
---@field is_in_doubt boolean The values may depend on more than the hash covers.
---@field used table<table|string, raft.Use> The tables that were reached, and the names of the
---  upvalues.
---@field unset table<string, true> The names of the upvalues that are nil.
---@field assigned table<string, true> The names that a reached function assigns to.
---@field words table<string, true> The strings in the reached code that could be a name.
---@field reads_environment boolean
---@field serials table<table|function, integer> The order in which values were first reached.
---@field count integer The number of `serials`.
---@field code raft.Code
---@field group raft.Server
---@field modules table<any, string> The name of each module of the library and of Lua.
local Reach = {}
Reach.__index = Reach

local reach = {}

--- Whether a module is part of Hearsay or of Lua.
---@param name string
---@return boolean
function reach.is_library_module(name)
  return LUA[name] or (name .. "."):find("^hearsay%.") ~= nil
    or reach.is_library_function(package.preload[name])
end

--- Whether a value is a function of Hearsay, or one in C.
---@param value any
---@return boolean
function reach.is_library_function(value)
  local info = type(value) == "function" and debug.getinfo(value, "S")
  return info and (info.what == "C" or info.source:find("lua/hearsay/", 1, true) ~= nil)
end

--- Adds the use of a table to a record of uses.
---@param uses table<table|string, raft.Use>
---@param t table
---@param use raft.Use
function reach.note_use(uses, t, use)
  if use == true then
    uses[t] = true
  elseif uses[t] ~= true then
    uses[t] = uses[t] or {}
    for field in pairs(use) do
      uses[t][field] = true
    end
  end
end

---@param code raft.Code
---@param group raft.Server the result of raft.start, before it has opened
---@return raft.Reach
function reach.new(code, group)
  local modules = {}
  for name, module in pairs(package.loaded) do
    if reach.is_library_module(name) and name < (modules[module] or "~") then
      modules[module] = name
    end
  end
  return setmetatable({ hash = 0, is_in_doubt = false, used = {}, unset = {}, assigned = {},
    words = {}, reads_environment = false, serials = {}, count = 0, code = code, group = group,
    modules = modules }, Reach)
end

---@param text string
function Reach:add_text(text)
  self.hash = hashes.pair(self.hash, digest.bytes(text))
end

-- Adds a function or a userdata of the library, by the first name that a module has for it.
---@param value any
function Reach:add_name(value)
  local names = {}
  for module, module_name in pairs(self.modules) do
    for field, other in next, type(module) == "table" and module or { [""] = module } do
      if rawequal(other, value) then
        table.insert(names, ("%s.%s"):format(module_name, field))
      end
    end
  end
  table.sort(names)
  self:add_text(names[1] or "unknown")
  self.is_in_doubt = self.is_in_doubt or not names[1]
end

-- Adds keys and their values. Only those that lead further need a fixed order.
---@param next_pair fun(state: any, key: any): any, any
---@param state any
---@param skipped? table<any, true> keys
function Reach:add_pairs(next_pair, state, skipped)
  local sum, nested = 0, {}
  for key, value in next_pair, state do
    host.next_slice()
    if not SCALARS[type(key)] then
      self.is_in_doubt = true
    elseif not (skipped and skipped[key]) then
      if SCALARS[type(value)] then
        sum = sum + digest.bytes(("%q=%q"):format(key, value))
      else
        nested[("%q"):format(key)] = value
      end
    end
  end
  self.hash = hashes.pair(self.hash, sum)
  for _, key in ipairs(sorted.keys(nested)) do
    self:add_text(key)
    self:add(nested[key])
  end
end

-- Whether a metatable is hidden, or may be the library's, whose objects have private fields.
---@param metatable any
---@return boolean
local function is_opaque(metatable)
  if type(metatable) ~= "table" then
    return metatable ~= nil
  end
  for _, value in next, metatable do
    if reach.is_library_function(value) then
      return true
    end
  end
  return false
end

---@param t table
function Reach:add_table(t)
  local metatable = getmetatable(t)
  if rawequal(t, self.group) then
    self:add_pairs(next, t, OF_RAFT)
  elseif errors.is(t) then
    self:add_pairs(next, t)
  elseif metatable == DICT and not require("hearsay.durable.registry").shelves[t] then
    self:add_pairs(t:scan())
    self:add_pairs(next, t, { ["hearsay.items"] = true })
  elseif is_opaque(metatable) then
    self.is_in_doubt = true
  else
    self:add_pairs(next, t)
    self:add(metatable)
  end
end

--- Whether a use may depend on more of a value than the fields that it names.
---@param value any
---@param use raft.Use
---@return boolean
function Reach:is_whole(value, use)
  return use == true or type(value) ~= "table"
    or getmetatable(value) ~= nil and not self.modules[value]
end

-- Adds a value, or only some of its fields.
---@param value any
---@param use raft.Use
function Reach:add_use(value, use)
  local module = self.modules[value]
  if self:is_whole(value, use) then
    self:add(value)
    return
  end
  self:add_text(module or "fields")
  for _, field in ipairs(sorted.keys(use --[[@as table]])) do
    local item = rawget(value, field)
    if not (module and reach.is_library_function(item) or value == node and FROM_INIT[field]) then
      self:add(item)
    end
    self.reads_environment = self.reads_environment or item == os.getenv
  end
  reach.note_use(self.used, value, use)
end

-- Adds the globals that a function names.
---@param uses table<string, raft.Use>
function Reach:add_globals(uses)
  local fallback = (getmetatable(_G) or {}).__index
  if fallback and not reach.is_library_function(fallback) then
    self:add(fallback)
  end
  self.used[_G] = true
  for _, name in ipairs(sorted.keys(uses)) do
    local value = rawget(_G, name)
    if GATEWAYS[name] or name == "_ENV" then
      self.is_in_doubt = true
    elseif value ~= nil and not reach.is_library_function(value) then
      self:add_use(value, uses[name])
    end
  end
end

---@param fn function
function Reach:add_function(fn)
  local code = self.code:of(fn)
  self:add_text(code and code.text or string.dump(fn, true))
  for index = 1, debug.getinfo(fn, "u").nups do
    local name, value = host.upvalue(fn, index)
    if value ~= _G then
      self:add_use(value, code and code.uses[name] or true)
    elseif code and name == "_ENV" then
      self:add_globals(code.uses)
    else
      self.is_in_doubt = true
    end
    self.used[name], self.unset[name] = true, self.unset[name] or value == nil or nil
  end
  if code then
    self:add_use(string, code.methods) -- a script may give strings further methods
    for name in pairs(code.assigned) do
      self.assigned[name] = true
    end
    for word in pairs(code.words) do
      self.words[word] = true
    end
  end
end

--- Adds a value, and all that it reaches.
---@param value any
function Reach:add(value)
  if type(value) == "table" then
    self.used[value] = true
  end
  self.reads_environment = self.reads_environment or value == os.getenv
  if SCALARS[type(value)] then
    self:add_text(("%q"):format(value))
  elseif self.modules[value] or self.serials[value] then
    self:add_text("@" .. (self.modules[value] or self.serials[value]))
  else
    self.count = self.count + 1
    self.serials[value] = self.count
    if type(value) == "table" then
      self:add_table(value)
    elseif type(value) == "function" and not reach.is_library_function(value) then
      self:add_function(value)
    else
      self:add_name(value)
    end
  end
end

--- Whether this reach covers one of some variables, tables or fields.
---@param places table<table|string, raft.Use> as `used`
---@return boolean
function Reach:overlaps(places)
  for place, ours in pairs(self.used) do
    local theirs = places[place]
    if theirs == true or theirs and ours == true then
      return true
    end
    for field in pairs(theirs or {}) do
      if ours[field] then
        return true
      end
    end
  end
  return false
end

return reach
