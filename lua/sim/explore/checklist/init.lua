--- The checklist: each role is struck alone by each everyday fault that it must survive, briefly
--- and for long. An item is one such run, and a cell (sim.verdict.cells) has the items of one role
--- and one column. Its variations (sim.explore.checklist.dimensions) add more items, and so
--- do a fault inside a fault (sim.explore.checklist.nested) and the outages around slow timers
--- (sim.explore.checklist.slow).

local cells_of = require "sim.verdict.cells"
local columns = require "sim.explore.checklist.columns"
local faults = require "sim.nemesis.faults"
local leader = require "sim.nemesis.leader"
local lists = require "sim.base.lists"
local nested = require "sim.explore.checklist.nested"
local plans = require "sim.explore.plan"
local slow = require "sim.explore.checklist.slow"
local timeouts = require "sim.calibration.timeouts"
local variations = require "sim.explore.checklist.variations"

---@class sim.Item
---@field role string
---@field column string
---@field is_long boolean
---@field window sim.Scheduled
---@field any_of string[]? the window strikes one of these nodes, and any other would do
---@field file string? the kind of file that the window strikes
---@field restart sim.Scheduled? it follows the window, so that the nodes read from their disks
---@field variation string? in words
---@field outlasts_timers boolean? its run goes on for several of the program's longest timers
---@field after number seconds of load after the last window

local checklist = { NAME = "checklist" }

local START, BRIEF, LONG = 2, 1, 12 -- seconds
local FAILOVERS = 3 -- that a long fault lasts at least
local AFTER_BRIEF, AFTER_LONG = 4, 6 -- seconds; after a long one, clients and TCP have backed off

-- The words of --faults for a role. If it is the whole cluster, one of its nodes stands for it.
---@param role sim.RoleTraits
---@param name string of the fault
---@param traits sim.Traits
---@return string[] nodes
---@return string[]? any_of
local function target_of(role, name, traits)
  if traits.roles[2] then
    return { role.name }
  elseif name == "rolling-term" then
    return role.nodes
  end
  return { traits.has_leader and leader.WORD or traits.clock.busiest or role.nodes[1] }, role.nodes
end

-- A replica would hide the loss, so the fault strikes all nodes. Before the restart, a later sync
-- has time to succeed: a program may trust that one.
---@param item sim.Item
---@param role sim.RoleTraits
---@param file string?
---@param traits sim.Traits
---@return sim.Item
local function aim_at_disks(item, role, file, traits)
  local window = item.window
  local from = window.to + item.after / 2
  window.kind = file and "sync/" .. file
  window.nodes = traits.roles[2] and { role.name } or role.nodes
  item.file, item.any_of, item.after = file, nil, item.after / 2
  item.restart = { name = "kill", nodes = window.nodes, from = from, to = from + BRIEF }
  return item
end

---@param plan sim.Plan
---@param role sim.RoleTraits
---@param column sim.Column
---@param run sim.ColumnRun
---@param allowed string[] faults
---@return sim.Item?
local function item_of(plan, role, column, run, allowed)
  local traits, name = plan.traits, run.fault
  if not lists.contains(allowed, name) or column.applies and not column.applies(role)
    or role.is_spared and faults.get(name).strikes ~= "links" then
    return nil
  end
  local nodes, any_of = target_of(role, name, traits)
  local from = math.min(run.start or START, (plan.time_limit or math.huge) / 4)
  local long = (name == "pause" or name == "partition") and timeouts.outlast(role, LONG) or LONG
  local length = run.is_long and math.max(long, math.ceil(FAILOVERS * (traits.clock.failover or 0)))
    or run.seconds_each and run.seconds_each * #role.nodes or BRIEF
  local item = { role = role.name or cells_of.ONLY_ROLE, column = column.name,
    is_long = run.is_long == true,
    window = { name = name, nodes = nodes, from = from, to = from + length }, any_of = any_of,
    after = (run.is_long and AFTER_LONG or AFTER_BRIEF) * math.max(1, traits.clock.scale / 2) }
  if run.reads_disks then
    return lists.contains(allowed, "kill") and aim_at_disks(item, role, run.file, traits) or nil
  end
  return item
end

--- When the last window of an item ends.
---@param item sim.Item
---@return number seconds
function checklist.end_of(item)
  return (item.restart or item.window).to
end

--- All items that apply to a program, column by column.
---@param plan sim.Plan
---@return sim.Item[]
function checklist.all_items(plan)
  local items, allowed = {}, plans.names(plans.faults(plan), "mixed", "checklist")
  for _, column in ipairs(columns) do
    for _, role in ipairs(plan.traits.roles) do
      local runs = type(column.runs) == "function" and column.runs(role) or column.runs
      lists.append(items, lists.map(runs --[[@as sim.ColumnRun[] ]], function(run)
        return item_of(plan, role, column, run, allowed)
      end))
    end
  end
  return items
end

-- An outage ends connections, and with them the threads that renew a lease.
---@param items sim.Item[] of one role
---@return sim.Item?
local function longest_outage(items)
  local long = lists.filter(items, function(item) return item.is_long end)
  return lists.find(long, function(item)
    return item.window.name == "kill" or item.window.name == "partition"
  end) or long[1] or items[1]
end

--- Those that fit into --time-limit, in the order in which they run: the brief ones first.
---@param plan sim.Plan
---@return sim.Item[]
function checklist.items(plan)
  local items = lists.filter(checklist.all_items(plan), function(item)
    return checklist.end_of(item) < (plan.time_limit or math.huge)
  end)
  local by_role = {}
  for _, item in ipairs(items) do
    lists.add(by_role, item.role, item)
  end
  for _, item in ipairs(items) do
    item.outlasts_timers = item == longest_outage(by_role[item.role])
  end
  return lists.append(lists.filter(items, function(item) return not item.is_long end),
    lists.filter(items, function(item) return item.is_long end))
end

--- A --time-limit into which some item fits.
---@param plan sim.Plan
---@return number
function checklist.min_seconds(plan)
  local first = checklist.all_items(plan)[1]
  if not first or checklist.items(plan)[1] then
    return 2 * BRIEF
  end
  return math.max(2 * BRIEF, checklist.end_of(first) + first.after)
end

--- The item of a turn of the style.
---@param plan sim.Plan
---@param index integer from 0
---@return sim.Item
---@return integer lap how often all items have come before
function checklist.item_at(plan, index)
  local items = checklist.items(plan)
  return items[index % #items + 1], index // #items
end

--- The cells of a search that has not begun.
---@param plan sim.Plan
---@return sim.Cell[]
function checklist.cells(plan)
  local cells = {}
  local items = lists.append(checklist.all_items(plan), variations.required(plan))
  lists.append(items, slow.required(plan))
  for _, item in ipairs(lists.append(items, nested.required(plan))) do
    local ends = checklist.end_of(item)
    local fits = ends < (plan.time_limit or math.huge)
      and (not item.variation or variations.fits(plan, item))
    cells_of.add(cells, { { role = item.role, column = item.column, runs = { {
      fault = item.window.name, ["is-long"] = item.is_long, file = item.file,
      variation = item.variation, mark = "untried",
      ["needs-time-limit"] = not fits and math.ceil(ends + item.after) or nil } } } })
  end
  return cells
end

return checklist
