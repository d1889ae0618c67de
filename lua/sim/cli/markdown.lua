--- Lays out a page of the manual for a terminal. It supports only the Markdown that the manual
--- uses.

local layout = require "cli.layout"
local lists = require "sim.base.lists"
local terminal = require "cli.terminal"

---@class sim.PageStyle
---@field width integer the width in columns
---@field color boolean?
---@field link fun(text: string, target: string): string returns the text to print for a link

local markdown = {}

local GAP = 2 -- spaces between the columns of a table
local NARROWEST = 24 -- a table is printed as a list if its last column would be narrower

-- Removes the Markdown syntax from a paragraph, and leaves inline code unchanged.
---@param text string
---@param style sim.PageStyle
---@return string
local function plain(text, style)
  local codes = {}
  text = text:gsub("`[^`]*`", function(code)
    codes[#codes + 1] = code
    return "\1" .. #codes .. "\2"
  end)
  text = text:gsub("<!%-%-.-%-%->", ""):gsub("</?a[^>]*>", ""):gsub("!%b[]%b()", "")
    :gsub("(%b[])(%b())", function(words, target)
      return style.link(words:sub(2, -2), target:sub(2, -2))
    end):gsub("%*%*(.-)%*%*", "%1"):gsub("\\(%p)", "%1")
  return (text:gsub("\1(%d+)\2", function(number) return codes[tonumber(number)] end))
end

---@param out string[]
---@param first string the prefix of the first line; later lines are indented by its width
---@param text string
---@param width integer
local function add_wrapped(out, first, text, width)
  local indent = layout.columns(first)
  local lines = layout.wrap(text, width - indent)
  for i = 1, math.max(#lines, first:find("%S") and 1 or 0) do
    out[#out + 1] = ((i == 1 and first or (" "):rep(indent)) .. (lines[i] or "")):gsub(" +$", "")
  end
end

---@param line string
---@param style sim.PageStyle
---@return string[]
local function cells_of(line, style)
  return lists.map(lists.matches(line:gsub("\\|", "\3"):sub(2), "([^|]*)|"), function(cell)
    return (plain(cell, style):match("^%s*(.-)%s*$"):gsub("\3", "|"))
  end)
end

-- Prints a table that is too wide as a list. Each row's first cell becomes an item, and the other
-- cells follow below it, with their headings if there are several.
---@param out string[]
---@param rows string[][]
---@param width integer
local function add_as_list(out, rows, width)
  for i = 2, #rows do
    add_wrapped(out, "  ", rows[i][1], width)
    for k = 2, #rows[i] do
      local head = #rows[1] > 2 and rows[1][k] or ""
      if rows[i][k] ~= "" then
        add_wrapped(out, "      ", (head ~= "" and head .. ": " or "") .. rows[i][k], width)
      end
    end
  end
end

---@param out string[]
---@param lines string[] the Markdown lines of a table
---@param style sim.PageStyle
local function add_table(out, lines, style)
  local rows, widths, before_last = {}, {}, GAP
  for i, line in ipairs(lines) do
    if i ~= 2 then
      rows[#rows + 1] = cells_of(line, style)
    end
  end
  for k = 1, #rows[1] - 1 do
    widths[k] = 0
    for _, row in ipairs(rows) do
      widths[k] = math.max(widths[k], layout.columns(row[k] or ""))
    end
    before_last = before_last + widths[k] + GAP
  end
  if before_last + NARROWEST > style.width then
    add_as_list(out, rows, style.width)
    return
  end
  for i, row in ipairs(rows) do
    local first, from = (" "):rep(GAP), #out + 1
    for k, width in ipairs(widths) do
      first = first .. layout.pad(row[k] or "", width + GAP)
    end
    add_wrapped(out, first, row[#widths + 1] or "", style.width)
    for at = from, i == 1 and #out or 0 do
      out[at] = terminal.paint(style, "dim", out[at])
    end
  end
end

-- Splits a page into blocks. A block is a list of lines with a `kind`, such as "table".
---@param text string
---@return table[]
local function blocks_of(text)
  local blocks, open = {}, nil
  local indent = "" -- the indentation of the open code fence, which may be inside a list item
  local function begin(kind, line)
    open = { line, kind = kind }
    blocks[#blocks + 1] = open
  end
  for line in (text .. "\n"):gmatch("(.-)\n") do
    if open and open.kind == "code" then
      line = line:gsub("^" .. indent, "")
      open[#open + 1] = not line:find("^```") and line or nil
      open = not line:find("^```") and open or nil
    elseif line:find("^ *```") then
      begin("code")
      indent = line:match("^ *")
      blocks[#blocks].name = line:match("^ *```%S+ (%S+)")
    elseif not line:find("%S") or line:find("^<!%-%-.*%-%->$") then
      open = nil
    elseif line:find("^#+ ") then
      begin("heading", line)
      open = nil
    elseif line:find("^%s*[-*] ") or line:find("^%s*%d+%. ") then
      begin("item", line)
    elseif open then
      open[#open + 1] = line
    else
      begin(line:find("^|") and "table" or line:find("^    ") and "indented" or "paragraph", line)
    end
  end
  return blocks
end

---@param out string[]
---@param block table
---@param style sim.PageStyle
local function add_block(out, block, style)
  if block.kind == "heading" then
    local marks, title = block[1]:match("^(#+) (.*)")
    title = plain(title, style):gsub("`", "")
    out[#out + 1] = terminal.paint(style, "bold", title)
    if #marks < 3 then
      out[#out + 1] = (#marks == 1 and "=" or "-"):rep(layout.columns(title))
    end
  elseif block.kind == "code" or block.kind == "indented" then
    if block.name then
      out[#out + 1] = block.name .. ":"
    end
    for _, line in ipairs(block) do
      out[#out + 1] = (block.kind == "code" and line ~= "" and "    " or "") .. line
    end
  elseif block.kind == "table" then
    add_table(out, block, style)
  else
    local text = table.concat(block, " ")
    local mark = block.kind == "item" and text:match("^%s*%S+ ") or ""
    add_wrapped(out, mark, plain(text:sub(#mark + 1), style), style.width)
  end
end

--- Returns a page as text.
---@param text string Markdown
---@param style sim.PageStyle
---@return string
function markdown.render(text, style)
  local out, last_kind = {}, nil
  for _, block in ipairs(blocks_of(text)) do
    local lines = {}
    add_block(lines, block, style)
    if lines[1] then
      if last_kind and not (last_kind == "item" and block.kind == "item") then
        out[#out + 1] = ""
      end
      lists.append(out, lines)
      last_kind = block.kind
    end
  end
  return table.concat(out, "\n") .. "\n"
end

return markdown
