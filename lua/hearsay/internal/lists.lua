--- Helpers for lists. New lists are marked as JSON arrays, so an empty one is written as `[]`.
-- @module hearsay.internal.lists

local json = require "hearsay.json"

local lists = {}

--- Returns fn(item) for each item, or for the first `most` items. Leaves out nil.
function lists.map(list, fn, most)
  local mapped = json.array()
  for i = 1, math.min(#list, most or #list) do
    mapped[#mapped + 1] = fn(list[i])
  end
  return mapped
end

--- Returns the items that pass a test.
function lists.filter(list, test)
  return lists.map(list, function(item) return test(item) and item or nil end)
end

--- Returns the first item that passes a test, or nil.
function lists.find(list, test)
  for _, item in ipairs(list) do
    if test(item) then
      return item
    end
  end
  return nil
end

--- Whether a list has an item.
function lists.contains(list, item)
  for _, other in ipairs(list) do
    if other == item then
      return true
    end
  end
  return false
end

--- Appends the items of `more` to a list, and returns the list.
function lists.append(list, more)
  return table.move(more, 1, #more, #list + 1, list)
end

--- Appends an item to the list `by_key[key]`, which it creates if needed.
function lists.add(by_key, key, item)
  by_key[key] = by_key[key] or json.array()
  table.insert(by_key[key], item)
end

--- Returns all matches of a pattern in a string.
function lists.matches(text, pattern)
  local found = json.array()
  for match in text:gmatch(pattern) do
    found[#found + 1] = match
  end
  return found
end

--- An order for table.sort in which "n9" comes before "n10".
function lists.by_number(a, b)
  return #a < #b or #a == #b and a < b
end

--- A new list of the last `count` items, or of all if there are fewer.
---@generic T
---@param list T[]
---@param count integer
---@return T[]
function lists.last(list, count)
  return table.move(list, math.max(1, #list - count + 1), #list, 1, {})
end

--- Returns the items of a list without duplicates, in the order of their first occurrence.
---@generic T
---@param list T[]
---@return T[]
function lists.distinct(list)
  local is_seen = {}
  return lists.filter(list, function(item)
    local is_new = not is_seen[item]
    is_seen[item] = true
    return is_new
  end)
end

return lists
