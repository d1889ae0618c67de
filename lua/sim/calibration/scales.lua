--- Records the slow timers and time-outs that a program sets, such as a cleanup after 5 minutes.
--- The search sends requests while those timers fire (sim.explore.checklist.slow), and a failed run
--- may be repeated to wait for them (sim.run.follow_up).

local json = require "hearsay.json"
local lists = require "sim.base.lists"
local timer_work = require "sim.calibration.timer_work"
local timers = require "sim.run.recovery.timers"

---@class sim.Scales
---@field timers integer[] the lengths of the slow timers in seconds, the longest first
---@field affordable number? how many idle seconds a run can afford to simulate
---@field reach number the longest timer that the search would test, in seconds
---@field patience number the longest timer that a failed run would wait for, in seconds
---@field start number seconds from the start of the nodes to the load
---@field work integer[]? for a script, how many seconds it works after each tested timer
---@field has_traffic boolean? true if nodes that were silent during the load send messages when a
---   slow timer fires
---@field has_end boolean? true if a program exits when one of its timers fires, as after `sleep
---   300`

local scales = {}

local MIN_REACH, MAX_REACH = 60, 600 -- seconds
local SIMILAR = 1.25 -- timers within this factor form a group, which its longest timer represents
local DAY = 86400 -- seconds; longer timers are ignored
local MAX_SCALES = 4
local MAX_WORK = 120 -- seconds

---@return sim.Scales
function scales.none()
  return { timers = json.array(), reach = MIN_REACH, patience = MIN_REACH, start = 0 }
end

--- Adds the slow timers in `seen` to the known timers, skipping duplicates and timers of over a
--- day.
---@param self sim.Scales
---@param seen number[] seconds
function scales.add(self, seen)
  for _, timer in ipairs(seen) do
    local seconds = timer >= timers.SLOW and timer <= DAY and math.ceil(timer)
    if seconds and not lists.contains(self.timers, seconds) then
      table.insert(self.timers, seconds)
    end
  end
  table.sort(self.timers, function(a, b) return a > b end)
end

--- Finds the slow timers of a fault-free run, and how much idle time a run can afford to simulate.
--- This advances the run's world, without any load.
---@param run sim.Run
---@return sim.Scales
function scales.of(run)
  local self = scales.none()
  scales.add(self, timers.of(run))
  self.patience, self.affordable = timers.patience(run)
  self.reach, self.start = math.min(MAX_REACH, self.patience), run.start_us / 1e6
  local longest = not run.opts.engine.is_script and timers.slowest(self.timers, self.reach)
  self.has_end = longest and not run.world:run(longest) or nil
  if run.opts.engine.is_script then
    self.work = lists.map(scales.split(self), function(timer)
      return timer_work(run, timer, math.min(timer, MAX_WORK))
    end)
  end
  return self
end

--- Splits the slow timers into those that the search tests and the rest. Of timers with similar
--- lengths, only the longest is returned. Both lists have the shortest first.
---@param self sim.Scales
---@return integer[] reached # the timers that the search tests
---@return integer[] missed # the timers that are too long, or that exceed the count MAX_SCALES
function scales.split(self)
  local reached, missed, last = {}, {}, math.huge
  for _, timer in ipairs(self.timers) do
    if timer * SIMILAR < last then
      table.insert(timer <= self.reach and #reached < MAX_SCALES and reached or missed, 1, timer)
      last = timer
    end
  end
  return reached, missed
end

--- Returns a note if a run has set a much longer timer than any that calibration saw.
---@param self sim.Scales
---@param run sim.Run a run whose world is still open
---@return sim.Omission?
function scales.unplanned(self, run)
  local known = math.max(MIN_REACH, timers.longest(self.timers, timers.MAX))
  if timers.longest(timers.of(run), timers.MAX) <= known * SIMILAR then
    return nil
  end
  return { name = ("loads and outages at a timer of over %d s"):format(known),
    why = "the nodes did not set that timer in the calibration runs, which planned the search" }
end

return scales
