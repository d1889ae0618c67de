--- Writes one item of an account (sim.show.account), or one command, onto a page.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local rows_of = require "sim.diagnosis.rows"

---@class (exact) sim.ItemForm
---@field store string? the folder of the stored run, which has the nodes' logs
---@field indent integer the column at which the headline begins

local item_lines = {}

local INDENT = 2 -- indents all lines of an item but the first
local TIME = 12 -- the column at which the text of an event begins
local SOURCE_INDENT, SOURCE_ROWS = 3, 3 -- for one quoted source line
-- the colour of a label, by the severity of its row
local LABEL_COLORS = { limit = "UNKNOWN", warning = "UNKNOWN", error = "INVALID" }

---@param page sim.ScreenPage
---@param event sim.RowEvent|sim.LossEvent
local function add_event(page, event)
  page:paragraph(event.text, { lead_color = "dim", indent = TIME,
    lead = format.pad_left(format.seconds(event.time_us * 1000), TIME - 2) .. "  " })
end

---@param page sim.ScreenPage
---@param row sim.Row
---@param label string
---@param is_first boolean
---@param form sim.ItemForm
local function add_row(page, row, label, is_first, form)
  local text = rows_of.text(row)
  local log = form.store and row.log and ("(%s/%s)"):format(form.store, row.log) or nil
  if row.event then
    add_event(page, row.event)
  elseif label ~= "" then
    page:paragraph(text, { lead = label .. ": ", indent = INDENT, last_word = log,
      lead_color = LABEL_COLORS[row.severity] or "dim" })
  else
    local indent = is_first and 0 or INDENT
    page:paragraph(text, { lead = (" "):rep(indent), indent = indent, last_word = log })
  end
end

---@param page sim.ScreenPage
---@param known sim.KnownCause
---@param form sim.ItemForm
local function add_known(page, known, form)
  for _, quoted in ipairs(known.source) do
    page:paragraph((quoted:gsub("^%S+:(%d+ | )", "%1")),
      { lead = (" "):rep(SOURCE_INDENT), indent = SOURCE_INDENT, max_rows = SOURCE_ROWS })
  end
  local log = form.store and known.log and form.store .. "/" .. known.log
  page:paragraph(known.sentence .. (log and " The traceback is in" or ""),
    { lead = (" "):rep(form.indent), indent = form.indent, last_word = log })
end

---@param page sim.ScreenPage
---@param item sim.AccountItem
---@param form sim.ItemForm
local function add_timeline(page, item, form)
  page:paragraph(item.timeline.title)
  for _, event in ipairs(item.timeline.events) do
    add_event(page, event)
  end
  for _, row in ipairs(page.is_verbose and item.rows or {}) do
    if row.depth == "all" then -- the timeline tells only the first example
      add_row(page, row, row.label, false, form)
    end
  end
end

--- Adds a command with its heading. They share a line if they fit.
---@param page sim.ScreenPage
---@param step sim.NextStep
function item_lines.step(page, step)
  local heading, command = step.heading and step.heading .. ":", step.command
  if heading and format.columns(heading .. "  " .. command) <= page.room then
    page:paragraph(command, { lead = heading .. "  ", lead_color = "dim" })
  else
    page:command({ heading = heading, command = command })
  end
end

---@param page sim.ScreenPage
---@param item sim.AccountItem
---@param form sim.ItemForm
local function add_rows(page, item, form)
  local rows = lists.filter(item.rows, function(row) return page.is_verbose or not row.depth end)
  for i, row in ipairs(rows) do -- the first row that is shown gets the item's label
    add_row(page, row, (i == 1 and item.rows[1] or row).label, i == 1, form)
  end
  for _, line in ipairs(item.lines or {}) do
    page:paragraph(line, { lead = (" "):rep(rows[1] and INDENT or 0), indent = 2 * INDENT })
  end
  if item.step then
    item_lines.step(page, item.step)
  end
end

--- Returns whether an item is shown directly below the headline, and indented like it.
---@param page sim.ScreenPage
---@param item sim.AccountItem
---@return boolean
function item_lines.continues_headline(page, item)
  return item.topic == "reason" or item.known ~= nil and not page.is_verbose
end

--- Adds an item. Only a verbose page gets an item that another item explains.
---@param page sim.ScreenPage
---@param item sim.AccountItem
---@param form sim.ItemForm
function item_lines.add(page, item, form)
  if item.explained_by and not page.is_verbose then
    return
  elseif item_lines.continues_headline(page, item) then
    add_known(page, item.known or { source = {}, sentence = item.rows[1].text }, form)
  elseif item.timeline then
    add_timeline(page, item, form)
  else
    add_rows(page, item, form)
  end
end

return item_lines
