--- Escapes users' text, so that a terminal, a shell, a spreadsheet or a file system does not
--- interpret it.

local escape = {}

local function code_point(character)
  return ("\\u%04x"):format(utf8.codepoint(character))
end

local function hex_byte(byte)
  return ("\\x%02x"):format(byte:byte())
end

-- Replaces each invalid UTF-8 byte with an escape such as `\xff`. `run` has only bytes above 127.
local function valid_utf8(run)
  local pieces, from = {}, 1
  while true do
    local length, bad = utf8.len(run, from)
    if length then
      return table.concat(pieces) .. run:sub(from)
    end
    pieces[#pieces + 1] = run:sub(from, bad - 1) .. hex_byte(run:sub(bad, bad))
    from = bad + 1
  end
end

--- Escapes text for a terminal. Line feeds and tabs stay, and CRLF becomes a line feed. Other
--- control characters become JSON escapes such as `\u001b`, so JSON text keeps its meaning. So do
--- characters that reorder text, such as U+202E. Invalid UTF-8 bytes become `\xff` and the like.
---@param text string
---@return string
function escape.terminal(text)
  if not text:find("[^\t\n -~]") then
    return text
  end
  text = text:gsub("[\x80-\xff]+", valid_utf8):gsub("\r\n", "\n")
  text = text:gsub("\xe2\x80[\xaa-\xae]", code_point):gsub("\xe2\x81[\xa6-\xa9]", code_point)
  return (text:gsub("[\0-\8\11-\31\127]", code_point):gsub("\xc2[\x80-\x9f]", code_point))
end

--- Quotes a word for a shell, if necessary. kinds.command_words must be able to parse the result.
---@param word string
---@return string
function escape.shell(word)
  if word:find("^[%w_./,+:@%%-][%w_./,=+:@%%-]*$") then
    return word
  elseif not word:find('["$`\\!]') then
    return '"' .. word .. '"'
  end
  return "'" .. word:gsub("'", [['"'"']]) .. "'"
end

--- Quotes a path for a shell. A leading "-" gets "./" in front, so that it is not read as an
--- option.
---@param path string
---@return string
function escape.path(path)
  return escape.shell(path:find("^%-") and "./" .. path or path)
end

-- Quotes one word of a printed command. A word with unprintable bytes becomes a call of printf.
local function printable_word(word)
  if escape.terminal(word) == word and not word:find("[\t\n]") then
    return escape.shell(word)
  end
  local body, line_feeds = word:match("^(.-)(\n*)$") -- $(..) strips trailing line feeds
  local octal = body:gsub("[^%w_./,=+:@]", function(byte) return ("\\%03o"):format(byte:byte()) end)
  return ([["$(printf '%s')"]]):format(octal)
    .. (line_feeds ~= "" and "'" .. line_feeds .. "'" or "")
end

--- Joins words into a command that is safe to print, and that a shell splits into the same words.
---@param words string[]
---@return string
function escape.command(words)
  local quoted = {}
  for i, word in ipairs(words) do
    quoted[i] = printable_word(word)
  end
  return table.concat(quoted, " ")
end

--- Returns a cell of a CSV file (RFC 4180). Text that a spreadsheet would run as a formula gets an
-- apostrophe in front; negative numbers stay numbers.
---@param text string
---@return string
function escape.csv(text)
  if (text:find("^%s*[=+@-]") or text:find("^[\t\r]")) and not tonumber(text) then
    text = "'" .. text
  end
  return text:find('[,";\r\n]') and '"' .. text:gsub('"', '""') .. '"' or text
end

--- Makes a name safe to use as a file name: slashes, control characters and a leading dot are
--- percent-encoded. Different names stay different.
---@param name string
---@return string
function escape.file_name(name)
  local function percent(byte)
    return ("%%%02X"):format(byte:byte())
  end
  return (name:gsub("[/%%%c]", percent):gsub("^%.", percent))
end

return escape
