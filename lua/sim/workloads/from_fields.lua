--- Builds a workload from the fields of its requests; see `workloads.from_fields`.
---
--- Many requests make sense only with values from an earlier reply, as an `ack` needs the id that
--- `take` has returned. So the generator remembers the objects in recent replies. A request takes
--- all the fields that it can from one such object, since values that came together usually belong
--- together. The fields of the request that got the reply count as part of each of its objects.
---
--- A reply may have a value under another name, as `id` for `order_id`. So fewer requests take a
--- value from a field with a related name, and a few take any string. A number needs a related
--- name, since a timestamp in place of a count could keep a correct handler busy for ever.
---
--- Races need requests that meet. So with --contention, most seeds give one field a single value.

local copy_of = require "sim.base.copy"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local reply_values = require "sim.workloads.reply_values"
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

--- How well a field of a reply suits a field of a request.
---@alias sim.FieldMatch "same name"|"related name"|"any name"

-- For each kind of match, the share of the remaining requests that take such values, if any fit.
---@type {match: sim.FieldMatch, share: number}[]
local REUSED = { { match = "same name", share = 0.75 }, { match = "related name", share = 0.5 },
  { match = "any name", share = 0.15 } }
local FRESH = 0.2 -- the share of new values, without which a service runs out of unused names
local REMEMBERED = 8 -- objects for each type of request and kind of match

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
---@param heard table<sim.FieldMatch, sim.HeardObject[]>
---@param random table
---@return table
local function draw_request(fields, heard, random)
  local request = {}
  for _, name in ipairs(sorted.keys(fields)) do
    request[name] = draw(fields[name], random)
  end
  local reused = lists.find(REUSED, function(one)
    return heard[one.match] and random:unit() < one.share
  end)
  if reused then
    local chosen = heard[reused.match][random:upto(#heard[reused.match])]
    for _, source in ipairs({ chosen.request, chosen.object }) do
      for _, name in ipairs(fitting(fields, source)) do
        request[name] = source[name]
      end
    end
  end
  return request
end

-- Calls `remember` for each way in which a request can take values from an object in a reply.
---@param fields table<string, sim.FieldValues>
---@param object table
---@param remember fun(match: sim.FieldMatch, object: table)
local function find_matches(fields, object, remember)
  if fitting(fields, object)[1] then
    remember("same name", object)
  end
  for _, name in ipairs(sorted.keys(fields)) do
    local field_type = type_of(fields[name])
    for _, other in ipairs(field_type and object[name] == nil and sorted.keys(object) or {}) do
      local value = object[other]
      local is_candidate = not (other == "type" or fields[other] or is_table(value))
      if is_candidate and assert(field_type).has(value) then
        if reply_values.are_related(name, other) then
          remember("related name", { [name] = value })
        elseif type(value) == "string" then
          remember("any name", { [name] = value })
        end
      end
    end
  end
end

-- Returns the fields of the requests, with a single value for one of them. Only a field that
-- several types of request share can be a key, unless there is no such field. Consecutive seeds
-- choose each in turn, and then none.
---@param requests table<string, table<string, sim.FieldValues>>
---@param seed integer
---@param random table
---@return table<string, table<string, sim.FieldValues>>
local function with_one_value(requests, seed, random)
  local users = {} ---@type table<string, string[]> the types of request that have each field
  for _, request in ipairs(sorted.keys(requests)) do
    for name in pairs(requests[request]) do
      lists.add(users, name, request)
    end
  end
  local names = lists.filter(sorted.keys(users), function(name) return users[name][2] end)
  names = names[1] and names or sorted.keys(users)
  local name, narrowed, values = names[(seed - 1) % (#names + 1) + 1], copy_of(requests), {}
  for _, request in ipairs(users[name] or {}) do
    local field = requests[request][name]
    local kind = type_of(field) or type(field) == "table" and json.encode(field, true) or field
    values[kind] = values[kind] or { draw(field, random) }
    if values[kind][1] ~= nil then
      narrowed[request] = copy_of(requests[request], { [name] = values[kind] })
    end
  end
  return narrowed
end

---@param requests table<string, table<string, sim.FieldValues>>
---@param random table
---@return fun(): string, table generate
---@return fun(op: sim.Operation) observe
local function new_generator(requests, random)
  local names, deck = sorted.keys(requests), {}
  local heard = {} ---@type table<string, table<sim.FieldMatch, sim.HeardObject[]>> by request
  for _, name in ipairs(names) do
    heard[name] = {}
  end
  local function generate()
    deck = deck[1] and deck or random:shuffle(lists.append(lists.append({}, names), names))
    local name = table.remove(deck)
    return name, draw_request(requests[name], heard[name], random)
  end
  local function observe(op)
    for _, found in ipairs(requests[op.f] and reply_values.objects(op.result) or {}) do
      for _, name in ipairs(names) do
        find_matches(requests[name], found, function(match, object)
          lists.add(heard[name], match, { object = object, request = op.value or {} })
          heard[name][match] = lists.last(heard[name][match], REMEMBERED)
        end)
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
  for name, fields in pairs(requests) do -- the fields do not tell whether a request may block
    operations[name] = { perform = perform, may_block = true, fields = fields }
  end
  local function generator(opts, random)
    return new_generator(opts and opts.contention and with_one_value(requests, opts.seed, random)
      or requests, random)
  end
  return { operations = operations, is_generated = true, generator = generator }
end
