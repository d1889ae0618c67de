--- Describes the facts that follow-up runs with more time add to a record; see sim.run.follow_up.

local schema = require "sim.base.schema"
local timeline = require "sim.record.timeline"

--- The outcome of repeating a run with a longer wait for missing values or answers.
---@class (exact) sim.Wait
---@field options table<string, number>? the options that gave the repeat more time
---@field delay sim.Delay? set if the values or answers arrived in the repeat
---@field unreached integer? the seconds of a timer that the repeat could not afford to wait for
---@field is_too_large true? the run was not repeated
---@field crash string? describes a node's crash that happened only in the repeat
---@field gap sim.WaitGap? why the repeat does not rule out that a longer wait would help

--- "own code": a repeat would call the user's workload or fault again.
---@alias sim.WaitGap "own code"|"bound"|"interrupted"|"failed"

---@class (exact) sim.Delay
---@field seconds number from the end of the load until the values or answers had come
---@field is_at_most true? they may have come much sooner
---@field is_of_values boolean whether values were late, rather than answers
---@field timer {seconds: number, place: string}? the script's pending timer, if it had only one
---@field cured sim.Finding[] the outlines of the findings that the wait removes
---@field needs_no_fault true? they are late without the faults too

---@class (exact) sim.SlowReply
---@field f string
---@field node string
---@field invoke_us integer
---@field seconds number how long the reply takes
---@field timeout number seconds that a client waits
---@field cured sim.Finding[] the outlines of the findings that a longer client time-out removes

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

--- Returns the longest period in which effective faults lasted without a gap.
---@param run sim.Run
---@return number seconds
function timing.outage(run)
  return timeline.longest(timeline.effective(run))
end

--- Whether the run's longest outage was longer than any under Maelstrom.
---@param run sim.Run
---@return boolean
function timing.had_long_outage(run)
  return timing.outage(run) > BRIEF
end

return timing
