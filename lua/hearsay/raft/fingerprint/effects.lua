-- Finds the variables and tables that a call may change. It may find too many: a table counts as
-- changed as soon as a function does more with it than take its length or read its named fields.

local host = require "hearsay.host"
local reach = require "hearsay.raft.fingerprint.reach"

---@class raft.Effects
---@field reach raft.Reach
---@field seen table<table|function, true>
---@field changed table<table|string, raft.Use> As `used` of a raft.Reach.
local Effects = {}
Effects.__index = Effects

local effects = {}

-- Adds a value that the code may pass on, call or change.
---@param value any
function Effects:add(value)
  if type(value) ~= "table" and type(value) ~= "function" or self.seen[value] then
    return
  end
  self.seen[value] = true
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
    self.changed[t] = true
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
---@param is_target? boolean whether an assignment begins with its name
function Effects:add_variable(value, use, is_target)
  if not use then
    return
  elseif self.reach:is_whole(value, use) then
    self:add(value)
  else
    for field in pairs(use) do
      self:add(rawget(value, field))
    end
  end
  if is_target and type(value) == "table" then
    reach.note_use(self.changed, value, use)
  end
end

---@param code raft.FunctionCode
function Effects:add_globals(code)
  for name, use in pairs(code.active_uses) do
    local value = name == "_ENV" and _G or rawget(_G, name)
    if value ~= nil and not reach.is_library_function(value) then
      self:add_variable(value, use, code.targets[name])
      self.changed[_G] = self.changed[_G] or code.targets[name]
    end
  end
end

---@param fn function
function Effects:add_function(fn)
  local code = self.reach.code:of(fn)
  for index = 1, debug.getinfo(fn, "u").nups do
    local name, value = host.upvalue(fn, index)
    local is_target = not code or code.targets[name]
    if code and value == _G and name == "_ENV" then
      self:add_globals(code)
    else
      self:add_variable(value, not code or code.active_uses[name], is_target)
      self.changed[name] = self.changed[name] or is_target
    end
  end
end

--- Whether a call may change something that a reach covers.
---@param call any[] a function and its arguments
---@param found raft.Reach
---@return boolean
function effects.may_change(call, found)
  local self = setmetatable({ reach = found, seen = {}, changed = {} }, Effects)
  self:add(call)
  return found:overlaps(self.changed)
end

return effects
