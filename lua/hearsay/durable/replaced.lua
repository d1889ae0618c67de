--- Warns in the simulator if a script lets go of a kept object, as in `visitors = seen.new()`. The
--- store still has the old object, so the new one is not stored, and a restart brings the old back.
---
--- At init this module finds the variables that hold kept objects: the globals, the locals that the
--- handlers use, and the fields of small tables in those. It looks at them before each message.

local dispatch = require "hearsay.dispatch"
local host = require "hearsay.host"
local misuse = require "hearsay.internal.misuse"
local node = require "hearsay"
local startup = require "hearsay.internal.startup"
local watch = require "hearsay.internal.watch"

local MAX_FIELDS = 100 -- a table with more holds data, and not the script's objects

---@class hearsay.durable.replaced.Variable
---@field name string
---@field read fun(): any

---@class hearsay.durable.replaced.Kept
---@field name string as given to durable.keep
---@field object any
---@field variables hearsay.durable.replaced.Variable[] those that held it at init

local all = {} ---@type hearsay.durable.replaced.Kept[]
local by_object = {} ---@type table<any, hearsay.durable.replaced.Kept?>

---@param fields table
---@param prefix string the name of the table and a dot, or "" for the globals
local function find_fields(fields, prefix)
  local count = 0
  for key, value in next, fields do
    if by_object[value] and (type(key) == "string" or type(key) == "number") then
      table.insert(by_object[value].variables,
        { name = prefix .. key, read = function() return rawget(fields, key) end })
    end
    count = count + 1
    if count == MAX_FIELDS then
      return
    end
  end
end

---@param fn function
---@param is_visited table<any, true?>
local function find_upvalues(fn, is_visited)
  for index = 1, math.huge do
    local name, value = host.upvalue(fn, index)
    if not name then
      return
    elseif by_object[value] then
      table.insert(by_object[value].variables,
        { name = name, read = function() return (select(2, host.upvalue(fn, index))) end })
    elseif type(value) == "table" and not is_visited[value] then
      is_visited[value] = true
      find_fields(value, name == "_ENV" and "" or name .. ".")
    elseif misuse.is_users_function(value) and not is_visited[value] then
      is_visited[value] = true
      find_upvalues(value, is_visited)
    end
  end
end

-- Returns the variable in which the script has replaced an object by a new one of its class, unless
-- another variable still has the object.
---@param kept hearsay.durable.replaced.Kept
---@return hearsay.durable.replaced.Variable?
local function replaced_variable(kept)
  local found
  for _, variable in ipairs(kept.variables) do
    local value = variable.read()
    if rawequal(value, kept.object) then
      return nil
    elseif value and not by_object[value] and getmetatable(value) == getmetatable(kept.object) then
      found = found or variable
    end
  end
  return found
end

local function check()
  for _, kept in ipairs(all) do
    local variable = replaced_variable(kept)
    if variable then
      kept.variables = {}
      node.log('hearsay: warning %s has a new object in place of the kept "%s", so it is not '
        .. "stored, and a restart brings the old data back. To start anew, keep a hearsay.dict, "
        .. "and call its clear", variable.name, kept.name)
    end
  end
end

local function find_variables()
  local is_visited = {}
  for _, name in ipairs(dispatch.types) do
    if misuse.is_users_function(dispatch.written[name]) then
      find_upvalues(dispatch.written[name], is_visited)
    end
  end
  watch.before_message = check
end

-- Like all hints, this must not fail a script that is short of memory.
table.insert(startup.at_init, function() pcall(find_variables) end)

--- Begins to watch the variables that hold a kept object.
---@param object any
---@param name string
return function(object, name)
  by_object[object] = { name = name, object = object, variables = {} }
  table.insert(all, by_object[object])
end
