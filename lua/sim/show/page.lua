--- Cleans and wraps all text of a result. A page collects the lines of a screen while the
--- screen is being built. A pipe or a file gets the page of a terminal with 80 columns.
---
--- Text is broken only at spaces. A word that is longer than a line, such as a path, gets a line of
--- its own, which the terminal then wraps. So it can still be copied.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local terminal = require "cli.terminal"

---@class sim.ScreenPage: sim.BreakdownStyle
---@field lines string[]
---@field width integer the number of columns
---@field margin string the spaces before each line
---@field room integer the number of columns that a line may take after the margin
---@field is_verbose boolean? whether the user has asked for all details
---@field signs table the symbols to use, such as ✔, or their ASCII forms (cli.terminal)
---@field color boolean? whether the page uses colours
---@field paint fun(self: sim.ScreenPage, color: string?, text: string): string
local Page = { paint = terminal.paint }
Page.__index = Page

---@class (exact) sim.PageForm
---@field margin integer? the number of spaces before each line; default: 1

---@class (exact) sim.Paragraph the options of a paragraph
---@field color string?
---@field lead string? a text before the first word, which is not wrapped
---@field lead_color string?
---@field indent integer? the column at which all lines but the first begin
---@field max_rows integer? the number of lines after which the text is cut
---@field last_word string? a path to append, which is not broken even if it has spaces

local pages = {
  INDENT = 19, -- the column at which the text beside a label begins
  WIDTH = 80, -- the most columns that a page takes
  ROWS = 23, -- the rows of a screen, without the row of the shell's prompt
}

local WIDTH, NARROWEST = pages.WIDTH, 40
local INDENT, CELL = pages.INDENT, 10
local UNBOUNDED = 1 << 30 -- a width at which no line is wrapped

--- Returns an empty page, which uses from 40 to 80 columns.
---@param style {color: boolean?, ascii: boolean?, width: integer?, is_verbose: boolean?} see
---   cli.terminal
---@param form sim.PageForm?
---@return sim.ScreenPage
function pages.new(style, form)
  local margin = form and form.margin or 1
  local width = math.max(NARROWEST, math.min(WIDTH, style.width or WIDTH))
  return setmetatable({ lines = {}, color = style.color, signs = terminal.signs(style),
    is_verbose = style.is_verbose, width = width, margin = (" "):rep(margin),
    room = width - margin - 1 }, Page)
end

--- Prints a message to standard error, after whatever standard output still holds. In a log, the
--- message stays on one line.
---@param text string
function pages.complain(text)
  local columns = terminal.columns(2)
  local page = pages.new({ width = columns }, { margin = 0 })
  page.room = columns and page.room or UNBOUNDED
  page:paragraph(text, { indent = 2 })
  io.stdout:flush()
  io.stderr:write(page:text())
end

-- Breaks a text into clean lines. A text that fits keeps its spaces.
---@param text string
---@param first integer the number of columns for the first line
---@param rest integer the number of columns for the other lines
---@param last_word string?
---@return string[]
local function wrap(text, first, rest, last_word)
  text = format.clean((text:gsub("[\t\r\n]", " ")))
  local fits = format.columns(text) <= first and text:find("%S")
  local words = fits and { (text:gsub(" +$", "")) } or lists.matches(text, "%S+")
  local lines = {}
  for _, word in ipairs(lists.append(words, { last_word and format.clean(last_word) })) do
    local joined = lines[1] and lines[#lines] .. " " .. word
    if joined and format.columns(joined) <= (lines[2] and rest or first) then
      lines[#lines] = joined
    else
      table.insert(lines, word)
    end
  end
  return lines
end

---@param text string? the text of the line; nil for an empty line
function Page:line(text)
  table.insert(self.lines, text and self.margin .. text or "")
end

--- Adds lines that are already wrapped and coloured.
---@param lines string[]
function Page:add(lines)
  for _, line in ipairs(lines) do
    self:line(line ~= "" and line or nil)
  end
end

function Page:rule()
  self:line(self:paint("dim", self.signs.rule:rep(self.room)))
end

--- Cleans a text and wraps it. Returns whether the text was cut.
---@param text string
---@param how sim.Paragraph?
---@return boolean is_cut
function Page:paragraph(text, how)
  how = how or {}
  local lead, indent = format.clean(how.lead or ""), how.indent or 0
  if format.columns(lead) > self.room then -- a long label is wrapped like the text
    text, lead = lead .. text, ""
  end
  local lines = wrap(text, self.room - format.columns(lead), self.room - indent, how.last_word)
  local count = math.min(#lines, how.max_rows or #lines)
  if count < #lines then
    lines[count] = format.cut(lines[count] .. " " .. lines[count + 1],
      self.room - (count == 1 and format.columns(lead) or indent))
  end
  local label, gap = lead:match("^(.-)( *)$")
  local painted = (label == "" and "" or self:paint(how.lead_color, label))
  if label ~= "" and (not lines[1] or format.columns(lead .. lines[1]) > self.room) then
    self:line(painted)
    painted, gap = "", (" "):rep(indent)
  end
  for i = 1, count do
    local left = i == 1 and painted .. gap or (" "):rep(indent)
    if format.columns(lines[i]) > self.room - indent and (i > 1 or painted == "") then
      left = "" -- a long word needs all the room
    end
    self:line(left .. self:paint(how.color, lines[i]))
  end
  return count < #lines
end

--- Adds a label, and beside it a text that may take several lines.
---@param label string
---@param text string
---@param how {color: string?, indent: integer?, last_word: string?}? by default, the text begins at
---   the column pages.INDENT
function Page:row(label, text, how)
  how = how or {}
  local indent = how.indent or INDENT
  if format.columns(label) >= indent then
    self:paragraph(label, { color = "dim" })
    label = ""
  end
  self:paragraph(text, { lead = format.pad(label, indent), lead_color = "dim", indent = indent,
    color = how.color, last_word = how.last_word })
end

--- Adds short phrases with a dot between them, and breaks lines between phrases. If that takes more
--- than `max_rows` rows, it breaks them at any space and cuts the rest.
---@param phrases string[]
---@param color string?
---@param max_rows integer?
function Page:phrases(phrases, color, max_rows)
  local texts, dot = {}, self.signs.dot
  for _, phrase in ipairs(phrases) do
    if texts[1] and format.columns(texts[#texts] .. dot .. phrase) <= self.room then
      texts[#texts] = texts[#texts] .. dot .. phrase
    else
      table.insert(texts, phrase)
    end
  end
  local lines = self:lines_of(function(part)
    for _, text in ipairs(texts) do
      part:paragraph(text, { color = color })
    end
  end)
  if #lines <= (max_rows or #lines) then
    lists.append(self.lines, lines)
  else
    self:paragraph(table.concat(phrases, dot), { color = color, max_rows = max_rows })
  end
end

--- Adds a command in lines that can be copied, below its heading if it has any.
---@param step sim.NextStep
function Page:command(step)
  self:paragraph(step.heading or "", { color = "dim" })
  for _, part in ipairs(format.shell_lines(format.clean(step.command), self.room - 1)) do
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
      self:line(self:paint(color, format.cut(label, self.room)))
      label = ""
    end
    self:line(self:paint(color, format.pad(label, INDENT)) .. text)
  end
  self:line()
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

--- Returns the text of the page. Each line ends with a line feed.
---@return string
function Page:text()
  return self.lines[1] and table.concat(self.lines, "\n") .. "\n" or ""
end

--- Returns the number of terminal rows that lines take.
---@param lines string[] the lines, which may have colour codes and be wider than the page
---@return integer
function Page:rows(lines)
  local rows, width = 0, self.width
  for _, line in ipairs(lines) do
    rows = rows + math.max(1, math.ceil(format.columns((line:gsub("\27%[[%d;]*m", ""))) / width))
  end
  return rows
end

return pages
