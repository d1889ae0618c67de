--- Aligns the rows of compare in columns, for a terminal of any width.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local rows_of = require "sim.compare.rows"
local terminal = require "cli.terminal"

local columns = {}

---@class sim.compare.Column
---@field heading string
---@field short? string the heading on a narrow terminal
---@field csv? string the heading in CSV
---@field text fun(row: table): string
---@field is_number? boolean

--- A column with a text of each row.
---@param heading string
---@param key string
---@return sim.compare.Column
function columns.of_text(heading, key)
  return { heading = heading, text = function(row) return format.clean(row[key]) end }
end

--- The columns that name a row.
columns.NAMES = { columns.of_text("script", "script"),
  { heading = "topology", text = function(row) return format.clean(rows_of.topology(row)) end } }

-- Returns the lines, beginning with the headings, and their width.
---@param rows table[]
---@param list sim.compare.Column[]
---@param headings? "short"
---@return string[]
---@return integer
local function align(rows, list, headings)
  local lines, total = {}, -2
  for _, one in ipairs(list) do
    local cells, width = { headings == "short" and one.short or one.heading }, 0
    for _, cell in ipairs(lists.append(cells, lists.map(rows, one.text))) do
      width = math.max(width, format.columns(cell))
    end
    for r, cell in ipairs(cells) do
      lines[r] = (lines[r] and lines[r] .. "  " or "")
        .. (one.is_number and format.pad_left or format.pad)(cell, width)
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
    local is_strong = r == 1 or rows[r - 1].limits == "best"
    lines[r] = terminal.paint(style, is_strong and "bold", (line:gsub(" +$", "")))
  end
  return table.concat(lines, "\n") .. "\n"
end

--- A table in which each row takes two lines, if one is too wide for the terminal.
---@param rows table[]
---@param list sim.compare.Column[] after the names
---@param style table `color`, `width`: see cli.terminal
---@return string
function columns.render(rows, list, style)
  local lines, width = align(rows, lists.append(lists.append({}, columns.NAMES), list))
  if width > (style.width or math.huge) then
    lines = align(rows, list, "short")
    for r, line in ipairs(lines) do
      local row = rows[r - 1]
      lines[r] = (row and format.clean(row.script .. "  " .. rows_of.topology(row)) .. "\n  "
        or "  ") .. line
    end
  end
  return painted(lines, rows, style)
end

local WIDE = 132 -- columns at which a table goes on below, if the output is no terminal

--- A table that goes on below with its other columns, if it is too wide.
---@param rows table[]
---@param names sim.compare.Column[] that each part begins with
---@param list sim.compare.Column[]
---@param style table
---@return string
function columns.render_in_parts(rows, names, list, style)
  local parts, part = {}, lists.append({}, names)
  for _, column in ipairs(list) do
    part[#part + 1] = column
    if #part > #names + 1 and select(2, align(rows, part)) > (style.width or WIDE) then
      part[#part] = nil
      parts[#parts + 1], part = part, lists.append(lists.append({}, names), { column })
    end
  end
  parts[#parts + 1] = part
  return table.concat(lists.map(parts, function(one)
    return painted((align(rows, one)), rows, style)
  end))
end

return columns
