--- Renders the result of `test` for a terminal of 80 by 24: what ran, the key figures, the verdict
--- with its cause, and the next command. sim.show.screen prints the full result.

local accounts = require "sim.show.account"
local convergence = require "sim.checkers.convergence"
local effects = require "sim.nemesis.effects"
local format = require "sim.base.format"
local groups = require "sim.show.groups"
local header = require "sim.show.header"
local items_of = require "sim.show.account.items"
local key_figures = require "sim.show.key_figures"
local lists = require "sim.base.lists"
local measures = require "sim.show.measures"
local next_step = require "sim.show.next_step"
local pages = require "sim.show.page"
local result = require "sim.show.result"
local sorted = require "hearsay.sorted"

local one_screen = {}

local HEADER_ROWS = 2

---@param page sim.ScreenPage
---@param rank integer
---@param name string
---@param add fun(part: sim.ScreenPage)
---@return sim.ScreenPart
local function part_of(page, rank, name, add)
  local lines = page:lines_of(add)
  if lines[#lines] == "" then
    table.remove(lines)
  end
  return { lines = lines, rank = rank, name = name }
end

-- Says what the faults did, and with which errors operations failed.
---@param page sim.ScreenPage
---@param run sim.Run
local function add_faults_and_errors(page, run)
  local function add(label, texts)
    if texts[1] then
      page:paragraph(table.concat(texts, page.signs.dot),
        { lead = label .. ": ", lead_color = "dim", indent = 2 })
    end
  end
  local by_error = run.results.stats["by-error"]
  add("Faults", lists.map(accounts.of(run).faults, function(sum)
    return effects.has_any(sum) and effects.describe(sum) or nil
  end))
  add("Errors", lists.map(sorted.keys(by_error), function(name)
    return name .. " " .. format.whole(by_error[name])
  end))
end

-- Returns the items that only `test` has.
---@param run sim.Run
---@param more sim.ScreenExtras
---@return sim.AccountItem[]
local function own_items(run, more)
  local items = { { topic = "stack", rows = {}, lines = more.stack } }
  local advice = more.for_maelstrom
  if advice then
    table.insert(items, items_of.new("condition", "Note", advice.note,
      advice.command and next_step.recorded("Run it under Maelstrom", advice.command)))
  end
  for _, note in ipairs(lists.append({ run.opts.program.caveat }, run.leniencies or {})) do
    table.insert(items, items_of.new("condition", "Note", note))
  end
  if run.decision.mark == "VALID" and run.results.converged then
    table.insert(items,
      items_of.new("figure", "Converged", convergence.good(run.results.converged)))
  end
  if run.decision.mark == "VALID" and more.additions then
    table.insert(items, items_of.new("figure", "", more.additions))
  end
  return items
end

--- Returns the text of the screen, which ends with a line feed.
---@param run sim.Run
---@param style table see cli.terminal
---@param more sim.ScreenExtras
---@return string
function one_screen.render(run, style, more)
  local page, ranks = pages.new(style), result.RANKS
  local account = accounts.with(accounts.of(run), own_items(run, more))
  result.add(page, account, {
    form = "aligned", verbose_option = "--verbose", store = run.store, shows_limits = true,
    head = page:lines_of(function(part) header.add(part, run, HEADER_ROWS) end),
    figures = page:lines_of(function(part) key_figures.add(part, account) end),
    extras = {
      part_of(page, ranks.note, run.faults[1] and "faults" or "errors",
        function(part) add_faults_and_errors(part, run) end),
      part_of(page, ranks.detail, "metrics",
        function(part) measures.add_table(part, run.results.measures) end),
      part_of(page, ranks.detail, "the figures of each group",
        function(part) groups.add(part, run.results.groups) end) },
    step = next_step.of(account.next_kind, run.opts,
      { challenge = more.challenge, store = run.store }) })
  return page:text()
end

return one_screen
