--- A page collects the lines of a screen while the screen is being built. Each line of text begins
--- with a space.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local terminal = require "cli.terminal"

---@class sim.ScreenPage: sim.BreakdownStyle
---@field lines string[]
---@field width integer the number of columns, from 40 to 80
---@field signs table the symbols to use, such as ✔, or their ASCII forms (cli.terminal)
---@field color boolean? whether the page uses colours
---@field paint fun(self: sim.ScreenPage, color: string?, text: string): string
local Page = { paint = terminal.paint }
Page.__index = Page

local pages = {
  INDENT = 19, -- the column at which the text beside a label begins
}

local WIDTH, NARROWEST = 80, 40
local INDENT, CELL = pages.INDENT, 10

--- Returns an empty page.
---@param style {color: boolean?, ascii: boolean?, width: integer?} see cli.terminal
---@return sim.ScreenPage
function pages.new(style)
  return setmetatable({ lines = {}, color = style.color, signs = terminal.signs(style),
    width = math.max(NARROWEST, math.min(WIDTH, style.width or WIDTH)) }, Page)
end

--- Breaks a text into lines, and cuts it after `max_rows` lines. A word that is longer than a line,
--- such as a path, is split, so that the terminal does not add rows of its own.
---@param text string
---@param width integer
---@param max_rows integer?
---@return string[]
function pages.wrap(text, width, max_rows)
  local lines = {}
  for _, line in ipairs(format.wrap(text, width)) do
    while format.columns(line) > width do
      local at = utf8.len(line) and utf8.offset(line, width + 1) or width + 1
      table.insert(lines, line:sub(1, at - 1))
      line = line:sub(at)
    end
    table.insert(lines, line)
  end
  if max_rows and #lines > max_rows then
    lines[max_rows] = format.cut(lines[max_rows] .. " " .. lines[max_rows + 1], width)
    return table.move(lines, 1, max_rows, 1, {})
  end
  return lines
end

---@param text string? the text of the line; nil for an empty line
function Page:line(text)
  table.insert(self.lines, text and " " .. text or "")
end

--- Adds lines that are already wrapped and coloured.
---@param lines string[]
function Page:add(lines)
  for _, line in ipairs(lines) do
    self:line(line)
  end
end

function Page:rule()
  self:line(self:paint("dim", self.signs.rule:rep(self.width - 2)))
end

--- Adds a text that is wrapped to the full width of the page.
---@param text string
---@param color string?
---@param max_rows integer?
function Page:paragraph(text, color, max_rows)
  self:add(lists.map(pages.wrap(text, self.width - 2, max_rows), function(line)
    return self:paint(color, line)
  end))
end

--- Adds a label, and beside it a text that may take several lines.
---@param label string
---@param text string
---@param color string?
---@param label_color string?
function Page:row(label, text, color, label_color)
  if format.columns(label) >= INDENT then
    self:line(self:paint(label_color or "dim", label))
    label = ""
  end
  for i, part in ipairs(format.wrap(text, self.width - INDENT - 2)) do
    local left = self:paint(label_color or "dim", format.pad(i == 1 and label or "", INDENT))
    self:line(left .. self:paint(color == "yellow" and "UNKNOWN" or color, part))
  end
end

--- Calls `add` with an empty copy of the page, and returns the lines that it adds. The page itself
--- does not change.
---@param add fun(part: sim.ScreenPage)
---@return string[]
function Page:lines_of(add)
  local part = setmetatable({ lines = {} }, { __index = self })
  add(part)
  return part.lines
end

--- Adds a heading, and below it a command in lines that can be copied.
---@param heading string
---@param command string
function Page:command(heading, command)
  self:line(self:paint("dim", heading))
  for _, part in ipairs(format.shell_lines(command, self.width - 3)) do
    self:line("  " .. part)
  end
end

--- Adds a table. Each row has a label and as many right-aligned cells as fit. The first row is the
--- heading. A long label has a line of its own.
---@param rows string[][]
---@param strong integer? the index of the row that is bold
function Page:cells(rows, strong)
  for i, cells in ipairs(rows) do
    local parts, last = {}, math.min(#cells, 1 + (self.width - 1 - INDENT) // CELL)
    for at = 2, last do
      -- 10,000,000 and above fit only without commas
      local cell = #cells[at] < CELL and cells[at] or cells[at]:gsub(",", "")
      parts[at - 1] = " " .. format.pad_left(cell, CELL - 1)
    end
    local text = self:paint(i == 1 and "dim" or i == strong and "bold" or nil, table.concat(parts))
    local label, color = cells[1], i == 1 and "bold" or "dim"
    if format.columns(label) > INDENT then
      self:line(self:paint(color, format.cut(label, self.width - 2)))
      label = ""
    end
    self:line(self:paint(color, format.pad(label, INDENT)) .. text)
  end
  self:line()
end

return pages
