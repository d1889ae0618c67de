--- Splits the text of a graph file into rows and cells, as networkx and spreadsheets write them.

local layout = require "cli.layout"

---@class sim.graph.Row
---@field number integer the line number
---@field text string
---@field cells string[] the cells, without trailing empty cells
---@field width integer the number of cells, including the trailing empty cells
---@field attributes? string what networkx writes in braces after an edge
---@field comment? string[] the cells of a comment directly above the row, which may be a header

local SPREADSHEET_ERROR = "^#%u[%u/0]+[!?A][,;\t]" -- such as #N/A, which is not a comment
-- A line such as |---|---|, below the header of a Markdown table.
local MARKDOWN_RULE = "^%s*|[%s:]*%-%-[%s:|-]*$"

local rows = {}

--- Normalizes a file's text to UTF-8 with line feeds. It also accepts UTF-16 with a byte order
--- mark, which spreadsheets may save.
---@param text string
---@return string
function rows.plain(text)
  local order = ({ ["\xff\xfe"] = "<I2", ["\xfe\xff"] = ">I2" })[text:sub(1, 2)]
  if order then
    text = text:gsub("..", function(unit) return utf8.char((order:unpack(unit))) end)
  end
  text = text:gsub("\xef[\xbc\xbd][\x80-\xbf]", function(wide) -- the full-width forms of ASCII
    local code = utf8.codepoint(wide) - 0xfee0
    return code > 0x20 and code < 0x7f and string.char(code) or nil
  end)
  return (text:gsub("^\xef\xbb\xbf", ""):gsub("\xc2\xa0", " "):gsub("\x1a$", "")
    :gsub("\27%[[%d;]*m", ""):gsub("\r\n?", "\n"))
end

-- Turns a Python tuple into one word: (0, 1) becomes 0_1. Returns nil if the text is not a tuple.
---@param text string
---@return string?
local function tuple_name(text)
  local items = {}
  for item in text:gsub("np%.%w+(%b())", "%1"):gsub("[()]", ""):gmatch("[^,]+") do
    local plain = item:match("^%s*(%-?[%d.]+)%s*$") or item:match("^%s*'([^']*)'%s*$")
    if not plain then
      return nil
    end
    items[#items + 1] = plain:gsub("%s", "_")
  end
  return text:find(",") and table.concat(items, "_") or nil
end

-- Splits a line into cells. A cell may be in double quotes.
---@param line string
---@param separator string one character; a space stands for any white space
---@return string[] cells
---@return integer width
local function split(line, separator)
  local cells, at = {}, 1
  local stop, blank = separator, separator == "\t" and " *" or "%s*"
  if separator == " " then
    line, stop = line:match("^%s*(.-)%s*$"), "%s"
  end
  while at <= #line + 1 do
    local cell, after = line:match("^" .. blank .. '"([^"]*)"()', at)
    local rest, ending = line:match("^" .. blank .. "([^" .. stop .. "]*)()", after or at)
    if cell and separator == " " then
      rest, ending = "", after
    end
    cells[#cells + 1], at = ((cell or "") .. rest):match("^%s*(.-)%s*$"), ending + 1
  end
  local width = #cells
  while cells[#cells] == "" do
    cells[#cells] = nil
  end
  return cells, width
end

---@param bare string a line without its quoted cells
---@param is_csv boolean whether the first line looks like three or more comma-separated columns
---@return string separator the character between the cells; a space stands for any white space
local function separator_of(bare, is_csv)
  local has_comma = bare:find(",") ~= nil
  if is_csv and has_comma then
    return ","
  end
  local preferred = bare:match(";") or bare:match("|") or bare:match("[^,%s] *(\t)")
  if preferred then
    return preferred
  end
  local is_decimal_comma = bare:find("^[^%s,]+ +[^%s,]+ +%d+,%d+$") -- as in "a b 12,5"
  if has_comma and not is_decimal_comma then
    return ","
  end
  return bare:match("\t") or " "
end

-- Detects the separator of a line, and splits the line into cells.
---@param line string
---@param is_csv boolean whether the first line looks like three or more comma-separated columns
---@return string[] cells
---@return integer width
---@return string? attributes
local function cells_of(line, is_csv)
  local before, attributes
  if line:find("{", 1, true) then
    before, attributes = line:match('^(.-)[%s,;]*"?(%b{})"?[%s,;]*$')
  end
  line = (before or line):gsub("%b()", tuple_name)
  local bare = line:gsub('"[^"]*"', ""):match("^ *(.-) *$")
  local separator = separator_of(bare, is_csv)
  local cells, width = split(line, separator)
  local lacks_second = #cells < 2 or cells[1] ~= "" and cells[2] == ""
  if separator == "\t" and #cells <= 4 and lacks_second then
    cells, width = split(line, " ") -- columns that are aligned with tabs
  end
  return cells, width, attributes
end

-- Iterates over the lines of a text and their numbers. If a quoted cell spans several lines, they
-- are joined into one.
---@param text string
---@return fun(): string?, integer?
local function lines_of(text)
  local at, count = 1, 0
  text = text .. "\n"
  return function()
    local line, number = text:match("^[^\n]*", at), count + 1
    local is_open = line:find('"', 1, true) and (" ," .. line:gsub('%b""', "")):find('[,;\t]"')
    if is_open and not line:find("^%s*[#%%]") then
      line = text:match('^[^\n]*\n[^"]*"[,;\t][^\n]*', at)
        or text:match('^[^\n]*\n[^"]*"%f[\n]', at) or line
    end
    local joined, breaks = line:gsub("\n", " ")
    at, count = at + #line + 1, number + breaks
    return at <= #text + 1 and joined or nil, number
  end
end

--- Returns the rows of a file, skipping blank lines and comments.
---@param text string as rows.plain returns it
---@return sim.graph.Row[]
function rows.read(text)
  local found, comment = {}, nil
  local is_csv = text:find("^[^\n;|\t#]*%a,[^\n;|\t]*,[^\n;|\t]*\n") ~= nil
  for line, number in lines_of(text) do
    local remark = line:match('^%s*"?[#%%]+(.*)') or line:match("^%s*//(.*)")
    if remark and not line:find(SPREADSHEET_ERROR) then
      comment = cells_of(remark, false)
    elseif not (line:find('^"?sep=') or line:find("^```") or line:find(MARKDOWN_RULE)) then
      local cells, width, attributes = cells_of(line:gsub("%s#.*", ""), is_csv)
      if cells[1] then
        found[#found + 1] = { number = number, text = line, cells = cells, width = width,
          attributes = attributes, comment = comment }
        comment = nil
      end
    end
  end
  return found
end

--- Makes a cell or a line safe and short enough to quote in a message.
---@param text string
---@return string
function rows.shown(text)
  return layout.cut(layout.clean(text), 60)
end

return rows
