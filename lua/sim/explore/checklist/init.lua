--- The checklist is a table of the runs that a search must make, with a row for each role and a
--- column for each common fault. Most faults are tried once briefly and once for a long time. An
--- item is one such run, for example a long pause of the role "db". A cell holds the items of one
--- row and one column.
---
--- More items come from variations (sim.explore.checklist.dimensions), from a fault inside another
--- fault (sim.explore.checklist.nested), and from the outages around slow timers
--- (sim.explore.checklist.slow). Each declared service has a row too
--- (sim.explore.checklist.services).

local cells_of = require "sim.verdict.cells"
local columns = require "sim.explore.checklist.columns"
local faults = require "sim.nemesis.faults"
local leader = require "sim.nemesis.leader"
local lists = require "sim.base.lists"
local nested = require "sim.explore.checklist.nested"
local plans = require "sim.explore.plan"
local services = require "sim.explore.checklist.services"
local slow = require "sim.explore.checklist.slow"
local timeouts = require "sim.calibration.timeouts"
local variations = require "sim.explore.checklist.variations"

---@class sim.Item
---@field role string
---@field column string
---@field is_long boolean
---@field window sim.Scheduled
---@field any_of string[]? the nodes that would do equally well as the target; later seeds pick
---   among them
---@field file string? a pattern for the files that the fault affects
---@field restart sim.Scheduled? a kill after the fault, so that the nodes read from their disks
---@field variation string? a description of the variation, if the item is one
---@field outlasts_timers boolean? whether the run continues for several periods of the program's
---   longest timer
---@field after number how many seconds the load continues after the last fault

local checklist = { NAME = "checklist" }

local START, BRIEF, LONG = 2, 1, 12 -- seconds
local FAILOVERS = 3 -- a long fault lasts at least this many failover times
-- Seconds of load after a fault. A long fault gets more, since clients and TCP have backed off.
local AFTER_BRIEF, AFTER_LONG = 4, 6

-- Returns the target of a fault, as --faults would name it. In a service with roles, that is the
-- whole role. In a cluster, it is usually one node, preferably the leader.
---@param role sim.RoleTraits
---@param name string the name of the fault
---@param traits sim.Traits
---@return string[] nodes # the target
---@return string[]? any_of # all nodes of the cluster, if the target is just one of them
local function target_of(role, name, traits)
  if traits.roles[2] then
    return { role.name }
  elseif name == "rolling-term" then
    return role.nodes
  end
  return { traits.has_leader and leader.WORD or traits.clock.busiest or role.nodes[1] }, role.nodes
end

-- Makes an item test a disk fault. The fault affects all nodes of the role, since a healthy replica
-- would hide the loss. Later the nodes are killed, so that they must read their disks. That kill
-- leaves time for one more sync, which a program may wrongly trust to have saved the earlier data.
-- It also leaves every client waiting for its time-out, which the load after it must outlast.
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
  item.file, item.any_of = file, nil
  item.restart = { name = "kill", nodes = window.nodes, from = from, to = from + BRIEF }
  return item
end

---@param plan sim.Plan
---@param role sim.RoleTraits
---@param column sim.Column
---@param run sim.ColumnRun
---@param allowed string[] the faults that the search may use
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
  -- A kill of the only node leaves every client waiting for its time-out.
  local blocks_all = name == "kill" and traits.client_nodes == 1 and not traits.has_sockets
  local after = (run.is_long or blocks_all) and AFTER_LONG or AFTER_BRIEF
  local item = { role = role.name or cells_of.ONLY_ROLE, column = column.name,
    is_long = run.is_long == true,
    window = { name = name, nodes = nodes, from = from, to = from + length }, any_of = any_of,
    after = after * math.max(1, traits.clock.scale / 2) }
  if run.reads_disks then
    return lists.contains(allowed, "kill") and aim_at_disks(item, role, run.file, traits) or nil
  end
  return item
end

--- Returns the time at which the last fault of an item ends.
---@param item sim.Item
---@return number seconds
function checklist.end_of(item)
  return (item.restart or item.window).to
end

--- Returns the basic runs of the checklist, for each common fault and each role that it applies to.
--- Some may be too long for --time-limit.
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

-- Chooses the one run of a role that continues until the program's slow timers have fired. It
-- prefers a long kill or partition, because those end connections, and with them the threads that
-- renew a lease.
---@param items sim.Item[] the items of one role
---@return sim.Item?
local function longest_outage(items)
  local long = lists.filter(items, function(item) return item.is_long end)
  return lists.find(long, function(item)
    return item.window.name == "kill" or item.window.name == "partition"
  end) or long[1] or items[1]
end

--- Returns the items that fit into --time-limit, in the order in which they run: brief faults
--- first.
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

--- Returns a --time-limit that is long enough for at least one item.
---@param plan sim.Plan
---@return number
function checklist.min_seconds(plan)
  local first = checklist.all_items(plan)[1]
  if not first or checklist.items(plan)[1] then
    return 2 * BRIEF
  end
  return math.max(2 * BRIEF, checklist.end_of(first) + first.after)
end

--- Returns the item for a run of the checklist strategy, which cycles through all items.
---@param plan sim.Plan
---@param index integer how many runs the strategy has had before
---@return sim.Item
---@return integer lap # the number of earlier passes over all items
function checklist.item_at(plan, index)
  local items = checklist.items(plan)
  return items[index % #items + 1], index // #items
end

--- Returns the table of required runs, by role and fault, with every run marked as untried.
---@param plan sim.Plan
---@return sim.Cell[]
function checklist.cells(plan)
  local cells = {}
  local items = lists.append(checklist.all_items(plan), variations.required(plan))
  lists.append(items, slow.required(plan))
  lists.append(items, nested.required(plan))
  for _, item in ipairs(lists.append(items, services.required(plan))) do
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
