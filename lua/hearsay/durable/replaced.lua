--- Warns in the simulator if a script lets go of a kept object, as in `visitors = seen.new()`. The
--- store still has the old object, so the new one is not stored, and a restart brings the old back.
---
--- At init this module finds the variables that hold kept objects: the globals, the locals that the
--- handlers use, and the fields of small tables in those, also of nested ones. It looks at them
--- before each message.

local dispatch = require "hearsay.dispatch"
local host = require "hearsay.host"
local misuse = require "hearsay.internal.misuse"
local node = require "hearsay"
local startup = require "hearsay.internal.startup"
local watch = require "hearsay.internal.watch"

local MAX_FIELDS = 100 -- a table with more holds data, and not the script's objects
local MAX_TABLES = 200 -- that are searched below one variable

---@class hearsay.durable.replaced.Variable
---@field name string
---@field read fun(): any

---@class hearsay.durable.replaced.Kept
---@field name string as given to durable.keep
---@field object any
---@field variables hearsay.durable.replaced.Variable[] those that held it at init

local all = {} ---@type hearsay.durable.replaced.Kept[]
local by_object = {} ---@type table<any, hearsay.durable.replaced.Kept?>

-- Reads the field through the whole path, since a script may replace any table on it.
---@param parent hearsay.durable.replaced.Variable
---@param key string|number
---@return hearsay.durable.replaced.Variable
local function field_of(parent, key)
  local function read()
    local fields = parent.read()
    return type(fields) == "table" and rawget(fields, key) or nil
  end
  local prefix = parent.name == "_ENV" and "" or parent.name .. "."
  return { name = prefix .. key, read = read }
end

-- Searches a variable, and then the tables in it, the nearest first. It leaves out modules and
-- objects, which hold the library's data.
---@param root hearsay.durable.replaced.Variable
---@param is_visited table<any, true?>
local function search(root, is_visited)
  local queue = {}
  local function take(variable, value)
    if by_object[value] then
      table.insert(by_object[value].variables, variable)
    elseif not is_visited[value] and #queue < MAX_TABLES then
      is_visited[value] = true
      table.insert(queue, variable)
    end
  end
  take(root, root.read())
  for _, parent in ipairs(queue) do
    local count = 0
    for key, value in next, parent.read() do
      local is_named = type(key) == "string" or type(key) == "number"
      if is_named and (by_object[value] or type(value) == "table" and not getmetatable(value)) then
        take(field_of(parent, key), value)
      end
      count = count + 1
      if count == MAX_FIELDS then
        break
      end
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
    elseif by_object[value] or type(value) == "table" then
      search({ name = name, read = function() return (select(2, host.upvalue(fn, index))) end },
        is_visited)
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
  for name, module in pairs(package.loaded) do
    is_visited[module] = name:find("^hearsay") and true or name == "package" or nil
  end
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
