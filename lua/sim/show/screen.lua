--- Renders the result of `test`: what ran, the key figures, the verdict with its cause, and the
--- next command. With --verbose, it also has the tables of sim.show.details.

local accounts = require "sim.show.account"
local blind_spots = require "sim.workloads.blind_spots"
local convergence = require "sim.checkers.convergence"
local details = require "sim.show.details"
local effects = require "sim.nemesis.effects"
local faults = require "sim.nemesis.faults"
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
local workloads = require "sim.workloads"

---@class sim.ScreenExtras what the command adds to the screen of a run
---@field challenge string? the name that --challenge gave
---@field for_maelstrom sim.MaelstromAdvice? if Maelstrom could not run the test as it was typed
---@field stack string[]? the lines of the stack of a program that has crashed
---@field additions string? says what `challenge` would add to this run

local screen = {}

local HEADER_ROWS = 2
local MAX_NAMED = 5 -- restarted nodes

-- Names the nodes that were restarted because of their disks, unless the fault counts that itself.
---@param run sim.Run
---@return string?
local function describe_restarts(run)
  local ids = {}
  for _, window in ipairs(run.faults) do
    local fault = faults.traits(window.fault)
    if fault.strikes == "disks" and (fault.effect or {}).noun ~= "node" then
      lists.append(ids, lists.map(window.absences or {}, function(absence)
        return absence.to_us and absence.node
      end))
    end
  end
  return ids[1] and "restarted " .. format.list(lists.distinct(ids), MAX_NAMED, format.clean)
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
  add("Faults", lists.append(lists.map(accounts.of(run).faults, function(sum)
    return effects.has_any(sum) and effects.describe(sum) or nil
  end), { describe_restarts(run) }))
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
  local caveat = run.opts.program and run.opts.program.caveat
  for _, note in ipairs(lists.append({ caveat }, run.leniencies or {})) do
    table.insert(items, items_of.new("condition", "Note", note))
  end
  local blind = run.decision.valid ~= false
    and blind_spots.describe(blind_spots.of(run, workloads.get(run.workload)))
  lists.append(items, { blind and items_of.new("condition", "Blind spots", blind) or nil })
  if run.decision.mark == "VALID" and run.results.converged then
    table.insert(items,
      items_of.new("figure", "Converged", convergence.good(run.results.converged)))
  end
  if run.decision.mark == "VALID" and more.additions then
    table.insert(items, items_of.new("figure", "", more.additions))
  end
  return items
end

-- Returns the lines of each table that has any.
---@param page sim.ScreenPage
---@param run sim.Run
---@return string[][]
local function tables_of(page, run)
  local adders = {
    function(part) key_figures.add(part, accounts.of(run)) end,
    function(part) add_faults_and_errors(part, run) end,
    function(part) measures.add_table(part, run.results.measures) end,
    function(part) groups.add(part, run.results.groups) end,
    page.is_verbose and function(part) details.add(part, run) end or nil,
  }
  return lists.map(adders, function(add)
    local lines = page:lines_of(add)
    if lines[#lines] == "" then
      table.remove(lines)
    end
    return lines[1] and lines or nil
  end)
end

--- Returns the text of the screen, which ends with a line feed.
---@param run sim.Run
---@param style table see cli.terminal
---@param more sim.ScreenExtras?
---@return string
function screen.render(run, style, more)
  more = more or {}
  local page, account = pages.new(style), accounts.with(accounts.of(run), own_items(run, more))
  local missed = accounts.find(account, "missed limit")
  header.add(page, run, not page.is_verbose and HEADER_ROWS or nil)
  result.add(page, account, { figures = tables_of(page, run), store = run.store,
    shows_limits = not page.is_verbose,
    breakdown = page.is_verbose and { spread = run.results.spread, has_time = true,
      has_messages = true, has_all_types = true,
      limits = missed and missed.breakdown and missed.breakdown.limits } or nil,
    step = next_step.of(account.next_kind, run.opts,
      { challenge = more.challenge, store = run.store }) })
  return page:text()
end

return screen
