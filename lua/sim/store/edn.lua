-- Writes JSON values as EDN, the notation of Clojure and of Maelstrom's files.

local sorted = require "hearsay.sorted"
local value = require "sim.base.value"

local WIDTH = 80 -- a list of collections that is wider gets one line per item

local PUNCTUATION = { [","] = " ", [":"] = " ", [";"] = ", " }

local Literal = {}

local edn = {}

--- Returns a value that is written verbatim, such as ":ok".
---@param text string
---@return table
function edn.literal(text)
  return setmetatable({ text = text }, Literal)
end

--- Turns a name into an EDN keyword, such as :ok. A name that is not a valid keyword stays a
--- string.
---@param name string
---@return table|string
function edn.keyword(name)
  return name:find("^%a[%w_?-]*$") and edn.literal(":" .. name) or name
end

--- Returns a map whose keys keep their order and may be any values.
---@param entries table a list of {key, value}
---@return table
function edn.map(entries)
  return setmetatable({ entries = entries }, Literal)
end

--- Returns a list that is written as a set.
---@param list any[]
---@return table
function edn.set(list)
  return setmetatable({ list = list, open = "#{", close = "}" }, Literal)
end

--- Returns a list that is written in parentheses.
---@param list any[]
---@return table
function edn.sequence(list)
  return setmetatable({ list = list, open = "(", close = ")" }, Literal)
end

--- Returns whether a value is one of this module's wrappers, as made by edn.literal or edn.set.
---@param v any
---@return boolean
function edn.is_made(v)
  return getmetatable(v) == Literal
end

local function entries_of(v)
  if getmetatable(v) == Literal then
    return v.entries
  end
  local entries = {}
  for i, key in ipairs(sorted.keys(v)) do
    entries[i] = { key, v[key] }
  end
  return entries
end

--- Returns the EDN text of a value. The keys of a plain table become strings.
---@param v any
---@param column integer? the column at which the text begins. If given, a map gets one line per
---   key, as Clojure prints it
---@return string
function edn.encode(v, column)
  if value.is_null(v) then
    return "nil"
  elseif math.type(v) == "integer" then
    return ("%d"):format(v)
  elseif type(v) ~= "table" or value.is_wide(v) then
    return value.text(v) -- EDN reads JSON's strings and numbers
  elseif getmetatable(v) == Literal and v.text then
    return v.text
  elseif getmetatable(v) == Literal and v.list then
    return v.open .. edn.encode(value.array(v.list), column):sub(2, -2) .. v.close
  end
  local parts, indent = {}, column and "\n" .. (" "):rep(column + 1)
  if value.is_array(v) then
    for i = 1, #v do
      parts[i] = edn.encode(v[i], column and column + 1)
    end
    local line = table.concat(parts, " ")
    local is_long = indent and type(v[1]) == "table" and (#line > WIDTH or line:find("\n"))
    return "[" .. (is_long and table.concat(parts, indent) or line) .. "]"
  end
  local is_flat = true -- keys that are numbers, as in a distribution, stay on one line
  for i, entry in ipairs(entries_of(v)) do
    local key = edn.encode(entry[1])
    parts[i] = key .. " " .. edn.encode(entry[2], column and column + #key + 2)
    is_flat = is_flat and type(entry[1]) == "number"
  end
  return "{" .. table.concat(parts, indent and not is_flat and "," .. indent or ", ") .. "}"
end

--- Converts JSON text to EDN text. If the strings contain no punctuation, it only replaces the JSON
--- punctuation, which is much faster than edn.encode.
---@param text string compact JSON, as hearsay.json writes it
---@return string
function edn.from_json(text)
  local has_strings = text:find('"', 1, true)
  if text == "null" or has_strings and text:gsub('"[%w_ .+-]*"', ""):find('"', 1, true) then
    return edn.encode(value.decode(text))
  elseif text:find("null", 1, true) then
    text = text:gsub("([%[,:])null", "%1nil")
  end
  if has_strings and text:find(":", 1, true) then -- a comma stays between the entries of a map
    return (text:gsub(',("[^"]*":)', ";%1"):gsub("[,:;]", PUNCTUATION))
  end
  return (text:gsub(",", " "))
end

return edn
