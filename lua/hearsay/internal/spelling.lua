--- Lets scripts write `neighbors` for the field `neighbours` of the library's objects. For a user's
--- own policy, see hearsay.compat.misspelt.

local dispatch = require "hearsay.dispatch"
local node = require "hearsay"

local spelling = {
  -- For each user-written policy, a function that copies between `neighbours` and `neighbors`.
  fills = {}, ---@type function[]
}

--- Makes the fields `neighbours` and `neighbors` equal again in each user-written gossip policy.
--- Call it whenever the neighbours of a policy may have changed.
function spelling.fill()
  for _, fill in ipairs(spelling.fills) do
    fill()
  end
end

--- Whether a value is a non-empty list of node ids. Before init, any string counts as an id.
---@param value any
---@return boolean
function spelling.is_list_of_nodes(value)
  if type(value) ~= "table" or rawget(value, 1) == nil then
    return false
  end
  for key, id in next, value do
    if math.type(key) ~= "integer" or type(id) ~= "string"
      or node.ids and not dispatch.place_of(id) then
      return false
    end
  end
  return true
end

--- Makes `object.neighbors` an alias of `object.neighbours`. If the script stores something else
--- under `neighbors`, the alias ends and the field belongs to the script.
---@param object table
---@param is_settable? boolean whether assigning a list of nodes to `neighbors` sets `neighbours`
---@param watcher? table a metatable from dispatch.watcher that handles reads of other missing
---   fields; by default, the object's own metatable handles them
---@return table object
function spelling.alias(object, is_settable, watcher)
  local index = (watcher or getmetatable(object) or {}).__index
  local is_own, is_function = false, type(index) == "function"
  local function find(methods, key)
    if key == "neighbors" and not is_own then
      return object.neighbours
    elseif is_function then
      return index(object, key)
    end
    local found = index and index[key]
    if found and type(found) == "function" then
      methods[key] = found -- cache the method, since the library never replaces one
    end
    return found
  end
  return setmetatable(object, {
    __hearsay_data = false,
    __hearsay_watch = watcher and true,
    __index = setmetatable({}, { __index = find }),
    __newindex = function(_, key, value)
      local is_alias = key == "neighbors" and not is_own and is_settable
      if is_alias and spelling.is_list_of_nodes(value) then
        object.neighbours = value
        return
      -- The script may store an empty table now and add nodes later, so check the field again soon.
      elseif is_alias then
        pcall(function() require("hearsay.compat.misspelt").check_soon(object) end)
      end
      is_own = is_own or key == "neighbors"
      rawset(object, key, value)
    end,
  })
end

return spelling
