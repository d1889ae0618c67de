--- The one rule for a script that uses an object of the library as a table: each use is right, or
--- raises an error at the script's line that names the method to call.
---
--- An object looks like a table, but `stock[item]` would read nil for every key, `pairs` would
--- visit its private fields, and no disk or peer would get the data in a new field. So a missing
--- field can be neither read nor added, and `#` and `pairs` raise unless the class defines them.
---
--- A class in Lua calls `restrict`. A type in C calls bind_restrict_type of core/bind/bind.h.

local table_use = {}

local getinfo = package.loaded.debug.getinfo -- a script may have a global `debug` of its own

--- What a script should write in place of each use of a class.
---@class hearsay.internal.table_use.Advice
---@field noun string
---@field read string in place of `object[key]`
---@field write string in place of `object[key] = value`
---@field all string in place of `pairs`, `ipairs` and `#`, and of the object inside a value

---@param noun string
---@param read string
---@param write string
---@param all? string by default the same as `read`
---@return hearsay.internal.table_use.Advice
local function advice(noun, read, write, all)
  return { noun = noun, read = read, write = write, all = all or read }
end

local ADVICE = {
  ["hearsay.dict"] = advice("a dict", "dict:get(key)", "dict:set(key, value)", "dict:scan()"),
  ["hearsay.g_counter"] = advice("a counter", "counter:value()", "counter:add(delta)"),
  ["hearsay.g_set"] = advice("a g_set", "set:has(element)", "set:add(element)", "set:value()"),
  ["hearsay.log"] = advice("a log", "logs:entries(key)", "logs:append(key, value)", "logs:keys()"),
  ["hearsay.lww_register"] = advice("a register", "register:value()", "register:set(value)"),
  ["hearsay.map"] = advice("a crdt.map", "map:get(key)", "map:put(key, value)", "map:value()"),
  ["hearsay.or_set"] = advice("an or_set", "set:has(element)", "set:add(element)", "set:value()"),
  ["hearsay.pn_counter"] = advice("a counter", "counter:value()", "counter:add(delta)"),
  ["hearsay.registers"] = advice("a set of registers", "registers:get(key)",
    "registers:write(changes)", "registers:all()"),
  ["hearsay.seen"] = advice("a set", "set:has(value)", "set:add(value)", "set:values()"),
  ["hearsay.version_vector"] = advice("a version vector", "vector:get(id)", "vector:advance()",
    "vector:state()"),
}

---@param format string
---@param ... any
local function raise(format, ...)
  require("hearsay.internal.misuse").raise(format:format(...))
end

-- Whether the script has caused the running metamethod. The library itself looks for optional
-- methods and fields. A function in C, such as that of `ipairs`, acts for its caller. So does
-- another metamethod, with which a script's wrapper forwards to the object.
---@return boolean
local function is_scripts_use()
  local level = 4 -- above this function, its refusal, and the object's metamethod
  local at = getinfo(level, "Sn")
  while at and (at.what == "C" or at.namewhat == "metamethod") do
    level = level + 1
    at = getinfo(level, "Sn")
  end
  local is_users = require("hearsay.internal.misuse").is_users_call(level)
  return is_users -- a tail call would shift the levels
end

--- What each metamethod does for the class of a name. core/bind/bind.c calls these too.
---@type table<string, fun(name: string, key?: any)>
table_use.refusals = {
  __index = function(name, key)
    if is_scripts_use() then
      local words = ADVICE[name]
      raise("%s has no field or method %s. Read it with %s, and change it with %s", words.noun,
        require("hearsay.brief")(key),
        words.all == words.read and words.read or words.read .. " or " .. words.all, words.write)
    end
  end,
  __newindex = function(name)
    if is_scripts_use() then
      local words = ADVICE[name]
      raise("%s has no fields. Write %s, and read with %s", words.noun, words.write, words.read)
    end
  end,
  __len = function(name)
    raise("%s has no length. Read it with %s", ADVICE[name].noun, ADVICE[name].all)
  end,
  __pairs = function(name)
    raise("pairs cannot visit %s. Read it with %s", ADVICE[name].noun, ADVICE[name].all)
  end,
}

---@return boolean
local function has_had_init()
  local node = package.loaded.hearsay
  return node ~= nil and rawget(node, "id") ~= nil
end

--- Applies the rule to a class, which keeps the metamethods that it has. A script can still give
--- its objects methods. Before init it can also add data, since every start then adds it again.
---@param class table the objects' metatable, which is its own `__index`
---@param optional? string[] private fields that an object may lack. They then read as false, so
---   that the library's reads of them cost no call
function table_use.restrict(class, optional)
  local name, refusals = class.__name, table_use.refusals
  local own_fields = {} -- the keys that were added before init. They may be nil later
  for _, field in ipairs(optional or {}) do
    class[field] = false
  end
  class.__newindex = class.__newindex or function(object, key, value)
    if not has_had_init() then
      own_fields[key] = true
    elseif rawget(class, key) ~= false and type(value) ~= "function" and not own_fields[key] then
      refusals.__newindex(name)
    end
    rawset(object, key, value)
  end
  class.__len = class.__len or function() refusals.__len(name) end
  class.__pairs = class.__pairs or function() refusals.__pairs(name) end
  -- These two are for core/script/value_encode.c, which refuses the object.
  class.__hearsay_contents = ADVICE[name].all
  if class.__hearsay_data == nil then
    class.__hearsay_data = true
  end
  local watch = package.loaded["hearsay.internal.watch"] -- only a node has loaded it
  if watch and watch.is_possible then
    require("hearsay.internal.lost_changes")(class, ADVICE[name].write)
  end
  setmetatable(class, { __index = function(_, key)
    local is_metamethod = type(key) == "string" and key:find("^__") -- busted looks for `__eq`
    if not is_metamethod and not own_fields[key] then
      refusals.__index(name, key)
    end
  end })
end

return table_use
