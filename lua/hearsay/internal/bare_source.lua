--- Reduces Lua source to the text that decides what it does. Two sources with the same bare text
--- differ only in their comments and in their white space.

local host = package.loaded["hearsay.host"] -- only a node has this module, and a watchdog

local next_slice = host and host.next_slice or function() end

-- Returns the position of the last byte of the long string whose opening bracket is at `at`, or nil
-- if no such bracket is there.
---@param source string
---@param at integer
---@return integer?
local function long_string_end(source, at)
  local level = source:match("^%[(=*)%[", at)
  return level and (select(2, source:find("]" .. level .. "]", at, true)) or #source)
end

-- Returns the position of the quote that ends the string which begins at `at`.
---@param source string
---@param at integer
---@return integer
local function quoted_string_end(source, at)
  local stop = "[\\" .. source:sub(at, at) .. "]"
  local found = source:find(stop, at + 1)
  while found and source:sub(found, found) == "\\" do
    found = source:find(stop, found + 2)
  end
  return found or #source
end

-- The patterns of the other tokens that may be longer than one byte.
local TOKENS = { "^[%a_][%w_]*", "^%.?%d[%w.]*", "^%.+", "^[=~<>]=", "^<<", "^>>", "^//", "^::" }

-- Returns the position of the last byte of the comment or token that begins at `at`, and whether it
-- is a comment.
---@param source string
---@param at integer
---@return integer
---@return boolean is_comment
local function piece_end(source, at)
  if source:find("^%-%-", at) then
    return long_string_end(source, at + 2) or source:find("[\r\n]", at) or #source, true
  elseif source:find("^[\"']", at) then
    return quoted_string_end(source, at), false
  end
  for _, pattern in ipairs(TOKENS) do
    local _, last = source:find(pattern, at)
    if last then
      return last, false
    end
  end
  return long_string_end(source, at) or at, false
end

---@param source string
---@return string
return function(source)
  local pieces, at = {}, source:find("%S")
  while at do
    next_slice()
    local last, is_comment = piece_end(source, at)
    if not is_comment then
      table.insert(pieces, source:sub(at, last))
    end
    at = source:find("%S", last + 1)
  end
  return table.concat(pieces, " ")
end
