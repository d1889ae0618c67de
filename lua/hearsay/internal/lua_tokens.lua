--- Splits Lua source into its tokens, without comments and white space.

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
  if source:find("^[(){},]", at) then -- the most frequent tokens need no further search
    return at, false
  elseif source:find("^%-%-", at) then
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
---@return string[] tokens
---@return integer[] lines the line in which each token begins
return function(source)
  local tokens, lines, at = {}, {}, source:find("%S")
  local line, line_end = 1, source:find("\n", 1, true)
  while at do
    next_slice()
    while line_end and line_end < at do
      line, line_end = line + 1, source:find("\n", line_end + 1, true)
    end
    local last, is_comment = piece_end(source, at)
    if not is_comment then
      tokens[#tokens + 1], lines[#tokens + 1] = source:sub(at, last), line
    end
    at = source:find("%S", last + 1)
  end
  return tokens, lines
end
