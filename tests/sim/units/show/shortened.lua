-- Checks the shortened JSON of a story against the full value, without the code that shortens it.

local value = require "sim.base.value"

local shortened = {}

local function after(text, at, expected)
  return text:sub(at, at + #expected - 1) == expected and at + #expected or nil
end

local read

-- Reads the entries of a list from `at` on, the first of which must be full[index]. The entries
-- after ".." must be the last ones of the list.
local function read_list(text, at, full, index)
  local rest = after(text, at, "..")
  if not rest then
    at = index <= #full and read(text, at, full[index])
    return at and (index == #full and after(text, at, "]")
      or after(text, at, ",") and read_list(text, at + 1, full, index + 1))
  end
  local ending = index <= #full and after(text, rest, "]")
  for later = index + 1, after(text, rest, ",") and #full or 0 do
    ending = ending or read_list(text, rest + 1, full, later)
  end
  return ending
end

local function read_object(text, at, full)
  repeat
    local key, start = text:match('^"([^"]*)":()', at + 1)
    at = after(text, at + 1, "..") or key and full[key] ~= nil and read(text, start, full[key])
  until not (at and after(text, at, ","))
  return at and after(text, at, "}")
end

-- Returns the position after the value that begins at `at`, if that is `full` or a part of it.
function read(text, at, full)
  local whole = value.text(full)
  if after(text, at, whole) then
    return not text:find("^[%d.]", at + #whole) and at + #whole
  elseif type(full) == "string" then
    local start, ending = text:match('^("[^"]-)%.%.()', at)
    return start and after(whole, 1, start) and ending
  elseif type(full) == "table" and value.is_array(full) then
    return after(text, at, "[") and read_list(text, at + 1, full, 1)
  end
  return type(full) == "table" and after(text, at, "{") and read_object(text, at, full)
end

-- Whether a text begins with the full value, or with that value without some of its entries.
function shortened.is_part_of(text, full)
  return read(text, 1, full) and true or false
end

return shortened
