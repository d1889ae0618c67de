--- JSON values for the checkers: comparison, order and text.
--
-- Two values are equal if their texts are. So 1, 1.0 and "1" are three values, and the order of the
-- keys of an object does not matter.
-- @module sim.base.value

local json = require "hearsay.json"

local RAW = getmetatable(json.raw("0"))

local value = {}

--- Marks a table as an array, so that it is `[]` when it is empty. See hearsay.json.
-- @function value.array
value.array = json.array

--- Decodes a text that a node wrote. Returns as json.decode.
function value.decode(text)
  return json.decode(text, false, true)
end

--- Whether a decoded value is an integer of more than 64 bits, which is a table with its digits.
function value.is_wide(v)
  return getmetatable(v) == RAW
end

--- Whether a table is written as an array: it has that mark, or elements.
function value.is_array(list)
  return json.is_array(list) or list[1] ~= nil and not value.is_wide(list)
end

--- The JSON text of a value, without spaces and with sorted keys. Nil counts as null.
function value.text(v)
  return v == nil and "null" or json.encode(v, true)
end

--- A key for tables, the same for equal values: an integer itself, the text of any other value.
function value.key(v)
  return math.type(v) == "integer" and v or value.text(v)
end

--- Whether a value is null, which is a light userdata from the decoder, or missing.
function value.is_null(v)
  return v == nil or type(v) == "userdata"
end

--- Whether two values are the same JSON value.
function value.equal(a, b)
  return value.text(a) == value.text(b)
end

local ranks = { boolean = 1, number = 2, string = 3, table = 4 }

--- Whether a value comes before another one, in a total order over all values: null, booleans,
-- numbers, strings, then arrays and objects by their text. So lists print the same in every run.
function value.before(a, b)
  local rank_a, rank_b = ranks[type(a)] or 0, ranks[type(b)] or 0
  if rank_a ~= rank_b then
    return rank_a < rank_b
  elseif rank_a == 2 and a ~= b or rank_a == 3 then
    return a < b
  end
  return value.text(a) < value.text(b)
end

return value
