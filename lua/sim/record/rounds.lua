--- Draws conclusions from the rounds that end a run. These functions only read their arguments.
--- The header of sim.run.ending explains the rules.

local lists = require "sim.base.lists"
local timing = require "sim.record.timing"

--- The purpose of a wait, and of its rounds.
---@alias sim.RoundRole
---| "grace" # the first final reads, and their repeats within --recovery
---| "outcome" # the wait until the outcome of a user's workload is known
---| "explanation" # a wait that only explains a failure
---| "probe" # the final reads after the probes of --recovery
---| "check" # any other wait

--- Why a wait has ended.
---@alias sim.WaitEnd
---| "answered" # no further wait can change the answer
---| "deadline" # its time was up
---| "hurried" # `max_wait` of sim.RunHow allows no longer wait
---| "at rest" # nothing is pending
---| "steady" # the outcome has stopped changing
---| "bound" # the work ran out before that

--- One look at the nodes. A round that makes no final reads shares `history`, `number` and
--- `load_count` with the round that it follows.
---@class sim.EndRound
---@field role sim.RoundRole
---@field history sim.Operation[] the history that the checker gets if this round counts
---@field number integer? the `round` of its operations
---@field load_count integer? how many operations of `history` precede those of `final`
---@field reads sim.Operation[] the final operations of this round
---@field contents sim.Contents[]? the nodes' data, if the round has repeated --converge
---@field replicas sim.ReplicaDifference[]? the objects in which the nodes differed
---@field checked sim.CheckedWorkload? the result of the workload's checker
---@field read_us integer when the round began to look, after any quiet time
---@field ended_us integer? nil if the run has ended in this round
---@field duration_us integer? the duration of a run that this round ends; default: `ended_us`
---@field is_good boolean?
---@field is_behind boolean? the answer of the workload's `is_behind`
---@field lacks_values boolean? true if a later good round of the same wait needs a proof
---@field extent integer? how much is wrong; a failure whose extent changes is still changing
---@field has_advanced boolean? true if the failure has changed in another way since the last round
---@field is_read boolean? true if the next round reads from the nodes. Time alone can change what a
---   read shows, as when a cache expires
---@field is_last boolean? true if no further wait can change the answer
---@field is_confirmation true? true if the round only confirms reads that have passed
---@field ending sim.WaitEnd? set in the last round of a wait
---@field work integer? `world:work` at the end of a wait that took several rounds and ended well
---@field for_timers number? the seconds that the nodes' timers need then; set together with `work`

--- Values that a round has lacked, and that later rounds have shown.
---@class sim.LateArrival
---@field missed sim.EndRound the first round that lacked them
---@field last sim.EndRound the last round of the wait
---@field seconds integer when they had arrived, since the load ended
---@field missed_seconds integer when they were missing for the last time
---@field is_by_behind boolean true if `is_behind` has rejected the reads, and false if `check` has

--- A repeat of a run that waits longer, and then reads only once.
---@class sim.QuietRun
---@field seconds integer its --quiet-time
---@field max_work integer the work at which it is abandoned
---@field gap sim.WaitGap? why it did not reach its end
---@field crash string? the problem that ended it before its reads
---@field has_values boolean?
---@field is_silent boolean? true if its nodes had stopped sending messages

---@class sim.LateOrLost
---@field is_late true?
---@field wait sim.LongerWait? the fact that the values were lost, or why the question stays open
---@field needs sim.QuietRun? the repeat to make before there is an answer

local rounds = {}

local MARGINS = { 2, 8 } -- each repeat waits this many times the delay; other seeds need a margin
local SPARE_WORK = 1000000 -- for the checks that follow the reads of a repeat

---@param run sim.Run
---@param role sim.RoundRole
---@return sim.EndRound[]
local function of_role(run, role)
  return lists.filter(run.rounds, function(round) return round.role == role end)
end

--- Returns when values arrived in a wait, if they were missing and the wait has ended well.
---@param run sim.Run
---@param role sim.RoundRole
---@return sim.LateArrival?
function rounds.arrival(run, role)
  local all = of_role(run, role)
  local missed, at = lists.find(all, function(round) return round.lacks_values end), #all
  if not (missed and all[at].ending and all[at].is_good) then
    return nil
  end
  while all[at - 1].is_good do
    at = at - 1
  end
  return { missed = missed, last = all[#all], is_by_behind = missed.is_behind == true,
    seconds = timing.after_load(run, all[at].read_us),
    missed_seconds = timing.after_load(run, all[at - 1].read_us) }
end

--- Returns the arrival that a run's pass rests on, if its final reads passed only when they were
--- repeated. If that has happened in both waits, `missed` is the earlier failure.
---@param run sim.Run
---@return sim.LateArrival?
function rounds.late_pass(run)
  local first, second = rounds.arrival(run, "grace"), rounds.arrival(run, "outcome")
  if not second or second.last.number == second.missed.number then -- only calls were late
    return first
  end
  second.missed = (first or second).missed
  return second
end

--- Returns the round whose history is judged, or nil if the run has none.
---@param run sim.Run
---@param is_refuted boolean? true if the values of its late pass are known to be lost
---@return sim.EndRound?
function rounds.counting(run, is_refuted)
  local pass, grace = is_refuted and rounds.late_pass(run), of_role(run, "grace")
  local outcome = of_role(run, "outcome")
  local last = outcome[#outcome] or grace[#grace]
  if pass then
    return pass.missed
  elseif outcome[1] and last.ending and not last.is_good then
    return outcome[1]
  end
  return last
end

--- Decides whether values were late or lost, from the repeats that were made so far.
---@param arrival sim.LateArrival
---@param repeats sim.QuietRun[]
---@return sim.LateOrLost
function rounds.late_or_lost(arrival, repeats)
  local for_timers, loss = assert(arrival.last.for_timers), nil
  for at, margin in ipairs(MARGINS) do
    local made = repeats[at]
    if not made then
      local seconds = math.max(margin * math.max(1, arrival.seconds),
        at == #MARGINS and math.ceil(for_timers) or 0)
      return { needs = { seconds = seconds,
        max_work = 2 * margin * arrival.last.work + SPARE_WORK } }
    elseif made.gap then
      return { wait = loss or { gap = made.gap } }
    elseif made.crash then
      return { wait = loss or { seconds = made.seconds, crash = made.crash } }
    elseif made.has_values then
      return { is_late = true }
    elseif made.seconds >= for_timers then
      loss = { seconds = made.seconds, needs_reads = true, is_silent = made.is_silent or nil }
      if made.is_silent then
        break
      end
    end
  end
  return { wait = loss }
end

--- Returns a view of a run that has the history of one of its rounds.
---@generic T: sim.Run
---@param run T
---@param round sim.EndRound?
---@return T
function rounds.view(run, round)
  return setmetatable({ history = round and round.history }, { __index = run })
end

return rounds
