--- Checks that no two ids are equal.
-- @module sim.checkers.unique_ids

local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"
local value = require "sim.base.value"

local unique_ids = {}

local LISTED = 48 -- the maximum number of duplicated ids in the results, as in Jepsen
local DETAILED = 8 -- the maximum number of ids that are described, and of operations for each id

---@param id any
---@return string
local function kind_of(id)
  if type(id) ~= "table" then
    return type(id)
  end
  return value.is_wide(id) and "number" or value.is_array(id) and "list" or "object"
end

---@param ops table the operations that returned the same id; the field `element` is that id
---@return table
local function describe(ops)
  local givers = lists.map(ops, function(op)
    return { process = op.process, node = op.node, time = op.complete_us * 1000 }
  end, DETAILED)
  return { element = ops.element, count = #ops, ["given-by"] = givers }
end

--- Judges a history. The verdict is "unknown" if the ids are objects or have different types,
--- because Jepsen's checker crashes when it tries to sort such ids.
---@param history table[] the operations. The `result` of a "generate" is the id; other operations
---   are ignored
---@return table # the results, with Jepsen's keys. `duplicated` maps the text of an id to how often
---   it was returned. `worst-duplicated` describes the eight most frequent duplicates, with the
---   nodes that returned them. `kinds` lists the types of the ids
function unique_ids.check(history)
  history = lists.filter(history, function(op) return op.f == "generate" end)
  local by_text, duplicates, all_kinds, acknowledged, range = {}, {}, {}, 0, nil
  for _, op in ipairs(history) do
    if op.outcome == "ok" then
      local id, text = op.result, value.text(op.result)
      local ops = by_text[text] or { element = id, text = text }
      by_text[text], acknowledged = ops, acknowledged + 1
      ops[#ops + 1] = op
      duplicates[#duplicates + 1] = #ops == 2 and ops or nil
      all_kinds[kind_of(id)] = not value.is_null(id) or nil
      range = range or value.array({ id, id })
      range[1] = value.before(id, range[1]) and id or range[1]
      range[2] = value.before(range[2], id) and id or range[2]
    end
  end
  table.sort(duplicates, function(a, b)
    if #a ~= #b then
      return #a > #b
    end
    return value.before(a.element, b.element)
  end)
  local duplicated = {}
  for i = 1, math.min(LISTED, #duplicates) do
    duplicated[duplicates[i].text] = #duplicates[i]
  end
  local kinds = value.array(sorted.keys(all_kinds))
  local is_unknown = kinds[2] or kinds[1] == "object"
  return {
    ["valid?"] = is_unknown and "unknown" or #duplicates == 0,
    kinds = kinds,
    ["attempted-count"] = #history,
    ["acknowledged-count"] = acknowledged,
    ["duplicated-count"] = #duplicates,
    duplicated = duplicated,
    ["worst-duplicated"] = lists.map(duplicates, describe, DETAILED),
    range = range,
  }
end

return unique_ids
