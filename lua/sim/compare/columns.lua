--- Aligns the rows of compare in columns, for a terminal of any width.

local format = require "sim.base.format"
local labels = require "sim.compare.labels"
local lists = require "sim.base.lists"
local rows_of = require "sim.compare.rows"
local terminal = require "cli.terminal"

local columns = {}

---@class sim.compare.Column
---@field heading string
---@field above? string the first line of a heading that has two lines
---@field short_above? string that line on a narrow terminal
---@field limit? string the cell in the row of limits
---@field short? string the heading on a narrow terminal
---@field first? string the heading when the column comes first in a table that was split
---@field prefix? string the text, such as "window=", that precedes a cell when a row's name is
---   printed on its own line and so has no heading
---@field csv? string the heading in CSV
---@field text fun(row: table): string
---@field is_number? boolean

--- Returns a column that shows one string field of each row.
---@param heading string
---@param key string
---@return sim.compare.Column
function columns.of_text(heading, key)
  return { heading = heading, text = function(row) return format.clean(row[key]) end }
end

--- The columns that name each row when the output is not a terminal.
columns.NAMES = { columns.of_text("script", "script"),
  { heading = "topology", text = function(row) return format.clean(rows_of.topology(row)) end } }

-- Aligns rows in columns. Returns the lines, beginning with the headings, and the table's width.
-- The first lines of the headings are at index 0. A row with a `footer` shows the limits.
---@param rows table[]
---@param list sim.compare.Column[]
---@param headings? "short"
---@return string[]
---@return integer
local function align(rows, list, headings)
  local lines, total = {}, -2
  for i, one in ipairs(list) do
    local heading = i == 1 and one.first or headings == "short" and one.short or one.heading
    local above = headings == "short" and one.short_above or one.above
    local cells, width = { [0] = above or "", heading }, 0
    for r, row in ipairs(rows) do
      cells[r + 1] = row.footer and (one.limit or "") or one.text(row)
    end
    for r = 0, #cells do
      width = math.max(width, format.columns(cells[r]))
    end
    for r = 0, #cells do
      lines[r] = (lines[r] and lines[r] .. "  " or "")
        .. (one.is_number and format.pad_left or format.pad)(cells[r], width)
    end
    total = total + 2 + width
  end
  return lines, total
end

---@param lines string[]
---@param rows table[]
---@param style table
---@return string
local function painted(lines, rows, style)
  for r, line in ipairs(lines) do
    local is_strong = r == 1 or rows[r - 1].limits == "best" or rows[r - 1].is_tied
    lines[r] = terminal.paint(style, is_strong and "bold", (line:gsub(" +$", "")))
  end
  local above = lines[0]:gsub(" +$", "")
  return (above == "" and "" or terminal.paint(style, "bold", above) .. "\n")
    .. table.concat(lines, "\n") .. "\n"
end

-- Shortens a name to a width by cutting its start, since the names of rows differ at their ends.
---@param name string
---@param width integer
---@return string
local function cut_start(name, width)
  local over = format.columns(name) - width
  return over > 0 and ".." .. name:sub(utf8.offset(name, over + 3)) or name
end

-- Splits the columns of a wide table into several narrower tables. Each begins with the columns in
-- `names`, and takes further columns up to `width`, but at least one.
---@param rows table[]
---@param names sim.compare.Column[] the columns that are repeated at the start of each table
---@param list sim.compare.Column[]
---@param width integer
---@param headings? "short"
---@return sim.compare.Column[][]
local function parts_of(rows, names, list, width, headings)
  local parts, part = {}, lists.append({}, names)
  for _, column in ipairs(list) do
    part[#part + 1] = column
    if #part > #names + 1 and select(2, align(rows, part, headings)) > width then
      part[#part] = nil
      parts[#parts + 1], part = part, lists.append(lists.append({}, names), { column })
    end
  end
  parts[#parts + 1] = part
  return parts
end

--- Renders a table that fits the terminal. If a row does not fit on one line, its name gets a line
--- of its own. Columns that still do not fit continue in another table below.
---@param rows table[]
---@param list sim.compare.Column[] the columns that follow the names
---@param style table the terminal's `color` and `width`
---@param footer string? the name of a last row, which shows the `limit` of each column
---@return string
function columns.render(rows, list, style, footer)
  local names = style.width and labels.columns(rows) or columns.NAMES
  if footer then
    rows, names[1].limit = lists.append(lists.append({}, rows), { { footer = footer } }), footer
  end
  local all = lists.append(lists.append({}, names), list)
  local lines, width = align(rows, all)
  if style.width and width > style.width then
    lines, width = align(rows, all, "short")
  end
  if width <= (style.width or math.huge) then
    return painted(lines, rows, style)
  end
  return table.concat(lists.map(parts_of(rows, {}, list, style.width - 2, "short"), function(part)
    lines = align(rows, part, "short")
    for r = 0, #lines do
      local row = rows[r - 1]
      local name = row and (row.footer or table.concat(lists.map(names, function(one)
        return (one.prefix or "") .. one.text(row)
      end), "  "))
      lines[r] = (name and cut_start(name, style.width) .. "\n" or "") .. "  " .. lines[r]
    end
    return painted(lines, rows, style)
  end), "\n")
end

local WIDE = 132 -- the width at which a table is split when the output is not a terminal

--- Renders a table. If it is too wide, its remaining columns continue in another table below.
---@param rows table[]
---@param names sim.compare.Column[] the columns that are repeated at the start of each table
---@param list sim.compare.Column[]
---@param style table
---@return string
function columns.render_in_parts(rows, names, list, style)
  local width = style.width or WIDE
  local fitted = lists.map(names, function(column)
    local room = style.width and width // (#names + 1) or math.maxinteger
    return { heading = column.heading, text = function(row)
      return cut_start(column.text(row), room)
    end }
  end)
  return table.concat(lists.map(parts_of(rows, fitted, list, width), function(one)
    return painted((align(rows, one)), rows, style)
  end))
end

return columns
