--- Schemas: what the fields of replies and the values of operations must look like.
--
--     local reply = { messages = schema.list(schema.any) }
--
-- A schema is a function `check(value, path)`. It returns nil, or a sentence that names the fault
-- and its place. Where null stands for an empty list it also returns that list, which then takes
-- the place of null. `any`, `boolean`, `integer`, `number` and `text` are schemas; the others build
-- one.
-- @module sim.base.schema

local failure = require "sim.base.failure"
local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"
local user_code = require "sim.base.user_code"
local value = require "sim.base.value"

local schema = {}

local SHOWN = 60 -- bytes of a value that a sentence quotes

-- What each schema was made from: {words, fields}, where `words` may be a function.
local makes = setmetatable({}, { __mode = "k" })

local function made(words, check, fields)
  makes[check] = { words = words, fields = fields }
  return check
end

-- Returns the argument of a builder if it is a schema. In place of anything else it returns a
-- schema that fails at its first use, and names the line that called the builder.
local function usable(given)
  if type(given) == "function" or type(given) == "table" and getmetatable(given) then
    return given
  end
  local mistake = ("expected a schema such as schema.integer, got %s"):format(type(given))
  mistake = user_code.explain(debug.traceback(mistake)) or mistake
  return function() failure.raise(mistake, failure.BAD_OPTIONS) end
end

--- Says in a few words what a schema accepts, for the manual.
function schema.describe(check)
  local words = makes[check].words
  return type(words) == "function" and words() or words
end

--- The schemas of the fields that an object must have.
function schema.fields(check)
  return makes[check].fields
end

-- The path for a trial, whose caller asks only whether a value fits. No sentence is built for it,
-- since that costs far more than the check. It is not UTF-8, so no field has this name.
local TRIAL = "\xff"

local function expected(what, v, path)
  if path == TRIAL then
    return "it does not fit"
  end
  return ("%s is %s, not %s"):format(path, format.cut(value.text(v), SHOWN), what)
end

local function unexpected(_, path)
  return path .. " does not belong there"
end

--- Any value, null included.
-- @param v
-- @tparam[opt] string path its place, for the sentence
function schema.any(v, path) -- luacheck: no unused args
  return nil
end

--- True or false.
-- @param v
-- @tparam[opt] string path its place, for the sentence
-- @treturn ?string what is wrong
function schema.boolean(v, path)
  return type(v) ~= "boolean" and expected("true or false", v, path) or nil
end

--- A whole number.
-- @param v
-- @tparam[opt] string path its place, for the sentence
-- @treturn ?string what is wrong
function schema.integer(v, path)
  return math.type(v) ~= "integer" and expected("a whole number", v, path) or nil
end

--- A number.
-- @param v
-- @tparam[opt] string path its place, for the sentence
-- @treturn ?string what is wrong
function schema.number(v, path)
  return type(v) ~= "number" and expected("a number", v, path) or nil
end

--- A string.
-- @param v
-- @tparam[opt] string path its place, for the sentence
-- @treturn ?string what is wrong
function schema.text(v, path)
  return type(v) ~= "string" and expected("a string", v, path) or nil
end

made("any", schema.any)
made("boolean", schema.boolean)
made("integer", schema.integer)
made("number", schema.number)
made("string", schema.text)

--- One given text, or true.
-- @tparam string|boolean given
-- @treturn function
function schema.exactly(given)
  return made(value.text(given), function(v, path)
    return v ~= given and expected(value.text(given), v, path) or nil
  end)
end

-- Checks each item of a list against `item`, or against its own schema in `items`.
local function check_items(v, path, items, item)
  local any = schema.any
  for i = 1, #v do
    local check = item or items[i]
    local wrong = check ~= any and check(v[i], path)
    if wrong then -- only a fault needs the exact path
      return path == TRIAL and wrong or check(v[i], ("%s[%d]"):format(path, i - 1))
    end
  end
end

--- A list whose items have a schema, or null, which is how Go writes a nil slice.
-- @tparam function item
-- @treturn function
function schema.list(item)
  item = usable(item)
  return made(function() return "list of " .. schema.describe(item) end, function(v, path)
    if v == json.null then
      return nil, json.array({})
    elseif not json.is_array(v) then
      local is_empty = type(v) == "table" and next(v) == nil
      return expected("a list", v, path) .. (is_empty
        and "; an empty list is [], which a Lua script writes as json.array()" or "")
    end
    return item ~= schema.any and check_items(v, path, nil, item) or nil
  end)
end

--- A list of a fixed length, with a schema for each item.
-- @tparam function ...
-- @treturn function
function schema.tuple(...)
  local items = { ... }
  local function describe()
    return "[" .. table.concat(lists.map(items, schema.describe), ", ") .. "]"
  end
  return made(describe, function(v, path)
    if not json.is_array(v) or #v ~= #items then
      return expected(("a list of %d"):format(#items), v, path)
    end
    return check_items(v, path, items)
  end)
end

--- An object with these fields and no others, as Maelstrom's schemas are.
-- @tparam table fields the schema of each field
-- @tparam[opt] table optional the schema of each field that may be missing
-- @tparam[opt] function others the schema of all other fields, where an object may have some
-- @treturn function
function schema.object(fields, optional, others)
  local names = sorted.keys(fields)
  for _, name in ipairs(names) do
    if type(fields[name]) == "string" then -- as in the declarations of node.on
      fields[name] = usable(fields[name])
    end
  end
  others = others and usable(others)
  local function describe()
    return others and not names[1] and "map from key to " .. schema.describe(others) or "object"
  end
  return made(describe, function(v, path)
    if type(v) ~= "table" or value.is_array(v) or value.is_wide(v) then
      return expected("an object", v, path)
    end
    for i = 1, #names do
      if v[names[i]] == nil then
        return path and ("%s has no %s"):format(path, names[i])
          or ('the field "%s" is missing'):format(names[i])
      end
    end
    local first, fault -- the first wrong field by name, whatever order pairs() has
    for name, item in pairs(v) do
      local field = fields[name] or optional and optional[name] or others or unexpected
      local wrong, instead = field(item, name)
      if wrong and (not first or name < first) then
        first, fault = name, field(item, path and path .. "." .. name or name)
      end
      v[name] = instead or item
    end
    return fault
  end, fields)
end

--- An object with any keys, whose values have a schema.
-- @tparam function field
-- @treturn function
function schema.map(field)
  return schema.object({}, nil, field)
end

--- A value that fits either of two schemas.
-- @tparam function first
-- @tparam function second
-- @tparam string what describes it, as in "a read or a write"
-- @tparam[opt] function hint_for gets a value that fits neither, and may return advice
-- @treturn function
function schema.either(first, second, what, hint_for)
  return made("`" .. what:gsub(" or ", "` or `") .. "`", function(v, path)
    if not (first(v, TRIAL) and second(v, TRIAL)) then
      return nil
    end
    local hint = hint_for and hint_for(v)
    return expected(what, v, path) .. (hint and "; " .. hint or "")
  end)
end

local ENVELOPE = {
  msg_id = function(v, path) return not value.is_wide(v) and schema.integer(v, path) or nil end,
  in_reply_to = schema.integer,
}

--- The body of a reply of a type. `fields` has the schemas of those beside `type`, `msg_id` and
-- `in_reply_to`.
function schema.reply(type, fields)
  local check_type, all = schema.exactly(type), { type = schema.any }
  for name, field in pairs(fields) do
    all[name] = field
  end
  local check = schema.object(all, ENVELOPE)
  return function(body)
    return body.type ~= nil and check_type(body.type, "type") or check(body)
  end
end

local unknown_names = {}

--- The names that were read from this module since the last call, although it has no such schema.
function schema.take_unknown_names()
  local names = unknown_names
  unknown_names = {}
  return names
end

return setmetatable(schema, { __index = function(_, name)
  unknown_names[#unknown_names + 1] = type(name) == "string" and name or nil
end })
