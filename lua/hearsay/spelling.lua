--- Lets scripts write `neighbors` for an object's field `neighbours`.

local spelling = {}

---@param fields table
---@return table
local function copy(fields)
  local result = {}
  for key, value in next, fields do
    result[key] = value
  end
  return result
end

--- Makes `object.neighbors` read and write `object.neighbours`. It leaves an object alone that has
--- its own `neighbors`, or a protected metatable.
---@generic T: table
---@param object T
---@param class? table a metatable in place of the object's own
---@return T object
function spelling.alias(object, class)
  class = class or getmetatable(object) or {}
  if type(class) ~= "table" or class.__metatable or rawget(object, "neighbors") ~= nil then
    return object
  end
  local own, index, new_index = copy(class), class.__index, class.__newindex
  local methods = type(index) == "table" and copy(index) or {} -- so that a call finds them at once
  own.__index = setmetatable(methods, { __index = function(_, key)
    if key == "neighbors" then
      return object.neighbours
    elseif type(index) == "function" then
      return index(object, key)
    end
    return index and index[key]
  end })
  function own.__newindex(_, key, value)
    if key == "neighbors" then
      object.neighbours = value
    elseif type(new_index) == "function" then
      new_index(object, key, value)
    elseif new_index then
      new_index[key] = value
    else
      rawset(object, key, value)
    end
  end
  return setmetatable(object, own)
end

return spelling
