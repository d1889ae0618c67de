--- Workload unique-ids: nodes generate ids, and no two may be equal.
-- @module sim.workloads.unique_ids

local examples = require "sim.show.examples"
local format = require "sim.show.format"
local lists = require "sim.lists"
local schema = require "sim.schema"
local sorted = require "hearsay.sorted"
local value = require "sim.checkers.value"

local unique_ids = {
  operations = { generate = { reply = { id = schema.any } } },
  is_patient = true,
}

local LISTED = 48 -- duplicated ids in the results, as in Jepsen
local DETAILED = 8 -- duplicated ids that are listed with their nodes

function unique_ids.generator()
  return function()
    return "generate"
  end
end

local function kind_of(id)
  if type(id) ~= "table" then
    return type(id)
  end
  return value.is_wide(id) and "number" or value.is_array(id) and "list" or "object"
end

local function describe(ops)
  local givers = lists.map(ops, function(op)
    return { process = op.process, node = op.node, time = op.complete_us * 1000 }
  end, DETAILED)
  return { element = ops.element, count = #ops, ["given-by"] = givers }
end

--- Judges a history.
-- @tparam {operation,...} history
-- @treturn table the result, with Jepsen's keys: `duplicated` maps the text of an id to how often
--   nodes returned it; worst-duplicated has up to eight with these nodes; `kinds` are the types of
--   the ids. Unknown when Jepsen's checker crashes: it sorts the ids, and cannot compare
--   objects or ids of several kinds
function unique_ids.check(history)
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

unique_ids.words = {
  good = function(result)
    return format.count(result["acknowledged-count"], "id") .. ", all different"
  end,
  unknown = "Maelstrom's checker cannot compare these ids",
  bad = function(result, wrong)
    wrong[#wrong + 1] = format.count(result["duplicated-count"], "id")
      .. " handed out more than once"
  end,
  explain = function(result, page)
    examples(page, "Twice", result["worst-duplicated"], function(twice)
      local givers = {}
      for i, giver in ipairs(twice["given-by"]) do
        givers[i] = giver.node .. " at " .. format.seconds(giver.time)
      end
      return ("%s: %d times, by %s%s."):format(format.short(twice.element), twice.count,
        table.concat(givers, ", "), twice.count > #givers and ", .." or "")
    end)
  end,
  note = function(result, page)
    if result.kinds[2] or result.kinds[1] == "object" then
      page:row("Note", ("the ids are of these kinds: %s. Maelstrom's checker fails on objects, and "
        .. "on ids of several kinds."):format(table.concat(result.kinds, ", ")), "yellow")
    end
  end,
}

return unique_ids
