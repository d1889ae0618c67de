--- Refuses the spelling `neighbors` on objects whose field is called `neighbours`. Lua would read
--- nil there, or set a field that nothing reads, and the node would silently use another graph.

local WRONG <const> = "neighbors"

local spelling = {}

local function refuse()
  require("hearsay.internal.misuse").raise("the field with a node's neighbours is spelt "
    .. "`neighbours`, not `neighbors`. Write that, or give a field of your own another name")
end

-- Looks up a field that an object lacks, as the metamethod `index` would.
---@param index any a table, a function or nil
---@param object table
---@param key any
---@return any
local function look_up(index, object, key)
  if type(index) == "function" then
    return index(object, key)
  end
  return index and index[key]
end

-- Sets a field that an object lacks, unless it has the wrong spelling.
---@param object table
---@param key any
---@param value any
local function store(object, key, value)
  if key == WRONG then
    refuse()
  end
  rawset(object, key, value)
end

--- Guards an object of the library.
---@param object table
---@param watcher? table a metatable from watch.metatable that handles reads of other missing
---   fields; by default, the object's own metatable handles them
---@return table object
function spelling.guard(object, watcher)
  local index = (watcher or getmetatable(object) or {}).__index
  local function find(methods, key)
    if key == WRONG then
      refuse()
    end
    local found = look_up(index, object, key)
    if type(found) == "function" then
      methods[key] = found -- cache the method, since the library never replaces one
    end
    return found
  end
  return setmetatable(object, {
    __hearsay_data = false,
    __hearsay_watch = watcher and true,
    __index = setmetatable({}, { __index = find }),
    __newindex = store,
  })
end

--- Guards the object of a policy that the user wrote. The guard goes into the object's own
--- metatable, so the object keeps its class, and other objects of that class are not affected. If
--- the policy's `start` has set `neighbors`, the field belongs to the policy. That is refused only
--- if the policy would then miss its graph.
---
--- We add no field to a user's class. So if the object has one, setting `neighbors` raises only at
--- the next call of a method.
---@param object table
---@param has_graph boolean whether the library will set `neighbours`
---@return table object
function spelling.guard_own(object, has_graph)
  local is_policys = rawget(object, WRONG) ~= nil
  if has_graph and is_policys then
    refuse()
  end
  local class = getmetatable(object) or getmetatable(setmetatable(object, { __newindex = store }))
  if type(class) ~= "table" then -- the policy hides its metatable
    return object
  end
  local index = rawget(class, "__index")
  rawset(class, "__index", function(self, key)
    local was_set = not is_policys and rawget(object, WRONG) ~= nil
    if rawequal(self, object) and (key == WRONG or was_set) then
      refuse()
    end
    return look_up(index, self, key)
  end)
  return object
end

return spelling
