--- Builds the checklist's runs for the services that a workload declares. Each service gets a row
--- with four columns: a lost request, a lost reply, a late message and an outage. The first run of
--- a cell affects all nodes. Later runs vary the nodes, the times and the lengths.
---
--- A service that calibration has not seen in use gets the same runs, but no row. It may be a
--- fallback, which no fault of its own can reach.

local cells = require "sim.verdict.cells"
local episodes = require "sim.explore.checklist.episodes"
local lists = require "sim.base.lists"
local loads = require "sim.explore.loads"
local plans = require "sim.explore.plan"
local targets = require "sim.nemesis.targets"

--- One run for a service.
---@class sim.ServiceItem: sim.Item
---@field windows sim.Scheduled[] all faults of the run; `window` is the first
---@field is_required boolean whether a ✔ needs this run
---@field idle sim.IdleTime[]? when the clients send nothing

--- The choices that differ between the runs of one cell.
---@class sim.ServiceVariant
---@field plan sim.Plan
---@field service sim.ServiceTraits
---@field lap integer how many runs the cell has had before
---@field nodes string[] the nodes whose links to the service are affected
---@field from number when the first fault begins, in seconds

local services = {}

local RATE = 10 -- operations a second
local START, AFTER = 2, 6 -- seconds of load before the first fault, and after the last

local DROP_SECONDS = 12 -- how long a `drop` waits for its message
local DROP_ROUNDS, DROP_GAP = 3, 2 -- each kind is lost in three rounds, 2 s apart
local MAX_KINDS = 4 -- kinds of messages that one run loses; later runs take the next kinds

-- The lengths of a cell's runs, in seconds, in turn. The first length of each list outlasts the
-- usual time-outs, or the usual series of retries.
local DELAYS = { 6, 1.5, 20, 3 }
local OUTAGES = { 60, 4, 600, 12, 1.5, 150 }
local REAL_OUTAGES = { 12, 4, 1.5 } -- for programs that run in real time

-- Clients send only for this many seconds of an outage. Nodes may retry each request until the
-- outage ends, and a long backlog would take a correct node long to work off.
local BUSY = 4

-- Returns the length of a fault: the next one of a list. It is longer for a service that is rarely
-- called, as by a timer, so that the fault meets a call. Under --time-limit it may be shorter, so
-- that operations still follow the faults.
---@param list number[] seconds
---@param variant sim.ServiceVariant
---@return number
local function length_of(list, variant)
  local seconds = math.max(list[variant.lap % #list + 1], 1.5 * variant.service.gap)
  return math.min(seconds, (variant.plan.time_limit or math.huge) / 4)
end

-- Returns faults that lose messages of each kind. In every other pass, the faults of a kind begin
-- together, so that a node loses several attempts in a row.
---@param variant sim.ServiceVariant
---@param senders string[]
---@param receivers string[]
---@param kinds string[]
---@return sim.Scheduled[]
local function drops(variant, senders, receivers, kinds)
  local windows, seconds = {}, length_of({ DROP_SECONDS }, variant)
  local step = math.min(DROP_GAP, seconds / (2 * DROP_ROUNDS))
  local gap = variant.lap % 2 == 0 and step or 0
  local count = math.max(1, math.min(#kinds, MAX_KINDS))
  for round = 0, DROP_ROUNDS - 1 do
    for place = 0, count - 1 do
      table.insert(windows, { name = "drop", nodes = senders, others = receivers,
        kind = kinds[1] and kinds[(variant.lap * count + place) % #kinds + 1],
        from = variant.from + round * gap + place * step / MAX_KINDS,
        to = variant.from + seconds })
    end
  end
  return windows
end

-- First one request of each node is overtaken by later requests. Then all replies are held back, so
-- that calls take effect although they time out.
---@param variant sim.ServiceVariant
---@return sim.Scheduled[]
local function delays(variant)
  local service, seconds = { variant.service.name }, length_of(DELAYS, variant)
  local middle = variant.from + seconds
  return {
    { name = "delay", nodes = variant.nodes, others = service, from = variant.from, to = middle },
    { name = "hold", nodes = service, others = variant.nodes, from = middle,
      to = middle + seconds },
  }
end

---@param variant sim.ServiceVariant
---@return sim.Scheduled[]
---@return sim.IdleTime[]?
local function outage(variant)
  local traits = variant.plan.traits
  local seconds = length_of(traits.is_virtual and OUTAGES or REAL_OUTAGES, variant)
  local from, to, busy = variant.from, variant.from + seconds, length_of({ BUSY }, variant)
  return { { name = "cut", nodes = variant.nodes, others = { variant.service.name }, from = from,
    to = to } }, seconds > busy and { { from = from + busy, to = to } } or nil
end

---@class sim.ServiceColumn
---@field name string
---@field faults string[] the column applies only if the search may use all of these faults
---@field make fun(variant: sim.ServiceVariant): sim.Scheduled[], sim.IdleTime[]?
---@field needs_replies boolean? true if the column does not apply to a service that never replies

---@type sim.ServiceColumn[]
local COLUMNS = {
  { name = cells.LOST_REQUEST, faults = { "drop" }, make = function(variant)
    return drops(variant, variant.nodes, { variant.service.name }, variant.service.requests)
  end },
  { name = cells.LOST_REPLY, faults = { "drop" }, needs_replies = true, make = function(variant)
    return drops(variant, { variant.service.name }, variant.nodes, variant.service.replies)
  end },
  { name = "late message", faults = { "delay", "hold" }, make = delays },
  { name = "outage", faults = { "cut" }, make = outage },
}

-- Returns the cells that apply: a pair of a service and a column for each.
---@param plan sim.Plan
---@return {service: sim.ServiceTraits, column: sim.ServiceColumn}[]
local function cells_of(plan)
  local allowed, found = lists.map(plans.faults(plan), function(fault) return fault.name end), {}
  for _, column in ipairs(COLUMNS) do
    local forbidden = lists.find(column.faults, function(name)
      return not lists.contains(allowed, name)
    end)
    for _, service in ipairs(forbidden and {} or plan.traits.services) do
      if not (service.is_mute and column.needs_replies) then
        table.insert(found, { service = service, column = column })
      end
    end
  end
  return found
end

---@param column sim.ServiceColumn
---@param variant sim.ServiceVariant
---@return sim.ServiceItem
local function item_of(column, variant)
  local windows, idle = column.make(variant)
  return { role = variant.service.name, column = column.name, is_long = false, windows = windows,
    window = windows[1], idle = idle, after = AFTER, is_required = variant.service.is_called }
end

--- Returns the item for a run of the strategy, which cycles through all cells.
---@param plan sim.Plan
---@param index integer how many runs the strategy has had before
---@param random hearsay.random.random? varies the nodes and the times of a cell's later runs
---@return sim.ServiceItem
function services.item_at(plan, index, random)
  local all, nodes = cells_of(plan), plan.traits.roles[1].nodes
  local cell, lap = all[index % #all + 1], index // #all
  local from = math.min(START, (plan.time_limit or math.huge) / 4)
  if random and lap > 0 then
    from = from + random:upto(100) / 100
    nodes = random:upto(2) == 1 and { targets.pick(random, nodes) } or nodes
  end
  return item_of(cell.column, { plan = plan, service = cell.service, lap = lap, nodes = nodes,
    from = from })
end

--- Returns the first run of each cell.
---@param plan sim.Plan
---@return sim.ServiceItem[]
function services.first_items(plan)
  local items = {}
  for index = 0, #cells_of(plan) - 1 do
    table.insert(items, services.item_at(plan, index))
  end
  return items
end

--- Returns the runs that a search must make before it can report a ✔.
---@param plan sim.Plan
---@return sim.ServiceItem[]
function services.required(plan)
  return lists.filter(services.first_items(plan), function(item) return item.is_required end)
end

--- Returns the options of an item's run.
---@param plan sim.Plan
---@param item sim.ServiceItem
---@return sim.Changes
function services.changes(plan, item)
  local changes = loads.steady(plan, item.window.name, RATE)
  local last = item.windows[#item.windows]
  changes["node-count"], changes.latency = plans.USUAL_NODES, episodes.LATENCY
  changes.faults, changes.idle = item.windows, item.idle
  changes["time-limit"] = math.ceil(last.to + item.after)
  if last.name == "cut" then
    -- A node that backs off may sleep for as long as the outage has lasted.
    changes["quiet-time"] = math.ceil(2 * last.to) -- only runs in real time keep it
    changes.recovery = math.ceil(last.to)
  end
  return changes
end

return services
