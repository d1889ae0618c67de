--- Lays a story out as lines of a terminal.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local terminal = require "cli.terminal"

local layout = { COLUMNS = 80 }

local COLORS = { fault = "yellow", operation = "bold", difference = "yellow", broken = "red",
  note = "dim" }
-- the width of the time, the width of a line number, and the column where values begin
local TIME, NUMBER, VALUES = 10, 6, 48

-- Wraps a text at spaces, but keeps "1.5 s" and "x = 1" together.
---@param text string without control characters
---@param width integer
---@return string[]
local function wrap(text, width)
  local tied = text:gsub("(%d) s%f[%W]", "%1\1s"):gsub(" = ", "\1=\1")
  return lists.map(format.wrap(tied, width), function(line) return (line:gsub("\1", " ")) end)
end

-- Wraps a text, and also breaks words that are wider than a row.
---@param text string
---@param width integer
---@return string[]
local function fold(text, width)
  local rows = {}
  for _, row in ipairs(format.columns(text) <= width and { text } or wrap(text, width)) do
    while utf8.len(row) and format.columns(row) > math.max(width, 2) do
      table.insert(rows, format.start(row, math.max(width, 2)))
      row = row:sub(#rows[#rows] + 1)
    end
    table.insert(rows, row)
  end
  return rows
end

--- Formats one source line of a step, with the values that it produced. The values go beside the
--- source, or below it if there is no room. For a line that only sends a message, a lack of room
--- first shortens the values, and then drops the source.
---@param line sim.StoryLine
---@param file string? the file's label in the margin
---@param width integer
---@param style table the terminal's colours, from cli.terminal
---@return string[]
function layout.line(line, file, width, style)
  local margin = format.pad_left((file and file .. ":" or "") .. (line.line or ""), NUMBER) .. "  "
  local left, text, values = format.columns(margin), line.text, line.values
  local room, color = math.max(width - left, 20), line["is-source"] and "cyan"
  local function fits(source, beside)
    return format.columns(source) + 2 + format.columns(beside) <= room
  end
  if values and line.brief and not fits(text, values) then
    if fits(text, line.brief) then
      values = line.brief
    else
      text, values, color = values, nil, nil
    end
  end
  local parts, rows = fold(text, room), {}
  for i, part in ipairs(parts) do
    rows[i] = (i == 1 and terminal.paint(style, "dim", margin) or (" "):rep(left))
      .. (color and terminal.paint(style, color, part) or part)
  end
  if not values then
    return rows
  end
  local column = math.max(math.min(VALUES, left + room - format.columns(values)), left + 4)
  if parts[1] and fits(parts[#parts], values) then
    local gap = math.max(column - left - format.columns(parts[#parts]), 2)
    rows[#rows] = rows[#rows] .. (" "):rep(gap) .. values
    return rows
  end
  for _, part in ipairs(fold(values, left + room - column)) do
    table.insert(rows, (" "):rep(column) .. part)
  end
  return rows
end

---@param event sim.Event
---@return boolean
local function is_closing(event)
  return event.kind == "state" or event.kind == "note"
end

---@param event sim.Event
---@param width integer
---@param style table the terminal's colours, from cli.terminal
---@param letters table<string|integer, string> the files named so far, and each file's short label
---@return string[]
local function event_rows(event, width, style, letters)
  local lines, indent = {}, (" "):rep(TIME + 2)
  local function add(first, rest, text, color, is_cut)
    local room = math.max(width - #rest, 20)
    for i, whole in ipairs(wrap(text, room)) do
      local line = is_cut and format.cut(whole, room) or whole
      table.insert(lines, (i == 1 and first or rest)
        .. (color and terminal.paint(style, color, line) or line))
    end
  end
  if is_closing(event) then
    add("   ", "     ", event.text, COLORS[event.kind], true)
  else
    add(format.pad_left(format.seconds(event.time), TIME) .. "  ", indent, event.text,
      COLORS[event.kind])
  end
  for _, line in ipairs(event.lines or {}) do
    if line.file and not letters[line.file] then
      table.insert(letters, line.file)
      letters[line.file] = #letters <= 26 and string.char(96 + #letters) or line.file
      add(indent, indent, ("(%s: is %s)"):format(letters[line.file], line.file), "dim")
    end
    lists.append(lines, layout.line(line, letters[line.file], width, style))
  end
  return lines
end

---@param events sim.Event[]
---@param width integer
---@param style table the terminal's colours, from cli.terminal
---@return string[]
function layout.story(events, width, style)
  local lines, letters = {}, {}
  for i, event in ipairs(events) do
    if i > 1 and is_closing(event) and not is_closing(events[i - 1]) then
      table.insert(lines, "")
    end
    lists.append(lines, event_rows(event, width, style, letters))
  end
  return lines
end

return layout
