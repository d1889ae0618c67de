--- Draws a table of figures (sim.show.account.figures) beside their limits. `test`, `watch` and
--- `challenge` all use it, each with its own columns.

local format = require "sim.base.format"
local lists = require "sim.base.lists"

---@class (exact) sim.FigureColumn
---@field headings string[] the heading, which may have several lines
---@field width integer
---@field cell fun(figure: sim.Figure): string?
---@field color string?

---@class (exact) sim.FigureTable
---@field title string the heading of the column of names
---@field name_width integer
---@field name fun(figure: sim.Figure): string
---@field columns sim.FigureColumn[]
---@field after (fun(figure: sim.Figure): string, integer)? returns a coloured text that follows the
---   last column, and its width
---@field has_remarks boolean? true to say how a figure misses its limit, if there is room

local key_figures = {}

local NAME, CELL = 28, 13 -- the widths of the name column and of a value column
local NARROW_CELL = 9 -- the width of a value column in a terminal of under 70 columns

---@param page sim.ScreenPage
---@param form sim.FigureTable
---@return sim.FigureColumn[] # the columns that fit, and at least the first
local function fitting_columns(page, form)
  local used = form.name_width
  return lists.filter(form.columns, function(column)
    used = used + column.width
    return used <= page.room or column == form.columns[1]
  end)
end

-- Returns a line of the table, and its width. A wide first cell may use the free space after a
-- short name.
---@param page sim.ScreenPage
---@param name string
---@param name_width integer
---@param columns sim.FigureColumn[]
---@param text_of fun(column: sim.FigureColumn): string?
---@return string
---@return integer
local function line_of(page, name, name_width, columns, text_of)
  local line = format.cut(name, name_width)
  local used, goal = format.columns(line), name_width
  for _, column in ipairs(columns) do
    local text = text_of(column) or ""
    goal = goal + column.width
    if text ~= "" then
      local gap = math.max(1, goal - used - format.columns(text))
      line = line .. (" "):rep(gap) .. page:paint(column.color, text)
      used = used + gap + format.columns(text)
    end
  end
  return line, used
end

--- Adds a table of figures to a page. Adds nothing if there are no figures.
---@param page sim.ScreenPage
---@param figures sim.Figure[]
---@param form sim.FigureTable
function key_figures.add_table(page, figures, form)
  if not figures[1] then
    return
  end
  local columns, rows = fitting_columns(page, form), 0
  local name_width = math.min(form.name_width, page.room - columns[1].width)
  for _, column in ipairs(columns) do
    rows = math.max(rows, #column.headings)
  end
  for row = 1, rows do
    page:line(page:paint("bold", (line_of(page, row == rows and form.title or "", name_width,
      columns, function(column) return column.headings[#column.headings - rows + row] end))))
  end
  for _, figure in ipairs(figures) do
    local line, used = line_of(page, form.name(figure), name_width, columns, function(column)
      return column.cell(figure)
    end)
    local after, after_width = "", 0
    if form.after then
      after, after_width = form.after(figure)
    end
    if used + after_width <= page.room then
      line, used = line .. after, used + after_width
    end
    local remark = form.has_remarks and figure.remark
    if remark and used + 1 + #remark <= page.room then
      line = line .. (" "):rep(math.min(3, page.room - used - #remark))
        .. page:paint("UNKNOWN", remark)
    end
    page:line(line)
  end
end

--- Adds the key figures of an account, as `test` shows them.
---@param page sim.ScreenPage
---@param account sim.Account
function key_figures.add(page, account)
  local cell = page.width < 70 and NARROW_CELL or CELL
  local columns = { { headings = { "this run" }, width = cell,
    cell = function(figure) return figure.text .. figure.unit end } }
  if account.challenge then
    table.insert(columns, { headings = { "limit" }, width = cell,
      cell = function(figure) return figure.limit and figure.limit .. figure.unit end })
  end
  key_figures.add_table(page, account.figures, {
    title = account.challenge and "Challenge " .. account.challenge or "Figures",
    name_width = math.min(NAME, page.room - 2 * cell), columns = columns, has_remarks = true,
    name = function(figure) return "  " .. figure.name end })
end

return key_figures
