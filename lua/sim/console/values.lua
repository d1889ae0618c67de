--- Formats values as Lua source, for the screen and for saved specs. Long values are truncated.

local json = require "hearsay.json"
local layout = require "cli.layout"

local MAX_ITEMS, MAX_DEPTH, MAX_STRING_BYTES, MAX_VALUES = 50, 6, 2000, 500
local KEYWORDS = " and break do else elseif end false for function goto if in local nil not or "
  .. "repeat return then true until while "
local ESCAPES = { ["\n"] = "\\n", ["\t"] = "\\t", ['"'] = '\\"', ["\\"] = "\\\\" }
local RANKS = { number = 1, string = 2, boolean = 3 }

local values = {}

---@class sim.console.Writing
---@field is_exact boolean whether the text so far would evaluate to an equal value
---@field left integer how many more values may be written
---@field open table<table, true> the tables that enclose the current value, to detect cycles

--- A formatted value. `text` is its one-line form. A table also has `items`, so that it can be
--- spread over several lines.
---@class sim.console.Shape
---@field text string
---@field items {key: string, shape: sim.console.Shape}[]?

---@param text string
---@return string
local function quoted(text)
  local odd = layout.clean((text:gsub("%c", ""))) == text:gsub("%c", "") and '[%c"\\]'
    or '[%c"\\\128-\255]'
  return '"' .. text:gsub(odd, function(byte)
    return ESCAPES[byte] or ("\\x%02X"):format(byte:byte())
  end) .. '"'
end

---@param number number
---@param writing sim.console.Writing
---@return string
local function number_text(number, writing)
  local text = tostring(number)
  if number ~= number or math.abs(number) == math.huge then
    writing.is_exact = false
  elseif tonumber(text) ~= number then
    text = ("%.17g"):format(number)
  end
  return text
end

-- Orders table keys. `type` comes first, as in a message.
---@param a any
---@param b any
---@return boolean
local function is_before(a, b)
  if a == "type" or b == "type" then
    return a == "type" and b ~= "type"
  elseif type(a) ~= type(b) then
    return (RANKS[type(a)] or 4) < (RANKS[type(b)] or 4)
  elseif type(a) == "number" or type(a) == "string" then
    return a < b
  end
  return type(a) == "boolean" and b and not a
end

-- Returns a table's keys in order, and the length of its array part, whose keys come first.
---@param t table
---@return any[]
---@return integer
local function keys_of(t)
  local keys, others = {}, {}
  while rawget(t, #keys + 1) ~= nil do
    keys[#keys + 1] = #keys + 1
  end
  local length = #keys
  for key in next, t do
    if math.type(key) ~= "integer" or key < 1 or key > length then
      others[#others + 1] = key
    end
  end
  table.sort(others, is_before)
  return table.move(others, 1, #others, length + 1, keys), length
end

---@type fun(value: any, depth: integer, writing: sim.console.Writing): sim.console.Shape
local shape_of

---@param key any
---@param writing sim.console.Writing
---@return string
local function key_text(key, writing)
  if type(key) == "string" and key:find("^[%a_][%w_]*$")
    and not KEYWORDS:find(" " .. key .. " ", 1, true) then
    return key .. " = "
  end
  return "[" .. shape_of(key, MAX_DEPTH, writing).text .. "] = "
end

---@param t table
---@param depth integer
---@param writing sim.console.Writing
---@return sim.console.Shape
local function table_shape(t, depth, writing)
  local keys, length = keys_of(t)
  local items, texts = {}, {}
  writing.open[t] = true
  for i, key in ipairs(keys) do
    if i > MAX_ITEMS or writing.left <= 0 then
      local rest = ("--[[ %s more ]]"):format(layout.whole(#keys - i + 1))
      items[i], texts[i], writing.is_exact = { key = "", shape = { text = rest } }, rest, false
      break
    end
    items[i] = { key = i > length and key_text(key, writing) or "",
      shape = shape_of(rawget(t, key), depth + 1, writing) }
    texts[i] = items[i].key .. items[i].shape.text
  end
  writing.open[t] = nil
  return { text = texts[1] and "{ " .. table.concat(texts, ", ") .. " }" or "{}",
    items = items[1] and items }
end

function shape_of(value, depth, writing)
  writing.left = writing.left - 1
  if value == json.null then
    return { text = "json.null" }
  elseif value == nil or type(value) == "boolean" then
    return { text = tostring(value) }
  elseif type(value) == "number" then
    return { text = number_text(value, writing) }
  elseif type(value) == "string" and #value <= MAX_STRING_BYTES then
    return { text = quoted(value) }
  elseif type(value) == "table" and depth < MAX_DEPTH and not writing.open[value] then
    return table_shape(value, depth, writing)
  end
  writing.is_exact = false
  if type(value) == "string" then
    return { text = ("%s --[[ of %s bytes ]]"):format(quoted(value:sub(1, MAX_STRING_BYTES)),
      layout.whole(#value)) }
  end
  return { text = "<" .. type(value) .. ">" }
end

-- Spreads a table that is too wide over several lines. Array items that are not tables share lines.
---@param shape sim.console.Shape
---@param start string the text before the value on its first line
---@param indent string the indentation of that line
---@param width integer
---@return string
local function laid_out(shape, start, indent, width)
  if not shape.items or layout.columns(start .. shape.text) < width then
    return start .. shape.text
  end
  local lines, inner, may_join = { start .. "{" }, indent .. "  ", false
  for _, item in ipairs(shape.items) do
    local is_small = item.key == "" and not item.shape.items
    local joined = lines[#lines] .. " " .. item.shape.text .. ","
    if is_small and may_join and layout.columns(joined) <= width then
      lines[#lines] = joined
    else
      lines[#lines + 1] = laid_out(item.shape, inner .. item.key, inner, width) .. ","
    end
    may_join = is_small
  end
  return table.concat(lines, "\n") .. "\n" .. indent .. "}"
end

--- Formats a value as Lua source, without calling __tostring, __index or __pairs.
---@param value any
---@param width integer the width beyond which a table is spread over several lines
---@return string text
---@return boolean is_exact # whether the text evaluates to an equal value; false if it is truncated
---   or has a placeholder such as <function>
function values.write(value, width)
  local writing = { is_exact = true, left = MAX_VALUES, open = {} }
  return laid_out(shape_of(value, 0, writing), "", "", width), writing.is_exact
end

return values
