--- The time scales of a program: the slow timers and time-outs that it was seen to set, in groups.
--- sim.explore.checklist.slow puts loads and outages around them, and sim.run.follow_up waits
--- for them.

local json = require "hearsay.json"
local lists = require "sim.base.lists"
local timer_work = require "sim.calibration.timer_work"
local timers = require "sim.run.recovery.timers"

---@class sim.Scales
---@field timers integer[] seconds, the longest first
---@field affordable number? seconds for which a run can afford to be idle
---@field reach number seconds of the longest timer that gets loads and outages
---@field patience number seconds of the longest timer for which a failed run can wait
---@field start number seconds from the start of the nodes to the load
---@field work integer[]? of a script: seconds of work after each timer that gets loads
---@field has_traffic boolean? nodes that were silent during the load talk at a slow timer
---@field has_end boolean? a program ends at one of its timers, as after `sleep 300`

local scales = {}

local MIN_REACH, MAX_REACH = 60, 600 -- seconds
local SIMILAR = 1.25 -- the longest timer of a group stands for those within this factor
local DAY = 86400 -- seconds; a longer timer is not even named
local MAX_SCALES = 4
local MAX_WORK = 120 -- seconds

---@return sim.Scales
function scales.none()
  return { timers = json.array(), reach = MIN_REACH, patience = MIN_REACH, start = 0 }
end

--- Adds timers that a run has shown.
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

--- The scales that a run without faults shows. This lets its world go on, idle.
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

--- One timer of each group, the shortest first.
---@param self sim.Scales
---@return integer[] reached those that get loads and outages
---@return integer[] missed those that are too long, or too many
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

--- Says if a run has set a far longer timer than those for which the search was planned.
---@param self sim.Scales
---@param run sim.Run whose world is open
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
