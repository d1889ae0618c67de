--- Turns the bytes of a user's file into text. UTF-8 is the only encoding that we read.

local user_text = {}

local BYTE_ORDER_MARK = "\xEF\xBB\xBF"

--- Removes the byte order mark with which some editors begin a file.
---@param bytes string
---@return string
function user_text.without_mark(bytes)
  return bytes:sub(1, 3) == BYTE_ORDER_MARK and bytes:sub(4) or bytes
end

--- Returns a function that gives the line of a position in a text. It reads the text only once, so
--- the positions must not decrease from call to call.
---@param text string
---@return fun(position: integer): integer
function user_text.line_counter(text)
  local line, ending = 1, text:find("\n", 1, true)
  return function(position)
    while ending and ending < position do
      line, ending = line + 1, text:find("\n", ending + 1, true)
    end
    return line
  end
end

--- Returns the text of a file, without a byte order mark and with line feeds at the ends of its
--- lines. The caller puts the file's name before the error.
---@param bytes string
---@return string? text
---@return string? why names the first line that is not UTF-8
function user_text.decode(bytes)
  local text = user_text.without_mark(bytes)
  if text:find("\r", 1, true) then
    text = text:gsub("\r\n?", "\n")
  end
  local _, invalid = utf8.len(text)
  local wrong = invalid or text:find("\0", 1, true) -- ASCII in UTF-16 is valid, but has zeros
  if wrong then
    return nil, ("line %d: it is not UTF-8; save the file as text in UTF-8")
      :format(user_text.line_counter(text)(wrong))
  end
  return text
end

--- Prepares a Lua file for `load`, as `loadfile` does: it skips a byte order mark and a #! line.
--- Lua's strings are bytes, so the file may have any encoding.
---@param bytes string
---@return string
function user_text.lua_code(bytes)
  return (user_text.without_mark(bytes):gsub("^#[^\n]*", ""))
end

return user_text
