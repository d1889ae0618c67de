--- Defines the results of giving a failed run more time, which shows whether the nodes were merely
--- slow. sim.run.ending lets a run go on, and sim.run.follow_up repeats it with longer limits.

local schema = require "sim.base.schema"
local timeline = require "sim.record.timeline"

--- The outcome of a longer wait for missing values, calls or answers.
---@class (exact) sim.LongerWait
---@field seconds integer? the time from the end of the load until the run's own wait ended
---@field busy sim.Busy? set if the bound on work ended that wait
---@field is_real_time true? true if that wait took real time
---@field is_undecided true? true if the checker's errors prove nothing, since more time may help
---@field skipped integer? set if skipping this many seconds after the wait removed some errors
---@field crash string? describes a node's crash that happened only in that wait
---@field needs_reads true? true if later reads have passed, but a run fails whose first reads come
---   `seconds` after the load
---@field is_silent true? true if the nodes of that run had stopped sending messages by then
---@field options table<string, number>? the options that give the nodes more time
---@field delay sim.Delay? set if the values or answers have arrived
---@field unreached integer? the duration in seconds of a pending timer that was too long for a
---   repeat to wait for
---@field gap sim.WaitGap? why we cannot rule out that a longer wait would help
---@field defect string? the `location` of the defect for which the run did not wait. The checker's
---   failure then only shows that values were missing, and not that they are lost

--- What the nodes did during a wait.
---@class (exact) sim.Busy
---@field node string the node that woke up most often
---@field turns integer how often it did
---@field messages integer how many messages the nodes and the services sent each other

--- Why a longer wait was inconclusive. "bound": a repeat reached the limit on its work.
--- "interrupted": the user stopped the wait. "failed": a repeat could not run to its end.
--- "proven": the run did not wait, since it has a wrong result too.
---@alias sim.WaitGap "bound"|"interrupted"|"failed"|"proven"

---@class (exact) sim.Delay
---@field seconds number the time from the end of the load until the values or answers had arrived
---@field missed_seconds integer? the last time at which they were missing, if we know only a range
---@field is_at_most true? true in a stored run, if `seconds` is only an upper bound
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
local MINUTE = 60

local any, number, text = schema.any, schema.number, schema.text
local CURED = schema.list(schema.object({ code = text }, { location = text }, any))

timing.wait_schema = schema.object({}, { options = schema.map(number), unreached = schema.integer,
  gap = text, defect = text, crash = text, seconds = schema.integer, skipped = schema.integer,
  busy = schema.object({ node = text, turns = schema.integer, messages = schema.integer }),
  delay = schema.object({ seconds = number, cured = CURED }, { missed_seconds = schema.integer,
    timer = schema.object({ seconds = number, place = text }) }, any) }, any)

timing.slow_reply_schema = schema.object({ f = text, node = text, invoke_us = schema.integer,
  seconds = number, timeout = number, cured = CURED }, nil, any)

--- Returns the whole seconds from the end of the load until a time.
---@param run sim.Run
---@param time_us integer the time since the load began
---@return integer
function timing.after_load(run, time_us)
  return math.max(0, math.floor(time_us / 1e6 - run.opts.time_limit + 0.5))
end

--- Returns how long a check after the load may take: a minute, unless --recovery grants more.
---@param run sim.Run
---@return number seconds
function timing.grace(run)
  return math.max(run.opts.recovery or 0, MINUTE)
end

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

--- Returns how long nodes may back off after the run's faults: 0, unless it had a long outage.
---@param run sim.Run
---@return integer seconds
function timing.back_off(run)
  return timing.had_long_outage(run) and math.ceil(math.max(MINUTE, 2 * timing.outage(run))) or 0
end

return timing
