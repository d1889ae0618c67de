--- Builds a workload from the fields of its requests; see `workloads.from_fields`.
---
--- Many requests make sense only with values from an earlier reply, as an `ack` needs the id that
--- `take` has returned. So the generator remembers the objects in recent replies. A request takes
--- all the fields that it can from one such object, since values that came together usually belong
--- together. The fields of the request that got the reply count as part of each of its objects.

local json = require "hearsay.json"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"

--- A type as in node.on, a list of values, or a function that draws a value.
---@alias sim.FieldValues string|any[]|fun(random: table): any

---@class sim.FieldType
---@field has fun(value: any): boolean whether a value is of this type
---@field values any[] the values that a request gets unless a reply has a better one
---@field fresh? fun(number: integer): any a value that is probably new

--- An object in a reply.
---@class sim.HeardObject
---@field object table
---@field request table the fields of the request that got the reply

local REUSED = 0.75 -- the share of requests that take values from a reply, if any fits
local FRESH = 0.2 -- the share of new values, without which a service runs out of unused names
local REMEMBERED = 8 -- objects for each type of request

---@param name string
---@return fun(value: any): boolean
local function is_a(name)
  return function(value) return type(value) == name or math.type(value) == name end
end

---@param value any
---@return boolean
local function is_table(value)
  return type(value) == "table" and value ~= json.null
end

---@type table<string, sim.FieldType>
local TYPES = {
  any = { has = function(value) return value ~= json.null end, values = { 1, 2, 3, 4, 5 },
    fresh = math.tointeger },
  integer = { has = is_a("integer"), values = { -1, 0, 1, 2, 3, 5 } },
  natural = { has = function(value) return math.type(value) == "integer" and value >= 0 end,
    values = { 0, 1, 2, 3, 5 } },
  number = { has = is_a("number"), values = { -1, 0, 0.5, 1, 2, 3 } },
  seconds = { has = function(value) return type(value) == "number" and value >= 0 end,
    values = { 0.1, 0.5, 1, 2 } },
  string = { has = is_a("string"), values = { "a", "b", "c" },
    fresh = function(number) return "s" .. number end },
  boolean = { has = is_a("boolean"), values = { true, false } },
  array = { has = json.is_array, values = { json.array() } },
  object = { has = function(value) return is_table(value) and not json.is_array(value) end,
    values = { {} } },
}

---@param field sim.FieldValues
---@return sim.FieldType? # nil unless the field is given by its type
local function type_of(field)
  return type(field) == "string" and TYPES[field:match("^(.-)%??$")] or nil
end

-- Returns the names of the fields for which an object has a value.
---@param fields table<string, sim.FieldValues>
---@param object table
---@return string[]
local function fitting(fields, object)
  return lists.filter(sorted.keys(fields), function(name)
    local field_type = type_of(fields[name])
    return field_type and object[name] ~= nil and field_type.has(object[name])
  end)
end

---@param field sim.FieldValues
---@param random table
---@return any # nil to leave the field out
local function draw(field, random)
  if type(field) == "function" then
    return field(random)
  elseif type(field) == "string" and field:find("%?$") and random:upto(2) == 1 then
    return nil
  end
  local fresh = (type_of(field) or {}).fresh
  if fresh and random:unit() < FRESH then
    return fresh(random:upto(9999))
  end
  local values = type(field) == "table" and field or assert(type_of(field)).values
  return values[random:upto(#values)]
end

---@param fields table<string, sim.FieldValues>
---@param heard sim.HeardObject[]
---@param random table
---@return table
local function draw_request(fields, heard, random)
  local request = {}
  for _, name in ipairs(sorted.keys(fields)) do
    request[name] = draw(fields[name], random)
  end
  if heard[1] and random:unit() < REUSED then
    local chosen = heard[random:upto(#heard)]
    for _, source in ipairs({ chosen.request, chosen.object }) do
      for _, name in ipairs(fitting(fields, source)) do
        request[name] = source[name]
      end
    end
  end
  return request
end

-- Appends the objects in a value to a list. Of a long array, it takes only the end.
---@param objects table[]
---@param value any
---@return table[] objects
local function add_objects(objects, value)
  if json.is_array(value) then
    for at = math.max(1, #value - REMEMBERED + 1), #value do
      add_objects(objects, value[at])
    end
  elseif is_table(value) then
    table.insert(objects, value)
    for _, name in ipairs(sorted.keys(value)) do
      add_objects(objects, value[name])
    end
  end
  return objects
end

---@param requests table<string, table<string, sim.FieldValues>>
---@param random table
---@return fun(): string, table generate
---@return fun(op: sim.Operation) observe
local function new_generator(requests, random)
  local names, deck = sorted.keys(requests), {}
  local heard = {} ---@type table<string, sim.HeardObject[]> by the type of request that they fit
  local function generate()
    deck = deck[1] and deck or random:shuffle(lists.append(lists.append({}, names), names))
    local name = table.remove(deck)
    return name, draw_request(requests[name], heard[name] or {}, random)
  end
  local function observe(op)
    for _, object in ipairs(requests[op.f] and add_objects({}, op.result) or {}) do
      for _, name in ipairs(names) do
        if fitting(requests[name], object)[1] then
          lists.add(heard, name, { object = object, request = op.value or {} })
          heard[name] = lists.last(heard[name], REMEMBERED)
        end
      end
    end
  end
  return generate, observe
end

-- Sends an operation's request. The result is the reply without its message ids.
---@param op sim.Operation
---@param ask function
---@param done function
local function perform(op, ask, done)
  local body = {}
  for name, value in pairs(op.value or {}) do
    body[name] = value
  end
  body.type = op.f
  ask(body, function(reply, err)
    if reply then
      reply.msg_id, reply.in_reply_to = nil, nil
    end
    done(reply, err)
  end)
end

---@param requests any
---@return string? # what is wrong with the argument of `workloads.from_fields`
local function find_mistake(requests)
  if type(requests) ~= "table" or not next(requests) or requests[1] ~= nil then
    return 'expected the fields of each type of request, as in { get = { key = "string" } }'
  end
  for _, request in ipairs(sorted.keys(requests)) do
    local fields = requests[request]
    if type(fields) ~= "table" or fields[1] ~= nil then
      return request .. ': expected its fields, as in { key = "string" }'
    end
    for _, name in ipairs(sorted.keys(fields)) do
      local field = fields[name]
      local is_list = type(field) == "table" and field[1] ~= nil
      if not (type_of(field) or is_list or type(field) == "function") then
        return ("%s.%s: expected a list of values, a function, or one of the types %s")
          :format(request, name, table.concat(sorted.keys(TYPES), ", "))
      end
    end
  end
  return nil
end

---@param requests table<string, table<string, sim.FieldValues>>
---@return table workload
return function(requests)
  local mistake = find_mistake(requests)
  if mistake then
    error("workloads.from_fields: " .. mistake, 2)
  end
  local operations = {}
  for name in pairs(requests) do
    operations[name] = { perform = perform, may_block = true } -- its fields do not tell
  end
  return { operations = operations, is_generated = true,
    generator = function(_, random) return new_generator(requests, random) end }
end
