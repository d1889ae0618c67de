--- Runs with one fault inside another, for a service of several roles. While one role is down,
--- paused or cut off, a role that talks to it restarts, or the same role restarts. Calibration has
--- recorded which roles talk to each other. If the restarted role has files, it also loses power at
--- the end.

local episodes = require "sim.explore.checklist.episodes"
local lists = require "sim.base.lists"
local loads = require "sim.explore.loads"
local plans = require "sim.explore.plan"
local timeouts = require "sim.calibration.timeouts"
local variations = require "sim.explore.checklist.variations"

--- Which role gets the inner of two nested faults. For example, with "caller" an application
--- restarts while the database that it calls is down.
---@alias sim.Relation "caller"|"callee"|"itself"

---@class sim.Nesting
---@field outer string the name of the fault that is already on when the inner fault begins
---@field inner string
---@field relation sim.Relation

local nested = {}

local COLUMN = "nested"
local OUTER, INNER = { "kill", "pause", "partition" }, { "kill", "power" }
local RELATIONS = { "caller", "callee", "itself" }

local START, DOWN, AFTER = 2, 0.5, 5 -- seconds
-- The outer fault begins INSIDE seconds before the inner fault. If a caller restarts, the outer
-- fault continues for at least REST seconds afterwards.
local INSIDE, REST = 2, 12
local RATE = 5 -- operations a second

--- The nested faults that a search must try before it can report a ✔.
---@type sim.Nesting[]
local REQUIRED = {
  { outer = "kill", inner = "kill", relation = "caller" },
  { outer = "pause", inner = "power", relation = "caller" },
  { outer = "partition", inner = "kill", relation = "caller" },
  { outer = "pause", inner = "kill", relation = "callee" },
  { outer = "pause", inner = "kill", relation = "itself" },
}

-- Whether `other` has the given relation to `role`. The relation "itself" applies only to a role
-- that has callers, since only such a role has requests to answer.
---@param role sim.RoleTraits
---@param other sim.RoleTraits
---@param relation sim.Relation
---@return boolean
local function is_related(role, other, relation)
  if relation == "itself" then
    return role == other and (role.callers or {})[1] ~= nil
  elseif relation == "caller" then
    return lists.contains(role.callers or {}, other.name)
  end
  return role ~= other and lists.contains(other.callers or {}, role.name)
end

-- Schedules the outer fault at `role`, and the inner fault, which restarts `other`.
--
-- If `other` calls `role`, the outer fault lasts until the restarted caller's time-outs have
-- passed. For the relation "itself", both faults end at almost the same time, so callers are still
-- waiting for answers when the role comes back.
---@param nesting sim.Nesting
---@param role sim.RoleTraits
---@param other sim.RoleTraits
---@return sim.Scheduled outer
---@return sim.Scheduled inner
local function windows_of(nesting, role, other)
  local outer = { name = nesting.outer, nodes = { role.name }, from = START }
  local inner = { name = nesting.inner, nodes = { other.name }, from = START + INSIDE }
  inner.to = inner.from + DOWN
  if nesting.relation == "itself" then
    outer.to = inner.to - DOWN / 2
  else
    outer.to = inner.to + (nesting.relation == "caller" and timeouts.outlast(role, REST) or INSIDE)
  end
  if role == other and nesting.relation ~= "itself" then -- the role's replicas call each other
    outer.nodes, inner.nodes = { role.nodes[1] }, { role.nodes[2] }
  end
  return outer, inner
end

-- Returns when the restarted role should lose power, which is when it likely has unsynced data. For
-- a caller, that is while the role that it calls is still unavailable. For other roles, it is
-- shortly after both faults, when they have served new requests.
---@param nesting sim.Nesting
---@param outer sim.Scheduled
---@param inner sim.Scheduled
---@return number seconds
local function power_time(nesting, outer, inner)
  return nesting.relation == "caller" and outer.to - INSIDE
    or math.max(outer.to, inner.to) + 2 * DOWN
end

---@param plan sim.Plan
---@param nesting sim.Nesting
---@param role sim.RoleTraits
---@param other sim.RoleTraits
---@return sim.VariedItem?
local function item_of(plan, nesting, role, other)
  if not (is_related(role, other, nesting.relation)
    and variations.may_target(plan, role, nesting.outer)
    and variations.may_target(plan, other, nesting.inner)) then
    return nil
  end
  local outer, inner = windows_of(nesting, role, other)
  local changes = loads.steady(plan, nesting.inner, RATE)
  changes["node-count"], changes.latency = plans.USUAL_NODES, episodes.LATENCY
  local power = nesting.inner == "kill"
    and variations.last_power(plan, other, inner.nodes, power_time(nesting, outer, inner)) or nil
  changes.faults = { outer, inner, power }
  if power and nesting.relation == "itself" then
    -- The earlier kill reset the connections of waiting callers, but a power failure leaves them
    -- waiting. So repeat the outer fault before the power failure.
    local from = power.from
    power.from, power.to = from + INSIDE, power.to + INSIDE
    table.insert(changes.faults, 3,
      { name = outer.name, nodes = outer.nodes, from = from, to = power.to - DOWN / 2 })
  end
  changes["time-limit"] = math.ceil(math.max(outer.to, (power or inner).to)
    + AFTER * math.max(1, plan.traits.clock.scale / 2))
  return { role = role.name, column = COLUMN, window = outer, is_long = false,
    after = changes["time-limit"] - outer.to, changes = changes,
    variation = ("%s, and meanwhile %s of %s"):format(nesting.outer, nesting.inner, other.name) }
end

---@param plan sim.Plan
---@param nestings sim.Nesting[]
---@return sim.VariedItem[]
local function items_of(plan, nestings)
  local items, roles = {}, plan.traits.roles
  if not roles[2] or plan.traits.needs_outages then
    return items
  end
  for _, nesting in ipairs(nestings) do
    for _, role in ipairs(roles) do
      lists.append(items, lists.map(roles, function(other)
        return item_of(plan, nesting, role, other)
      end))
    end
  end
  return items
end

--- Returns the runs with nested faults that a search must try before it can report a ✔.
---@param plan sim.Plan
---@return sim.VariedItem[]
function nested.required(plan)
  return items_of(plan, REQUIRED)
end

--- Returns a run for every combination of an outer fault, an inner fault and two related roles.
---@param plan sim.Plan
---@return sim.VariedItem[]
function nested.all(plan)
  local nestings = {}
  for _, relation in ipairs(RELATIONS) do
    for _, inner in ipairs(INNER) do
      for _, outer in ipairs(OUTER) do
        table.insert(nestings, { outer = outer, inner = inner, relation = relation })
      end
    end
  end
  return items_of(plan, nestings)
end

return nested
