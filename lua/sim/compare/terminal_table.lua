--- Fits the table of a comparison (sim.compare.comparison_table) into a terminal.
---
--- A line should have its name, its important figures and its remark side by side. If they do not
--- fit, the headings get more rows, then the remarks get their short forms, and then long names
--- move to rows of their own. Only then are important figures left out. The other figures get the
--- room that is left.

local format = require "sim.base.format"
local lists = require "sim.base.lists"

---@class (exact) sim.compare.Candidate a column to fit; see sim.compare.TableColumn
---@field name string
---@field limit string?
---@field is_needed boolean
---@field is_important boolean

---@class (exact) sim.compare.FittedColumn
---@field heading string[] the lines of its heading
---@field width integer its width, with the gap before it

local terminal_table = {}

local GAP = 2
local MAX_HEADING_ROWS = 4
local MIN_NAME = 11 -- the columns that the names keep, however many figures have limits

local REMARK_COLORS = { cheapest = "VALID", tied = "VALID", close = "VALID", missed = "UNKNOWN",
  failed = "INVALID" }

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

---@param shown sim.compare.Table
---@return string # the spaces that set a line off from the title of its section
local function indent_of(shown)
  return shown.sections[1].title == "" and "" or (" "):rep(GAP)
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
  local indent = indent_of(shown)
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

-- Returns the first columns, as many as fit into `room` with headings of at most `rows` lines. The
-- cost is always among them.
---@param columns sim.compare.Candidate[]
---@param lines sim.compare.TableLine[]
---@param rows integer
---@param room integer
---@return sim.compare.FittedColumn[]
local function fitting_columns(columns, lines, rows, room)
  local fitted = {}
  for place, column in ipairs(columns) do
    local width = widest(lists.append({ column.limit },
      lists.map(lines, function(line) return line.cells[place] end)))
    local heading = heading_lines(column.name, rows, width)
    width = math.max(width, widest(heading)) + GAP
    if place > 1 and total_width(fitted) + width > room then
      break
    end
    fitted[place] = { heading = heading, width = width }
  end
  return fitted
end

-- Returns the columns that fit into `room`. Their headings get more lines only if that makes room
-- for an important column.
---@param columns sim.compare.Candidate[]
---@param lines sim.compare.TableLine[]
---@param room integer
---@return sim.compare.FittedColumn[]
local function best_columns(columns, lines, room)
  local best = fitting_columns(columns, lines, 2, room)
  for rows = 3, MAX_HEADING_ROWS do
    local fitted = fitting_columns(columns, lines, rows, room)
    if total_width(best) > room or #fitted > #best and columns[#best + 1].is_important then
      best = fitted
    end
  end
  return best
end

-- Returns the columns to show, and the width that is left for the names. It takes the first layout
-- that has room for all important columns, or else for as many of them as possible.
---@param columns sim.compare.Candidate[]
---@param lines sim.compare.TableLine[]
---@param width integer
---@param name_width integer the width of the names with their labels aligned
---@param phrase_width integer their width as phrases, which leave out a graph that a script chose
---@return sim.compare.FittedColumn[]
---@return integer
local function layout_of(columns, lines, width, name_width, phrase_width)
  local function room_for(key)
    local remark = widest(lists.map(lines, function(line) return line[key] end))
    return remark > 0 and GAP + remark or 0
  end
  local full, brief, short = room_for("remark"), room_for("brief"), math.min(name_width, MIN_NAME)
  local needed = lists.filter(columns, function(column) return column.is_needed end)
  local important = lists.filter(columns, function(column) return column.is_important end)
  local layouts = {}
  for count = #important, #needed, -1 do
    lists.append(layouts, {
      { count = count, name = name_width, remark = full },
      { count = count, name = name_width, remark = brief },
      { count = count, name = math.min(name_width, phrase_width), remark = brief },
      { count = count, name = short, remark = full },
      { count = count, name = short, remark = brief },
    })
  end
  table.insert(layouts, { count = #needed, name = short, remark = 0 })
  local fitted, left
  for place, layout in ipairs(layouts) do
    -- The other figures are not worth a shorter remark or a name on a row of its own.
    local offered = place == 1 and columns or table.move(columns, 1, layout.count, 1, {})
    fitted = best_columns(offered, lines, width - layout.name - layout.remark)
    left = width - total_width(fitted) - layout.remark
    if #fitted >= layout.count and left >= layout.name then
      break
    end
  end
  return fitted, math.min(name_width, left)
end

-- Adds a row of text, and the longest form of a line's remark that fits beside it. If no form fits,
-- the remark gets a row of its own.
---@param page sim.ScreenPage
---@param text string
---@param color string?
---@param line sim.compare.TableLine?
---@return string? footnote # the footnote that the chosen form needs
local function add_remarked(page, text, color, line)
  if not line or line.remark == "" then
    page:line(page:paint(color, (text:gsub(" +$", ""))))
    return nil
  end
  local remark_color = REMARK_COLORS[line.line.standing]
  local remark = lists.find({ line.remark, line.brief }, function(form)
    return format.columns(text .. form) + GAP <= page.room
  end)
  if remark then
    page:line(text .. (" "):rep(GAP) .. page:paint(remark_color, remark))
  else
    local indent = math.max(GAP, page.room - format.columns(line.remark))
    page:line(text)
    page:paragraph(line.remark, { lead = (" "):rep(indent), indent = indent, color = remark_color })
  end
  return remark == line.brief and line.footnote or nil
end

--- Adds the table to a page. Returns the names of the important columns and the metrics for which
--- there is no room, and the lines that repeat the limits and the headings below a long table.
---@param page sim.ScreenPage
---@param shown sim.compare.Table
---@return string[] missing
---@return string[] footer
function terminal_table.add(page, shown)
  local lines = {}
  for _, section in ipairs(shown.sections) do
    lists.append(lines, section.lines)
  end
  local names, heading = names_of(shown, lines)
  local name_width = widest(lists.append({ heading, shown.limit_label },
    lists.map(lines, function(line) return names[line] end)))
  local candidates = lists.map(shown.columns, function(column)
    return { name = format.cut(column.name, page.room - MIN_NAME - GAP), limit = column.limit,
      is_needed = column.is_needed, is_important = column.is_important }
  end)
  local phrase_width = widest(lists.append({ shown.limit_label },
    lists.map(lines, function(line) return indent_of(shown) .. line.name end)))
  local columns, name_room = layout_of(candidates, lines, page.room, name_width, phrase_width)
  local missing = {}
  if name_room < name_width then -- the labels cannot stand below their headings
    heading, missing[1] = "", shown.unnamed
    for _, line in ipairs(lines) do
      names[line] = indent_of(shown) .. line.name
    end
  end

  local footnotes = {}
  local function add_line(part, name, cell_of, color, line)
    if format.columns(name) > name_room then
      local lead = name:match("^ *")
      part:paragraph(name:sub(#lead + 1), { lead = lead, color = color, indent = #lead + GAP })
      name = ""
    end
    local text = format.pad(name, name_room)
    for place, column in ipairs(columns) do
      text = text .. format.pad_left(cell_of(place) or "", column.width)
    end
    lists.append(footnotes, { add_remarked(part, text, color, line) })
  end

  local rows = math.max(table.unpack(lists.map(columns, function(one) return #one.heading end)))
  local headings = page:lines_of(function(part)
    for row = 1, rows do
      add_line(part, row == rows and heading or "", function(place)
        local words = columns[place].heading
        return words[#words - rows + row]
      end, "bold")
    end
  end)
  local limits = page:lines_of(function(part)
    if shown.limit_label then
      add_line(part, shown.limit_label, function(at) return shown.columns[at].limit end, "dim")
    end
  end)
  lists.append(lists.append(page.lines, headings), limits)
  for _, section in ipairs(shown.sections) do
    page:paragraph(section.title, { color = "bold", indent = 2 * GAP })
    for _, line in ipairs(section.lines) do
      add_line(page, names[line], function(place) return line.cells[place] end, nil, line)
    end
  end
  for _, footnote in ipairs(lists.distinct(footnotes)) do
    page:paragraph(footnote, { color = "dim" })
  end
  for place = #columns + 1, #shown.columns do
    local column = shown.columns[place]
    if column.is_important or column.figure.measure then
      table.insert(missing, column.name)
    end
  end
  return missing, lists.append(limits, headings)
end

return terminal_table
