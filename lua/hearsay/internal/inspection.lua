--- Answers the simulator's questions about a script (`world:ask_library`). It runs outside any
--- task, and must leave the node as it is. So it reads a map's store, since the map's own methods
--- would delete expired entries.

local cluster = require "hearsay.internal.cluster"
local json = require "hearsay.json"
local lists = require "hearsay.internal.lists"
local replicas = require "hearsay.internal.replicas"
local sorted = require "hearsay.sorted"

--- How to read one kind of object.
---@class hearsay.internal.inspection.Reader
---@field summary fun(object: any): any a value that is equal on nodes that have the same data
---@field items fun(object: any): any[][] the data as {name, value} pairs. A pair without a value
---   stands for an item in which nodes may differ
---@field noun string what an item is called

---@param value any
---@return string
local function text_of(value)
  return json.encode(value, true)
end

-- Returns a copy of a JSON value with its arrays sorted. A user's class may list its elements in
-- the order of their arrival.
---@param value any
---@return any
local function unordered(value)
  if type(value) ~= "table" or value == json.null then
    return value
  end
  local copy = {}
  for key, inner in pairs(value) do
    copy[key] = unordered(inner)
  end
  if json.is_array(value) then
    table.sort(copy, function(a, b) return text_of(a) < text_of(b) end)
    return json.array(copy)
  end
  return copy
end

---@param elements any[]
---@return any[][]
local function as_items(elements)
  return lists.map(elements, function(element) return { element, element } end)
end

---@param map hearsay.crdt.map.Map
---@return any[][]
local function map_items(map)
  local store, items = map.store, {}
  for kind, entries in ipairs(store.kinds) do
    for _, key in ipairs(sorted.keys(entries)) do
      local expires = lists.find(store:collect({}, key, kind), function(cell)
        return cell.expires_at
      end)
      local text = not expires and store:text_of(key)
      table.insert(items, text and { key, (json.decode(text)) } or { key })
    end
  end
  return items
end

---@param object table
---@return any
local function own_state(object)
  return unordered(json.decode(text_of(object:state())))
end

---@param object table
---@return any
local function own_value(object)
  local has_value = type(object.value) == "function"
  return has_value and unordered(json.decode(text_of(object:value()))) or own_state(object)
end

---@param object table
---@return any[][]
local function own_items(object)
  local value = own_value(object)
  if type(value) ~= "table" or value == json.null or json.is_array(value) then
    return { { "value", value } }
  end
  return lists.map(sorted.keys(value), function(key)
    local names_sender = value[key] == cluster.id
    return names_sender and { key } or { key, value[key] }
  end)
end

---@type table<string, hearsay.internal.inspection.Reader>
local READERS = {
  seen = { noun = "value", summary = function(set) return set:digest(1) end,
    items = function(set) return as_items(set:values()) end },
  ["hearsay.g_set"] = { noun = "element", summary = function(set) return set.elements:digest(1) end,
    items = function(set) return as_items(set.elements:values()) end },
  ["hearsay.map"] = { noun = "key", summary = function(map) return map.store.checksum end,
    items = map_items },
  ["hearsay.registers"] = { noun = "write", summary = function(all) return unordered(all:all()) end,
    items = function(all) return as_items(all:all()) end },
  other = { noun = "field", summary = own_value, items = own_items },
}

---@param object any
---@return hearsay.internal.inspection.Reader? # nil for a dict or a log, which no node can merge
local function reader_of(object)
  if type(object) == "userdata" then
    return getmetatable(object) == "hearsay.seen" and READERS.seen or nil
  end
  local class = getmetatable(object)
  return READERS[type(class) == "table" and rawget(class, "__name")]
    or object.state and READERS.other or nil
end

---@param describe fun(entry: hearsay.internal.replicas.Entry, reader: table): table
---@return table[]
local function each_replica(describe)
  return json.array(lists.map(replicas.all, function(entry)
    local reader = reader_of(entry.object)
    return reader and describe(entry, reader)
  end))
end

---@type table<string, fun(fields: table): table>
local answers = {}

-- Returns the declared fields of each type of message that clients may send.
---@param fields table
---@return table
function answers.fields(fields)
  return fields
end

-- Returns a sim.ReplicaSummary for each replica. Its `version` also shows the writes that leave a
-- value as it was.
function answers.summaries()
  return each_replica(function(entry, reader)
    local summary = text_of(reader.summary(entry.object))
    return { name = entry.name, window = entry.window, summary = summary,
      version = reader == READERS.other and text_of(own_state(entry.object)) or summary }
  end)
end

-- Returns a sim.ReplicaItems for each replica, in the same order.
function answers.items()
  return each_replica(function(entry, reader)
    local spread = entry.spread
    return { noun = reader.noun, items = json.array(reader.items(entry.object)),
      is_own = reader == READERS.other or nil,
      neighbours = spread and not spread.sends_to_all and rawget(spread, "neighbours") or nil }
  end)
end

---@param question string
---@param fields table the declared fields of each handler, from hearsay.dispatch
---@return string # JSON
return function(question, fields)
  return json.encode(answers[question](fields))
end
