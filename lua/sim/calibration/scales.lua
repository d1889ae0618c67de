--- Records the time scales of a program: the slow timers and time-outs that calibration saw it set,
--- grouped by length. sim.explore.checklist.slow places loads and outages around those timers, and
--- sim.run.follow_up waits for them.

local json = require "hearsay.json"
local lists = require "sim.base.lists"
local timer_work = require "sim.calibration.timer_work"
local timers = require "sim.run.recovery.timers"

---@class sim.Scales
---@field timers integer[] seconds, the longest first
---@field affordable number? how many idle seconds a run can afford to simulate
---@field reach number only timers of up to this many seconds get loads and outages
---@field patience number a failed run waits only for timers of up to this many seconds
---@field start number seconds from the start of the nodes to the load
---@field work integer[]? for a script, the seconds of work that follow each tested timer
---@field has_traffic boolean? nodes that were silent during the load send messages at a slow timer
---@field has_end boolean? a program exits when one of its timers fires, as after `sleep 300`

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

--- Adds the slow timers among those that a run has set.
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

--- Measures the time scales of a fault-free run. This advances the run's world, without any load.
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

--- Returns one timer for each group of similar timers, the shortest first.
---@param self sim.Scales
---@return integer[] reached the timers that get loads and outages
---@return integer[] missed the timers that are too long, or beyond the limit of MAX_SCALES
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
