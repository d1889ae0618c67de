--- Measures how fast a program is, so that a search can scale its runs to match. It measures the
--- time until the first write succeeds, and the time to recover from losing the busiest node.

local finding = require "sim.verdict.finding"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local roles = require "sim.server.roles"

---@class sim.Clock
---@field first number? seconds until the first successful write (or read, if the run has only
---   reads), if there was one
---@field busiest string? the node that sends the most messages; set only if calibration tried to
---   cut it off
---@field failover number? seconds from cutting off that node until a write succeeds, if one did
---@field warm_up number seconds that the nodes run before a load begins
---@field scale number the factor by which loads and faults are lengthened; 1 for a fast program

--- Runs the program without the user's faults, and with the given changes to its options. The world
--- of the returned run is closed.
---@alias sim.FaultFreeRunner fun(changes: sim.Changes): sim.Run

local clock = {}

local QUICK = 0.75 -- the usual loads and faults assume an election of this many seconds
local OPERATIONS = 100 -- operations in each run that waits for a success
local WAITS, WAITS_IN_REAL_TIME = { 4, 16, 64 }, { 6 } -- seconds of the successive runs
local CLIENTS = { count = 8, per_node = true } -- many, since most of them wait for a time-out
local LOST_AT = { 1, 0.37, 0.71 } -- when the node is cut off in each sample, in seconds

--- Returns the clock to assume for a program that has not been measured.
---@return sim.Clock
function clock.usual()
  return { warm_up = 0, scale = 1 }
end

-- Returns when the first successful operation that passes `test` completed, in seconds.
---@param run sim.Run
---@param test fun(op: sim.Operation): boolean
---@return number?
local function first_success(run, test)
  local first_us
  for _, op in ipairs(run.history) do
    if op.outcome == "ok" and not op.final and test(op) then
      first_us = math.min(first_us or math.huge, op.complete_us)
    end
  end
  return first_us and first_us / 1e6
end

-- Returns a predicate for the operations whose success shows that the cluster works. Those are the
-- writes, since one node may answer a read alone. If the run has only reads, the predicate accepts
-- every operation.
---@param run sim.Run
---@return fun(op: sim.Operation): boolean
local function is_change_in(run)
  local function is_change(op)
    return not run.rules.operations[op.f].is_read
  end
  return lists.filter(run.history, is_change)[1] and is_change or function() return true end
end

-- Runs the program with each time limit in `waits`, and returns the first value that `measure`
-- gives. It gives up after a fatal finding or an interrupt.
---@param run_fault_free sim.FaultFreeRunner
---@param waits number[]
---@param changes_for fun(seconds: number): sim.Changes
---@param measure fun(run: sim.Run): number?
---@return number?
local function wait_for(run_fault_free, waits, changes_for, measure)
  for _, seconds in ipairs(waits) do
    local changes = changes_for(seconds)
    changes.rate, changes["time-limit"] = OPERATIONS / seconds, seconds
    changes.concurrency, changes.recovery, changes["quiet-time"] = CLIENTS, false, 0
    local run = run_fault_free(changes)
    local found = measure(run)
    if found or finding.fatal(run.findings) or run.interrupted then
      return found
    end
  end
end

---@param self sim.Clock
local function update_scale(self)
  local slowest = math.max(self.first or 0, self.failover or 0)
  self.scale = math.max(1, math.floor(2 * slowest / QUICK + 0.5) / 2)
  self.warm_up = (self.first or 0) > QUICK and math.ceil(1.25 * self.first) or 0
end

--- Measures the time until the first write succeeds, and returns the program's clock. In a run with
--- only reads, a read counts instead.
---@param run sim.Run a short fault-free run that may already contain a success
---@param run_fault_free sim.FaultFreeRunner
---@return sim.Clock
function clock.start(run, run_fault_free)
  local function measure(measured)
    return first_success(measured, is_change_in(measured))
  end
  local self = clock.usual()
  self.first = measure(run)
  local has_failed = finding.fatal(run.findings) and not finding.first(run.findings, "stuck")
  if not self.first and run.history[1] and not has_failed and not run.interrupted then
    self.first = wait_for(run_fault_free,
      run.opts.engine.is_virtual and WAITS or WAITS_IN_REAL_TIME, function() return {} end, measure)
  end
  update_scale(self)
  return self
end

-- Cuts a node off, and returns the seconds until a write succeeds at another node.
---@param self sim.Clock
---@param run sim.Run
---@param node string
---@param lost_at number seconds
---@param run_fault_free sim.FaultFreeRunner
---@return number?
local function failover(self, run, node, lost_at, run_fault_free)
  local function changes_for(seconds)
    return { ["warm-up"] = run.opts.warm_up > 0 and run.opts.warm_up,
      faults = { { name = "partition", nodes = { node }, from = lost_at, to = 2 * seconds } } }
  end
  local function measure(measured)
    local is_change = is_change_in(measured)
    return first_success(measured, function(op)
      return is_change(op) and op.node ~= node and op.invoke_us >= lost_at * 1e6
    end)
  end
  local waits = { table.unpack(WAITS, 1, self.scale > 1 and 3 or 2) }
  local back = wait_for(run_fault_free, waits, changes_for, measure)
  return back and back - lost_at
end

--- Measures the failover: the median time after cutting off the busiest node until a write succeeds
--- at another node.
---@param self sim.Clock
---@param run sim.Run a fault-free run that includes the warm-up
---@param sent table<string, integer> how many messages each node sent to other nodes in that run
---@param run_fault_free sim.FaultFreeRunner
function clock.add_failover(self, run, sent, run_fault_free)
  local nodes, busiest = run.opts.nodes, nil
  for _, id in ipairs(nodes) do
    if (sent[id] or 0) > (sent[busiest] or 0) then
      busiest = id
    end
  end
  local role = busiest and roles.find(run.opts.roles, busiest)
  local peers = role and role.nodes or nodes -- the nodes that could replace the busiest
  if not self.first or not busiest or #peers < 3 or not run.opts.engine.is_virtual then
    return
  end
  local samples = { failover(self, run, busiest, LOST_AT[1], run_fault_free) }
  -- A slow first sample may be due to a split vote, so take more samples.
  for i = 2, (samples[1] or 0) > QUICK and #LOST_AT or 0 do
    samples[#samples + 1] = failover(self, run, busiest, LOST_AT[i], run_fault_free)
  end
  table.sort(samples)
  self.busiest, self.failover = busiest, samples[(#samples + 1) // 2]
  update_scale(self)
end

--- Returns the value for --warm-up, or nil if the program needs no warm-up.
---@param self sim.Clock
---@return number?
function clock.warm_up(self)
  return self.warm_up > 0 and self.warm_up or nil
end

--- Lengthens the load and the faults of a run, whose options were chosen for a fast program.
---@param self sim.Clock
---@param changes sim.Changes
function clock.fit(self, changes)
  if self.scale > 1 then
    changes.rate = tonumber(("%.2g"):format(changes.rate / self.scale))
    changes["time-limit"] = math.ceil(changes["time-limit"] * self.scale)
    changes["nemesis-interval"] = changes["nemesis-interval"]
      and tonumber(("%.2g"):format(changes["nemesis-interval"] * self.scale))
    changes["fault-scale"] = (changes.ambush or changes.adversary) and self.scale
  end
end

--- Returns a message that says how the search adapts to a slow program, or nil if the program is
--- fast enough for the usual runs.
---@param self sim.Clock
---@return string?
function clock.describe(self)
  local needs, changes = { ("%.1f s to serve its first request"):format(self.first or 0) }, {}
  if self.failover then
    table.insert(needs, ("%.1f s to recover from losing %s"):format(self.failover,
      format.clean(assert(self.busiest))))
  end
  if self.warm_up > 0 then
    table.insert(changes, ("each run warms up for %d s"):format(self.warm_up))
  end
  if self.scale > 1 then
    table.insert(changes, ("loads and faults last %g times as long"):format(self.scale))
  end
  return changes[1] and ("The program takes %s. So %s."):format(table.concat(needs, ", and "),
    table.concat(changes, ", and "))
end

return clock
