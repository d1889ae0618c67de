--- Warns where `neighbors` is meant as `neighbours`, but is another field: in a user's own policy,
--- or after a script has stored an empty table there. It only reads, and calls no metamethod.

local node = require "hearsay"
local spelling = require "hearsay.spelling"

local MAX_CLASSES = 5 -- that an object inherits from

local UNUSED = "hearsay: warning the script sets `neighbors` to a list of nodes, but Hearsay keeps "
  .. "the neighbours in another field; if you mean those, write `neighbours`"
local UNSET = "hearsay: warning the policy uses `neighbors`, which is not set; the topology is in "
  .. "`neighbours`"

local has_warned = false

-- Whether a function in the object, or in one of its classes, has a name in its code.
---@param object any
---@param name string
---@return boolean
local function mentions(object, name)
  for _ = 0, MAX_CLASSES do
    if type(object) ~= "table" then
      break
    end
    for key, value in next, object do
      local is_lua, code = pcall(string.dump, value, true)
      if is_lua and key ~= "take_topology" and code:find(name, 1, true) then -- that one is ours
        return true
      end
    end
    local class = getmetatable(object)
    object = type(class) == "table" and rawget(class, "__index")
  end
  return false
end

---@param list string[]
---@param other any
---@return boolean
local function is_same(list, other)
  if type(other) ~= "table" or rawlen(other) ~= rawlen(list) then
    return false
  end
  for i, id in next, list do
    if rawget(other, i) ~= id then
      return false
    end
  end
  return true
end

---@param spread table
---@param policy? table a user's own
return function(spread, policy)
  local function policy_uses(name)
    return policy ~= nil and (mentions(policy, name) or mentions(spread, name))
  end
  local own, used = rawget(spread, "neighbors"), rawget(spread, "neighbours")
  local warning
  if own == nil then
    warning = used and policy_uses("neighbors") and not policy_uses("neighbours") and UNSET
  elseif spelling.is_list_of_nodes(own) and not is_same(own, used) then
    warning = not policy_uses("neighbors") and UNUSED
  end
  if warning and not has_warned then
    has_warned = true
    node.log(warning)
  end
end
