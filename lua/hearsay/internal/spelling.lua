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
  if key == WRONG then
    refuse()
  elseif type(index) == "function" then
    return index(object, key)
  end
  return index and index[key]
end

-- Returns a metamethod `__newindex` that refuses the wrong spelling, and leaves all other fields to
-- the metamethod `newindex`.
---@param newindex any a table, a function or nil
---@return function
local function setter(newindex)
  return function(object, key, value)
    if key == WRONG then
      refuse()
    elseif type(newindex) == "function" then
      newindex(object, key, value)
    elseif newindex then
      newindex[key] = value
    else
      rawset(object, key, value)
    end
  end
end

--- Guards an object of the library.
---@param object table
---@param watcher? table a metatable from dispatch.watcher that handles reads of other missing
---   fields; by default, the object's own metatable handles them
---@return table object
function spelling.guard(object, watcher)
  local index = (watcher or getmetatable(object) or {}).__index
  local function find(methods, key)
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
    __newindex = setter(nil),
  })
end

--- Guards the object of a policy that the user wrote. The object keeps its metamethods, and
--- `getmetatable` still returns its class. If the policy's `start` has set `neighbors`, the field
--- belongs to the policy. That is refused only if the policy would then miss its graph.
---@param object table
---@param has_graph boolean whether the library will set `neighbours`
---@return table object
function spelling.guard_own(object, has_graph)
  if has_graph and rawget(object, WRONG) ~= nil then
    refuse()
  end
  local class, guarded = getmetatable(object), {}
  for name, value in next, type(class) == "table" and class or {} do
    guarded[name] = value
  end
  local index = guarded.__index
  function guarded.__index(self, key)
    return look_up(index, self, key)
  end
  guarded.__newindex, guarded.__metatable = setter(guarded.__newindex), class
  pcall(setmetatable, object, guarded) -- fails if the policy protects its metatable
  return object
end

return spelling
