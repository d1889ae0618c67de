--- Builds the phrases and the items about late values, slow replies and missed limits.

local challenges = require "sim.options.challenges"
local figures = require "sim.show.account.figures"
local finding = require "sim.verdict.finding"
local format = require "sim.base.format"
local items_of = require "sim.show.account.items"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local phrases = require "sim.show.account.phrases"
local sorted = require "hearsay.sorted"
local timeline = require "sim.record.timeline"
local timing = require "sim.record.timing"
local workloads = require "sim.workloads"

local words = {}

---@type table<sim.WaitGap, string>
local GAPS = {
  bound = "a longer wait would take too long to simulate",
  interrupted = "the longer wait was interrupted",
  failed = "the repeat with a longer wait ran out of memory or hit another limit",
}

local IN_VIRTUAL_TIME = "In virtual time, as under explore, a run can wait for an hour."
local SKIPPED = "The nodes made progress after the clocks had skipped another %s s."

---@type sim.Phrase
function words.unsettled(found, run)
  return ("%s so far, but %s"):format(phrases.refuted(found, run), run.wait.is_real_time
    and "a run in real time cannot wait longer"
    or run.wait.skipped and "the nodes have work that is due later"
    or "the nodes are too busy to wait longer")
end

-- Returns the words that follow "after the load", and say what has disturbed it.
---@param run sim.Run
---@return string
local function disturbance(run)
  if timeline.is_fault_free(run) then
    return ", without any fault"
  elseif timing.outage(run) > 0 then
    return (", which had an outage of %g s"):format(math.ceil(timing.outage(run) * 10) / 10)
  elseif (run.opts.loss or 0) > 0 then
    return (", with %g%% loss"):format(100 * run.opts.loss)
  end
  return ""
end

---@param run sim.Run
---@return string
function words.delay(_, run)
  local delay = assert(run.wait.delay)
  if delay.is_at_most then
    return delay.is_of_values and "some values arrived only after the final reads"
      or "the nodes recover late: they serve only if the run waits longer"
  end
  local from = delay.missed_seconds and format.whole(delay.missed_seconds) .. " to" or "about"
  local text = ("%s %s %s s after the load%s"):format(
    delay.is_of_values and "some values arrived only" or "the nodes recover late: they serve",
    from, format.whole(math.floor(delay.seconds + 0.5)), disturbance(run))
  return delay.needs_no_fault and text .. ". Without the faults they do not arrive in time either"
    or text
end

---@param run sim.Run
---@return string
function words.slow_reply(_, run)
  local slow = assert(run.slow_reply)
  return ("the %s that %s gets at %s takes %.1f s, and a client waits only %g s"):format(
    workloads.message(run.workload, slow.f), slow.node, format.seconds(slow.invoke_us * 1000),
    slow.seconds, slow.timeout)
end

--- Names the challenge whose limits a run has missed, without the figures.
---@param found sim.Finding
---@return string
function words.brief_limits(found)
  return found.evidence.summary
    or ("%s for challenge %s"):format(figures.describe_missed(found.evidence.missed),
      found.location)
end

---@param found sim.Finding
---@return string
function words.limits(found)
  return found.evidence.summary or ("%s: %s"):format(words.brief_limits(found),
    table.concat(lists.map(found.evidence.missed, function(row)
      return ("%s %s%s (limit %s%s)"):format(row.name, row.value, row.unit, row.limit, row.unit)
    end), "; "))
end

-- Returns whether even a typical value missed some nodes. In that case there is no delivery time to
-- break down.
---@param run sim.Run
---@return boolean
local function is_mostly_lost(run)
  local delays = (run.results.spread or {})["time-breakdown"]
  return delays ~= nil and delays.typical["missed-nodes"] > 0
end

--- Returns the item with the tables that explain a missed limit.
---@type sim.Items
function words.missed_limit(found, judged)
  if not lists.contains(judged.decision.findings, found) then
    return {}
  end
  local missed = found.evidence.missed -- nil if the run was stopped for sending too many messages
  local run, limits = judged.run, {}
  for _, row in ipairs(missed or {}) do
    limits[row.key] = challenges.tasks[found.location].limits[row.key]
  end
  return { { rows = json.array(), phrase = words.limits(found),
    short_phrase = words.brief_limits(found),
    breakdown = { spread = run.results.spread, limits = limits,
      has_time = missed ~= nil and missed[#missed].key ~= "servers" and not is_mostly_lost(run),
      has_messages = not missed or missed[1].key == "servers" } } }
end

-- Describes a wait after which the run still failed.
---@param run sim.Run
---@return string
local function waited_in_vain(run)
  local wait, workload = assert(run.wait), run.results.workload
  local seconds = format.whole(wait.seconds)
  if wait.crash then
    return ("The run also fails within %s s after the load: %s"):format(seconds,
      format.clean(wait.crash))
  end
  if wait.needs_reads then
    local is_silent = wait.is_silent and run.opts.nodes[2]
    return ("%s Later reads pass only because of the earlier ones. A run that first reads %s s "
      .. "after the load fails too."):format(is_silent
        and "The nodes were silent until a client came, so a timer is missing."
        or "Time alone does not help.", seconds)
  end
  local is_missing = workloads.get(run.workload).spreads and (workload["lost-count"] or 0) > 0
  local failure = is_missing and "The values were still missing" or "The run still failed"
  local text = ("%s %s s after the load."):format(failure, seconds)
  if wait.busy and not wait.is_undecided then
    return text .. " The nodes are too busy to wait longer, unless you raise --quiet-time."
  end
  return text
end

---@param busy sim.Busy
---@return string
local function too_busy(busy)
  local sent = busy.messages > 0
    and (", and the nodes had sent %s"):format(format.count(busy.messages, "message")) or ""
  return ("By then %s had woken up %s%s."):format(busy.node, format.count(busy.turns, "time"), sent)
end

--- Returns the items about waiting longer for late values or slow recovery. They name the options
--- that would allow the delay, or say that a longer wait did not help or was not tried.
---@param run sim.Run
---@return sim.AccountItem[]
function words.waits(run)
  local wait, items = run.wait or {}, {}
  local function add(label, about, text, kind)
    table.insert(items, { topic = about == "options" and "remedy" or "waited",
      rows = { items_of.row(label, "remark", text, { about = about, kind = kind }) } })
  end
  local texts = {}
  for name, seconds in pairs(wait.options or {}) do
    texts[name] = ("%g"):format(seconds)
  end
  local options = wait.options and table.concat(lists.map(sorted.keys(texts), function(name)
    return ("--%s %s"):format(name, texts[name])
  end), " ")
  local late = finding.with(run.findings, "delay")
  local gap = GAPS[wait.gap]
  if late then
    add("If intended", "options", ("%sTo allow this delay, add %s%s."):format(
      late.code == "late" and ("Maelstrom waits %d s before the final reads. "):format(timing.QUIET)
        or "", options, late.evidence.effects[1] and "" or " to explore"))
    items[#items].options = texts
  elseif wait.gap == "proven" then
    add("Not tried", "history", "The run did not wait for the missing values, since it has a "
      .. "wrong result too.", "not waited")
  elseif gap then
    local is_stuck = finding.first(run.findings, "stuck")
    add("Not tried", "options", ("%s: %s. To find out, raise %s."):format(
      is_stuck and "The nodes may recover later" or "The values may be late", gap,
      is_stuck and "--recovery" or "--quiet-time"), "not waited")
  elseif wait.is_undecided then
    local why = wait.skipped and SKIPPED:format(format.whole(wait.skipped))
      or wait.is_real_time and IN_VIRTUAL_TIME or too_busy(wait.busy)
    add("Waited", "options", ("%s %s To set a deadline, or to wait longer, use --quiet-time.")
      :format(waited_in_vain(run), why), "not waited")
  elseif wait.unreached then
    add("Not tried", "options", ("Waiting for the nodes' timer of %d s would take too long to "
      .. "simulate. If that timer repairs the failure, raise --recovery and --quiet-time.")
      :format(wait.unreached))
  end
  if (options or wait.seconds) and not (wait.delay or wait.is_undecided or gap) then
    add("Waited", timing.had_long_outage(run) and "options" or "history",
      wait.seconds and waited_in_vain(run) or ("The run also fails with %s."):format(options),
      "waited")
  end
  return items
end

return words
