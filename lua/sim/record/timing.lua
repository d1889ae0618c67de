--- The facts that further runs add to a record, see sim.run.follow_up.

local schema = require "sim.base.schema"
local timeline = require "sim.record.timeline"

--- A longer wait for values or answers.
---@class (exact) sim.Wait
---@field options table<string, number>? with which the run was repeated
---@field delay sim.Delay? if they came then
---@field unreached integer? seconds of a timer for which the nodes are too busy to wait
---@field is_too_large true? the run was not repeated
---@field crash string? of a node, which only the repeat has reached
---@field gap sim.WaitGap? why a longer wait might still bring them

--- "own code": a repeat would call the user's workload or fault again.
---@alias sim.WaitGap "own code"|"bound"|"interrupted"|"failed"

---@class (exact) sim.Delay
---@field seconds number from the end of the load until the values or answers had come
---@field is_at_most true? they may have come much sooner
---@field is_of_values boolean
---@field timer {seconds: number, place: string}? the only one that the script had pending
---@field cured sim.Finding[] the outlines of the findings that the wait removes
---@field needs_no_fault true? they are late without the faults too

---@class (exact) sim.SlowReply
---@field f string
---@field node string
---@field invoke_us integer
---@field seconds number that it takes
---@field timeout number seconds that a client waits
---@field cured sim.Finding[] the outlines of the findings that patient clients remove

local timing = {
  QUIET = 10, -- seconds from the end of the load to the final reads, as in Maelstrom
}

local BRIEF = 20 -- seconds of Maelstrom's longest partition

local any, number, text = schema.any, schema.number, schema.text
local CURED = schema.list(schema.object({ code = text }, { location = text }, any))

timing.wait_schema = schema.object({}, { options = schema.map(number), unreached = schema.integer,
  gap = text, crash = text, delay = schema.object({ seconds = number, cured = CURED },
    { timer = schema.object({ seconds = number, place = text }) }, any) }, any)

timing.slow_reply_schema = schema.object({ f = text, node = text, invoke_us = schema.integer,
  seconds = number, timeout = number, cured = CURED }, nil, any)

--- The longest time for which faults struck without a break.
---@param run sim.Run
---@return number seconds
function timing.outage(run)
  return timeline.longest(timeline.effective(run))
end

--- Whether that was longer than any outage under Maelstrom.
---@param run sim.Run
---@return boolean
function timing.had_long_outage(run)
  return timing.outage(run) > BRIEF
end

return timing
