-- Finds the variables and tables that a call may change. It may find too many, since it does not
-- follow values through local variables. If the reached code changes any table at all, it may
-- change each table with which it does more than take its length or read its named fields.

local host = require "hearsay.host"
local lists = require "hearsay.internal.lists"
local reach = require "hearsay.raft.fingerprint.reach"

-- The functions and methods of Lua and of the library that change a table or a dict. The library's
-- other objects cannot be hashed, so the whole script counts if `apply` reaches one.
local WRITERS = { [rawset] = true, [setmetatable] = true, [table.insert] = true,
  [table.move] = true, [table.remove] = true, [table.sort] = true }
local WRITING_METHODS = { "add", "clear", "set", "shuffle" }

---@class raft.Effects
---@field reach raft.Reach
---@field seen table<table|function, true>
---@field variables table<table|string, true> The upvalues that the code assigns to, by name, and
---  the table of globals if it assigns to one of those.
---@field tables table<table, raft.Use> The tables that it may change, if `writes` is true.
---@field writes? boolean
local Effects = {}
Effects.__index = Effects

local effects = {}

-- Adds a value that the code may pass on, call or change.
---@param value any
function Effects:add(value)
  if type(value) ~= "table" and type(value) ~= "function" or self.seen[value] then
    return
  end
  self.seen[value], self.writes = true, self.writes or WRITERS[value]
  if type(value) == "table" then
    self:add_table(value)
  elseif not reach.is_library_function(value) then
    self:add_function(value)
  end
end

-- The group's methods leave the script's fields in it alone, and do not call `apply` themselves.
---@param t table
function Effects:add_table(t)
  local is_group = rawequal(t, self.reach.group)
  if not is_group then
    self.tables[t] = true
  end
  if self.reach.modules[t] then
    return
  end
  for key, value in next, t do
    host.next_slice()
    if not (is_group and key == "options") then
      self:add(key)
      self:add(value)
    end
  end
  self:add(getmetatable(t))
end

-- Adds the value of an upvalue or a global.
---@param value any
---@param use? raft.Use nil if the code only takes lengths
---@param is_root? boolean whether the code may assign to one of its fields
function Effects:add_variable(value, use, is_root)
  if not use then
    return
  elseif self.reach:is_whole(value, use) then
    self:add(value)
  else
    for field in pairs(use --[[@as table]]) do
      self:add(rawget(value, field))
    end
  end
  if is_root and type(value) == "table" then
    reach.note_use(self.tables, value, use)
  end
end

---@param code raft.FunctionCode
function Effects:add_globals(code)
  for name, use in pairs(code.active_uses) do
    local value = name == "_ENV" and _G or rawget(_G, name)
    self:add_variable(value, use, code.roots[name])
    if value ~= nil and not reach.is_library_function(value) then
      self.variables[_G] = self.variables[_G] or code.targets[name]
    end
  end
end

---@param fn function
function Effects:add_function(fn)
  local code = self.reach.code:of(fn)
  self.writes = self.writes or not code or code.sets_fields
    or lists.find(WRITING_METHODS, function(name) return code.methods[name] end) ~= nil
  for index = 1, debug.getinfo(fn, "u").nups do
    local name, value = host.upvalue(fn, index)
    if code and value == _G and name == "_ENV" then
      self:add_globals(code)
    elseif name == "_ENV" then -- we do not know which of its names are fields of this table
      self.writes = true
      self:add(value)
    else
      self:add_variable(value, not code or code.active_uses[name], not code or code.roots[name])
      self.variables[name] = self.variables[name] or not code or code.targets[name]
    end
  end
end

--- Whether a call may change something that a reach covers.
---@param call any[] a function and its arguments
---@param found raft.Reach
---@return boolean
function effects.may_change(call, found)
  local self = setmetatable({ reach = found, seen = {}, variables = {}, tables = {} }, Effects)
  self:add(call)
  return found:overlaps(self.variables) or self.writes == true and found:overlaps(self.tables)
end

return effects
