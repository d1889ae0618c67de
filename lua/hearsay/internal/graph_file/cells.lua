--- Splits plain text into lines, and lines into cells as in RFC 4180.

local refuse = require "hearsay.internal.graph_file.refuse"
local user_text = require "hearsay.internal.user_text"

local QUOTE = ('"'):byte()

local cells = {}

-- Returns the text of a line that is a comment.
---@param line string
---@return string?
local function comment_in(line)
  if line:find("^#%u[%u/0]+[!?A][,;\t]") then -- an error of a spreadsheet, such as #N/A
    return nil
  end
  return line:match('^%s*"?[#%%]+(.*)') or line:match("^%s*//(.*)")
end

-- Whether a line is empty, a rule or a fence of Markdown, or Excel's line for the separator.
---@param line string
---@return any
local function is_empty(line)
  return not line:find('[^%s,;|"]') or line:find("^[%s|:]*%-%-[%s|:-]*$") or line:find("^```")
    or line:find("^[%s|:-]*$") and line:find("|") or line:find('^"?sep=')
end

--- Iterates over the lines that have content. For each, it returns the text, the line's number, and
--- the last comment before it. A quoted cell may continue on later lines.
---@param text string
---@return fun(): string?, integer, string?
function cells.lines(text)
  local at, line_of = 1, user_text.line_counter(text)
  return function()
    local comment
    while at <= #text do
      local line, number = text:sub(at, (text:find("\n", at, true) or 0) - 1), line_of(at)
      local remark = not line:find("^%w") and comment_in(line)
      local is_open = line:find('"', 1, true) and ("," .. line:gsub('%b""', "")):find('[,;\t]"')
      if is_open and not remark then
        line = (text:match('^[^\n]*\n[^"]*"[^\n]*', at) or line):gsub("\n", " ")
      end
      at, comment = at + #line + 1, remark or comment
      if not (remark or is_empty(line)) then
        line = line:find("#", 1, true) and line:gsub('%s#%f[^%d#][^"]*$', "") or line
        return line:find("%s$", -1) and line:match("^.*%S") or line, number, comment
      end
    end
    return nil, 0
  end
end

--- Returns the separator that a file's first line shows. A space stands for any white space.
---@param line string
---@return string
function cells.separator(line)
  local bare = line:gsub('%b""', "_"):gsub("%b{}", ""):gsub("%b()", "_"):gsub(",\t", ",")
  -- Rocketfuel's maps have commas inside names, as in "Lyon,+France7 Graz,+Austria3 9".
  local has_commas_in_names = bare:find("^%S*,%+%a%S* ") or bare:find("^%S+ +%S*,%+%a")
    or bare:find("^%a%S*,%a%S* +%a%S*,%a%S* +[%d.]+$")
  if has_commas_in_names and not bare:find("[;|\t]") then
    return " "
  end
  local has_decimal_commas = bare:find("%S +%S+ +%S") and not bare:gsub("%d,%d", ""):find(",")
  return bare:match("[;|\t]") or not has_decimal_commas and bare:match(",") or " "
end

-- Reads the cell in quotes that begins at or after a position, and returns the position after it.
---@param line string
---@param at integer
---@param separator string
---@param number integer the line's number
---@return string cell
---@return integer after
local function quoted_cell(line, at, separator, number)
  local first = line:find('"', at, true)
  local after = first
  repeat -- a doubled quote ends one pair of quotes, and begins the next
    after = line:match('^"[^"]*"()', after)
  until not after or line:byte(after) ~= QUOTE
  local ending = after and (line:match("^ -()" .. separator, after) or line:match("^ *()$", after))
  if not ending then
    refuse(number, 'a quote is not closed at the end of its cell; write a quote in a name as ""')
  end
  return line:sub(first + 1, after - 2):gsub('""', '"'):match("^ *(.-) *$"), ending
end

--- Splits a line into cells. It leaves out empty cells at the end.
---@param line string
---@param separator string
---@param number integer the line's number
---@return string[]
function cells.split(line, separator, number)
  local found, at, unquoted = {}, 1, "^ *([^" .. separator .. "]*)()"
  line = separator ~= "\t" and line:find("\t", 1, true) and line:gsub("\t", " ") or line
  line = separator == "|" and line:match("^ *|(.*)") or line
  local has_quotes, length = line:find('"', 1, true), #line
  local has_padding = line:find(" " .. separator, 1, true)
  while at <= length do
    local cell, after = line:match(unquoted, at)
    if has_quotes and cell:byte() == QUOTE then
      cell, after = quoted_cell(line, at, separator, number)
    elseif has_padding or after > length then
      cell = cell:match("^.*%S") or ""
    end
    found[#found + 1], at = cell, after + 1
  end
  while found[#found] == "" do
    found[#found] = nil
  end
  return found
end

return cells
