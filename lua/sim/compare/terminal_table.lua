--- Fits the table of a comparison (sim.compare.comparison_table) into a terminal.
---
--- The cost and the figures with limits get their room first. The other figures get what the names
--- and the remarks leave. A name or a remark that does not fit beside the figures has a line of its
--- own.

local format = require "sim.base.format"
local lists = require "sim.base.lists"

---@class (exact) sim.compare.FittedColumn
---@field place integer the column's index in the table
---@field heading string[] the lines of its heading
---@field width integer its width, with the gap before it

local terminal_table = {}

local GAP = 2
local MAX_HEADING_ROWS = 4
local MIN_COLUMNS = 3 -- headings get more lines if fewer columns would fit
local MIN_NAME = 11 -- the columns that the names keep, however many figures have limits

local REMARK_COLORS = { cheapest = "VALID", tied = "VALID", missed = "UNKNOWN", failed = "INVALID" }

---@param texts string[]
---@return integer
local function widest(texts)
  local width = 0
  for _, text in ipairs(texts) do
    width = math.max(width, format.columns(text))
  end
  return width
end

-- Breaks a heading into at most `rows` lines, which are as short as possible but may take `width`.
---@param name string
---@param rows integer
---@param width integer
---@return string[]
local function heading_lines(name, rows, width)
  local lines = {}
  for word in name:gmatch("%S+") do
    if lines[1] and format.columns(lines[#lines] .. " " .. word) <= width then
      lines[#lines] = lines[#lines] .. " " .. word
    else
      table.insert(lines, word)
    end
  end
  return #lines <= rows and lines or heading_lines(name, rows, width + 1)
end

-- Returns the name of each line, with its labels aligned, and the heading of those names.
---@param shown sim.compare.Table
---@param lines sim.compare.TableLine[]
---@return table<sim.compare.TableLine, string>
---@return string
local function names_of(shown, lines)
  local widths, names = {}, {}
  for i in ipairs(lines[1].labels) do
    widths[i] = widest(lists.append({ shown.headings[i] },
      lists.map(lines, function(line) return line.labels[i] end)))
  end
  local function joined(cells)
    local padded = {}
    for i, cell in ipairs(cells) do
      padded[i] = i < #cells and format.pad(cell, widths[i]) or cell
    end
    return table.concat(padded, (" "):rep(GAP))
  end
  local indent = shown.sections[1].title == "" and "" or "  "
  for _, line in ipairs(lines) do
    names[line] = indent .. joined(line.labels)
  end
  return names, (shown.headings[2] and indent or "") .. joined(shown.headings)
end

---@param columns sim.compare.FittedColumn[]
---@return integer
local function total_width(columns)
  local total = 0
  for _, column in ipairs(columns) do
    total = total + column.width
  end
  return total
end

-- Returns the columns that fit if their headings have at most `rows` lines. The needed columns may
-- take `room.needed`. Further columns follow while all of them stay within `room.spare`.
---@param shown sim.compare.Table
---@param lines sim.compare.TableLine[]
---@param rows integer
---@param room {needed: integer, spare: integer}
---@return sim.compare.FittedColumn[]
local function fitting_columns(shown, lines, rows, room)
  local fitted = {}
  for place, column in ipairs(shown.columns) do
    local width = widest(lists.append({ column.limit },
      lists.map(lines, function(line) return line.cells[place] end)))
    local heading = heading_lines(format.cut(column.name, room.needed - GAP), rows, width)
    width = math.max(width, widest(heading)) + GAP
    local available = column.is_needed and room.needed or room.spare
    if place > 1 and total_width(fitted) + width > available then
      break
    end
    fitted[place] = { place = place, heading = heading, width = width }
  end
  return fitted
end

---@param column sim.compare.TableColumn
---@param place integer
---@return boolean
local function is_important(column, place)
  return column.is_needed or place <= MIN_COLUMNS
end

-- Returns the columns to show. To make room for an important column, the headings get more lines,
-- and if that is not enough, long remarks move to lines of their own.
---@param shown sim.compare.Table
---@param lines sim.compare.TableLine[]
---@param width integer
---@param name_width integer
---@return sim.compare.FittedColumn[]
local function columns_to_show(shown, lines, width, name_width)
  local remark_width = widest(lists.map(lines, function(line) return line.remark end))
  local best = {}
  for _, reserved in ipairs({ remark_width, math.min(remark_width, #"cheapest") }) do
    local room = { needed = width - math.min(name_width, MIN_NAME),
      spare = width - name_width - (reserved > 0 and GAP + reserved or 0) }
    for rows = 2, MAX_HEADING_ROWS do
      local fitted = fitting_columns(shown, lines, rows, room)
      if #fitted > #best and is_important(shown.columns[#best + 1], #best + 1) then
        best = fitted
      end
    end
  end
  return best
end

--- Adds the table to a page. Returns the names of the important columns and the metrics for which
--- there is no room.
---@param page sim.ScreenPage
---@param shown sim.compare.Table
---@return string[]
function terminal_table.add(page, shown)
  local lines = {}
  for _, section in ipairs(shown.sections) do
    lists.append(lines, section.lines)
  end
  local names, heading = names_of(shown, lines)
  local name_width = widest(lists.append({ heading, shown.limit_label },
    lists.map(lines, function(line) return names[line] end)))
  local columns = columns_to_show(shown, lines, page.room, name_width)
  name_width = math.min(name_width, page.room - total_width(columns))

  local function add_line(name, cell_of, color, line)
    if format.columns(name) > name_width then
      page:paragraph(name, { color = color, indent = GAP })
      name = ""
    end
    local text = format.pad(name, name_width) .. table.concat(lists.map(columns, function(column)
      return format.pad_left(cell_of(column) or "", column.width)
    end))
    local remark, gap = line and line.remark or "", (" "):rep(GAP)
    local remark_color = line and REMARK_COLORS[line.line.standing]
    if remark ~= "" and format.columns(text .. gap .. remark) <= page.room then
      page:line(page:paint(color, text) .. gap .. page:paint(remark_color, remark))
    else
      page:line(page:paint(color, (text:gsub(" +$", ""))))
      local indent = math.max(GAP, page.room - format.columns(remark))
      page:paragraph(remark, { lead = (" "):rep(indent), indent = indent, color = remark_color })
    end
  end

  local rows = math.max(table.unpack(lists.map(columns, function(one) return #one.heading end)))
  for row = 1, rows do
    add_line(row == rows and heading or "", function(column)
      return column.heading[#column.heading - rows + row]
    end, "bold")
  end
  if shown.limit_label then
    add_line(shown.limit_label, function(one) return shown.columns[one.place].limit end, "dim")
  end
  for _, section in ipairs(shown.sections) do
    page:paragraph(section.title, { color = "bold", indent = 2 * GAP })
    for _, line in ipairs(section.lines) do
      add_line(names[line], function(column) return line.cells[column.place] end, nil, line)
    end
  end
  local missing = {}
  for place = #columns + 1, #shown.columns do
    local column = shown.columns[place]
    if is_important(column, place) or column.figure.measure then
      table.insert(missing, column.name)
    end
  end
  return missing
end

return terminal_table
