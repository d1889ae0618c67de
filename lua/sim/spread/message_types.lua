--- The messages between servers by type, and what each type brought. The core counts them while the
--- run goes on (core/sim/observers/message_types.h).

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

--- Returns `message-types` for results.json, with the most frequent type first.
---@param world hearsay.world.world
---@param mask integer? the fields that hold values; nil if the values were not traced
---@return table[]? # nil if the core ran out of memory
function message_types.count(world, mask)
  local counted = world:message_types(mask)
  if not counted then
    return nil
  end
  local rows = lists.map(counted, function(row)
    return {
      type = row.name, route = row.route, sent = row.sent, undelivered = row.sent - row.delivered,
      new = row.new, resent = row.resent, ["sent-back"] = row.sent_back, duplicate = row.duplicate,
      ["without-values"] = row.without_values, ["may-repeat-values"] = row.has_lookalikes or nil,
      ["is-reply"] = row.replies > 0 and row.replies == row.delivered or nil,
    }
  end)
  table.sort(rows, is_busier)
  return json.array(rows)
end

--- Whether the nodes talked to services, and never to each other.
---@param rows table[]? see message_types.count
---@return boolean
function message_types.only_with_services(rows)
  local function has_route(route)
    return lists.find(rows or {}, function(row) return row.route == route end) ~= nil
  end
  return has_route("service") and not has_route("nodes")
end

return message_types
