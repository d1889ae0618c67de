--- Defines the results of repeating a failed run with longer waits or time-outs, which shows
--- whether the nodes were merely slow. sim.run.follow_up makes those repeats.

local schema = require "sim.base.schema"
local timeline = require "sim.record.timeline"

--- The outcome of repeating a run with a longer wait for missing values or answers.
---@class (exact) sim.Wait
---@field options table<string, number>? the options that gave the repeat more time
---@field delay sim.Delay? set if the values or answers arrived in the repeat
---@field unreached integer? the duration in seconds of a pending timer that was too long for the
---   repeat to wait for
---@field is_too_large true? true if the run was too large to repeat
---@field is_of_calls true? true if calls to a declared service may be late, rather than values
---@field crash string? describes a node's crash that happened only in the repeat
---@field gap sim.WaitGap? why the repeat does not rule out that a longer wait would help

--- Why a repeat with a longer wait was inconclusive. "own code": it would call a custom workload or
--- fault again. "bound": it reached the limit on its time or work. "interrupted": the user stopped
--- it. "failed": it could not run to its end.
---@alias sim.WaitGap "own code"|"bound"|"interrupted"|"failed"

---@class (exact) sim.Delay
---@field seconds number the time from the end of the load until the values or answers had arrived
---@field is_at_most true? true if `seconds` is only an upper bound
---@field is_of_values boolean whether values were late, rather than answers
---@field timer {seconds: number, place: string}? the script's pending timer, if it had only one
---@field cured sim.Finding[] the findings that the longer wait removes, reduced by finding.outline
---@field needs_no_fault true? true if the values or answers are also late without the faults

---@class (exact) sim.SlowReply
---@field f string
---@field node string
---@field invoke_us integer
---@field seconds number how long the reply takes
---@field timeout number the client's time-out, in seconds
---@field cured sim.Finding[] the findings that a longer client time-out removes, reduced by
---   finding.outline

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
