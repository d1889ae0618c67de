--- Reports the messages between servers by type, and how many of each type brought new values or
--- duplicates. The core counts them during the run (core/sim/observers/message_types.h).
---
--- An entry of `message-types` in results.json has these keys:
---
---   type               the type of the body. Types after the first hundred share one entry without
---                      this key
---   route              "nodes" between two nodes, "service" to or from a service, or "self"
---   sent               the messages of the whole run, even if messages.jsonl is cut short
---   undelivered        those that were dropped, or were still on their way at the end
---   new                those that brought a value that their receiver lacked
---   resent             those with only values that the sender had already delivered to this
---                      receiver. A retry whose first attempt was dropped does not count
---   sent-back          those that returned values to the node that they came from
---   duplicate          those with no new value, and some that came from another node
---   without-values     those with no values
---   resent-after-ms    the shortest time between sending a value and sending it again, on the link
---                      that first brought it to a node
---   is-reply           true if all delivered messages had an `in_reply_to`
---   may-repeat-values  true if a message without values had a number that may be a value, as an
---                      acknowledgement that names its value does
---
--- The counts from `undelivered` to `without-values` add up to `sent`. Those from `new` on exist
--- only for the route "nodes", and only if the values were traced.

local json = require "hearsay.json"
local lists = require "sim.base.lists"

local message_types = {}

---@param a table
---@param b table
---@return boolean
local function is_busier(a, b)
  if a.sent ~= b.sent then
    return a.sent > b.sent
  elseif a.type ~= b.type then
    return b.type == nil or a.type ~= nil and a.type < b.type
  end
  return a.route < b.route
end

-- Counts the messages by type. An acknowledgement may list the values that it confirms, but does
-- not deliver them. So a field that never brought a node a new value is ignored in replies. Such a
-- field also does not cause messages of other types to be counted as resent.
---@param world hearsay.world.world
---@param paths sim.spread.Path[]?
---@return table[]? # a row of counts for each type; nil if the core ran out of memory
local function classify(world, paths)
  local rows = world:message_types(paths and paths[1].mask)
  if not (rows and paths) then
    return rows
  end
  local teachers = 0
  for _, path in ipairs(paths) do
    teachers = teachers | path.teachers
  end
  for at, row in ipairs(world:message_types(teachers) or {}) do
    local is_acknowledgement = row.new == 0 and row.replies == row.delivered
    if is_acknowledgement or row.without_values == rows[at].without_values then
      rows[at] = row
    end
  end
  return rows
end

--- Returns `message-types` for results.json, with the most frequent type first.
---@param world hearsay.world.world
---@param paths sim.spread.Path[]? nil if the values were not traced
---@return table[]? # nil if the core ran out of memory
function message_types.count(world, paths)
  local counted = classify(world, paths)
  if not counted then
    return nil
  end
  local rows = lists.map(counted, function(row)
    return {
      type = row.name, route = row.route, sent = row.sent, undelivered = row.sent - row.delivered,
      new = row.new, resent = row.resent, ["sent-back"] = row.sent_back, duplicate = row.duplicate,
      ["without-values"] = row.without_values, ["may-repeat-values"] = row.has_lookalikes or nil,
      ["is-reply"] = row.replies > 0 and row.replies == row.delivered or nil,
      ["resent-after-ms"] = row.resent_after_us and row.resent_after_us / 1000,
    }
  end)
  table.sort(rows, is_busier)
  return json.array(rows)
end

--- Whether the nodes talked to services, and never to each other.
---@param rows table[]? the result of message_types.count
---@return boolean
function message_types.only_with_services(rows)
  local function has_route(route)
    return lists.find(rows or {}, function(row) return row.route == route end) ~= nil
  end
  return has_route("service") and not has_route("nodes")
end

return message_types
