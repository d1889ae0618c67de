--- The checker of failure detectors. At the end of a run, each running node must consider all
--- running nodes alive and all crashed nodes dead.

local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"

--- A period during which the node `observer` considered the node `subject` suspect or dead.
---@class sim.Belief
---@field observer string
---@field subject string
---@field state "suspect"|"dead"
---@field from_us integer
---@field to_us integer? nil if the belief lasted until the end of the run

--- The beliefs of all nodes during a run. A node considers another node alive whenever no belief
--- says otherwise.
---@class sim.Views
---@field beliefs sim.Belief[] all beliefs, in the order in which they began
---@field answered string[] the nodes that reported their view at the end of the run
---@field end_us integer

---@alias sim.ViewError "unnoticed"|"came-back"|"split"|"stayed-dead"|"false-alarm"|"suspected"
---| "mute"
---| "unknown-id"
---| "self"
---| "only-suspected"
---| "premature"

--- A wrong view that the observer has of the subject at the end of the run.
---@class sim.WrongView
---@field kind sim.ViewError
---@field observer string
---@field subject string
---@field since integer? when the observer adopted this view, in nanoseconds; nil if it never
---   changed its view
---@field event integer? the time, in nanoseconds, of the event that the view is judged against: the
---   subject's crash or restart, or the end of the last fault. For "premature" it is the start of
---   the first fault

local membership = {
  --- The kinds of errors, the most informative first.
  ---@type sim.ViewError[]
  KINDS = { "mute", "unknown-id", "self", "premature", "came-back", "unnoticed",
    "only-suspected", "stayed-dead", "split", "false-alarm", "suspected" },
  --- The schema of sim.Views in a stored run.
  schema = schema.object({
    beliefs = schema.list(schema.object({ observer = schema.text, subject = schema.text,
      state = schema.text, from_us = schema.integer }, { to_us = schema.integer })),
    answered = schema.list(schema.text), end_us = schema.integer,
  }),
}

local LISTED = 8 -- the maximum number of cases of each kind in the result
local QUOTED = 60 -- an unknown id is cut to this many columns

local SENTENCES = {
  mute = "%s is running, but does not report its view",
  ["unknown-id"] = '%s lists "%s", which is not the id of a node',
  self = "%s lists itself",
  premature = "%s lists the running node %s as dead",
  ["only-suspected"] = "%s suspects %s, but has not marked it dead",
  unnoticed = "%s has not noticed that %s crashed",
  ["came-back"] = "%s marked the crashed node %s dead, and revoked that",
  split = "%s still lists the running node %s as dead",
  ["stayed-dead"] = "%s still lists the restarted node %s as dead",
  ["false-alarm"] = "%s lists the running node %s as dead",
  suspected = "%s suspects the running node %s",
}

--- Returns a sentence that describes a wrong view, without its times.
---@param case sim.WrongView
---@return string
function membership.describe(case)
  return SENTENCES[case.kind]:format(case.observer, case.subject)
end

-- Builds the views from the results of the final operations. This is the fallback for a history
-- whose views were not recorded during the run.
---@param history sim.Operation[]
---@return sim.Views
local function views_of(history)
  local views, has_answered = { beliefs = {}, answered = {}, end_us = 0 }, {}
  for _, op in ipairs(history) do
    if op.final and op.outcome == "ok" and not has_answered[op.node] then
      has_answered[op.node], views.end_us = true, op.invoke_us
      table.insert(views.answered, op.node)
      for _, state in ipairs({ "suspect", "dead" }) do
        for _, id in ipairs(op.result[state]) do
          table.insert(views.beliefs,
            { observer = op.node, subject = id, state = state, from_us = op.invoke_us })
        end
      end
    end
  end
  return views
end

---@class sim.MembershipEvents
---@field crashed_us table<string, integer> the time of the crash, for each node that never came
---   back
---@field restarted_us table<string, integer> when each node last restarted with empty memory
---@field stopped_us table<string, integer> when each node last went down
---@field first_fault_us integer? when the first fault began
---@field healed_us integer? when the last fault ended

---@param faults sim.FaultSpan[]
---@param end_us integer
---@return sim.MembershipEvents
local function events_of(faults, end_us)
  local events = { crashed_us = {}, restarted_us = {}, stopped_us = {},
    first_fault_us = faults[1] and faults[1].from_us }
  for _, fault in ipairs(faults) do
    local is_over = fault.to_us <= end_us
    if is_over then
      events.healed_us = math.max(events.healed_us or 0, fault.to_us)
    end
    for _, id in ipairs(fault.is_down and fault.nodes or {}) do
      events.stopped_us[id] = fault.from_us
      if not is_over then
        events.crashed_us[id] = events.crashed_us[id] or fault.from_us
      elseif fault.erases_memory then
        events.restarted_us[id] = fault.to_us
      end
    end
  end
  return events
end

---@class sim.Opinion a summary of an observer's beliefs about a subject
---@field last sim.Belief? the belief that lasted until the end of the run
---@field revoked_us integer? when the observer last stopped considering the subject dead

---@param views sim.Views
---@param events sim.MembershipEvents
---@return fun(observer: string, subject: string): sim.Opinion
local function opinions_of(views, events)
  local by_observer, none = {}, {}
  for _, belief in ipairs(views.beliefs) do
    local of_observer = by_observer[belief.observer] or {}
    local opinion = of_observer[belief.subject] or {}
    by_observer[belief.observer], of_observer[belief.subject] = of_observer, opinion
    if not belief.to_us then
      opinion.last = belief
    elseif belief.state == "dead"
      and belief.from_us > (events.stopped_us[belief.observer] or -1) then
      -- The belief began after the observer's last crash. So the observer revoked it, and did not
      -- merely forget it in a restart.
      opinion.revoked_us = belief.to_us
    end
  end
  return function(observer, subject)
    return (by_observer[observer] or none)[subject] or none
  end
end

-- Judges one node's final view of another.
---@param observer string
---@param subject string
---@param opinion_of fun(observer: string, subject: string): sim.Opinion
---@param events sim.MembershipEvents
---@return sim.ViewError? kind # the kind of error, or nil if the view is right
---@return integer? since_us # when the observer adopted the view
---@return integer? event_us # the time of the related event, such as the subject's crash
local function judge(observer, subject, opinion_of, events)
  local opinion, crashed_us = opinion_of(observer, subject), events.crashed_us[subject]
  local last, revoked_us = opinion.last, opinion.revoked_us
  if crashed_us then
    if last and last.state == "dead" then
      return nil
    elseif revoked_us and revoked_us > crashed_us then
      return "came-back", revoked_us, crashed_us
    elseif last then
      return "only-suspected", last.from_us, crashed_us
    end
    return "unnoticed", nil, crashed_us
  elseif not last then
    return nil
  elseif observer == subject then
    return "self", last.from_us
  elseif last.state == "suspect" then
    return "suspected", last.from_us, events.healed_us
  elseif events.first_fault_us and last.from_us < events.first_fault_us then
    return "premature", last.from_us, events.first_fault_us
  elseif not events.healed_us or revoked_us and revoked_us > events.healed_us then
    return "false-alarm", last.from_us, events.healed_us
  end
  local back = opinion_of(subject, observer).last
  if events.restarted_us[subject] and not (back and back.state == "dead") then
    return "stayed-dead", last.from_us, events.restarted_us[subject]
  end
  return "split", last.from_us, events.healed_us
end

-- Finds the nodes that failed to report their final view, and the nodes whose view lists an id that
-- belongs to no node.
---@param history sim.Operation[]
---@param nodes string[]
---@return table<string, boolean> has_failed # for each node, whether all its final operations
---   failed
---@return table<string, string> unknown_ids # for each node, the first unknown id in its view
local function final_answers(history, nodes)
  local has_failed, unknown_ids, is_node = {}, {}, {}
  for _, id in ipairs(nodes) do
    is_node[id] = true
  end
  local function is_unknown(id)
    return not is_node[id]
  end
  for _, op in ipairs(history) do
    if op.final and op.outcome == "ok" then
      has_failed[op.node] = false
      unknown_ids[op.node] = lists.find(op.result.dead, is_unknown)
        or lists.find(op.result.suspect, is_unknown)
    elseif op.final and has_failed[op.node] == nil then
      has_failed[op.node] = true
    end
  end
  return has_failed, unknown_ids
end

--- Judges a run.
---@param history sim.Operation[]
---@param opts {nodes: string[]}
---@param faults sim.FaultSpan[]?
---@param views sim.Views? the views that were recorded during the run; by default they are built
---   from the final operations
---@return table # the results. `counts` has the number of wrong views of each kind. `cases` has up
---   to eight sim.WrongView of each kind, and `errors` has a sentence for each case. `running` and
---   `crashed` list the nodes
function membership.check(history, opts, faults, views)
  views = views or views_of(history)
  local events = events_of(faults or {}, views.end_us)
  local opinion_of, counts, by_kind = opinions_of(views, events), {}, {}
  local function add(observer, subject, kind, since_us, event_us)
    if kind and not events.crashed_us[observer] then
      counts[kind] = (counts[kind] or 0) + 1
      if counts[kind] <= LISTED then
        lists.add(by_kind, kind, { kind = kind, observer = observer, subject = subject,
          since = since_us and since_us * 1000, event = event_us and event_us * 1000 })
      end
    end
  end
  local is_mute, unknown_ids = final_answers(history, opts.nodes)
  for _, observer in ipairs(views.answered) do
    is_mute[observer] = false
    if unknown_ids[observer] then -- the id may stand for any node, so the rest is not judged
      add(observer, format.cut(format.clean(unknown_ids[observer]), QUOTED), "unknown-id")
    else
      for _, subject in ipairs(opts.nodes) do
        add(observer, subject, judge(observer, subject, opinion_of, events))
      end
    end
  end
  for _, id in ipairs(opts.nodes) do
    if is_mute[id] then
      add(id, id, "mute")
    end
  end
  local cases = json.array()
  for _, kind in ipairs(membership.KINDS) do
    lists.append(cases, by_kind[kind] or {})
  end
  return {
    ["valid?"] = cases[1] == nil and (views.answered[1] ~= nil or "unknown"),
    counts = counts, cases = cases, errors = lists.map(cases, membership.describe),
    running = lists.filter(opts.nodes, function(id) return not events.crashed_us[id] end),
    crashed = lists.filter(opts.nodes, function(id) return events.crashed_us[id] end),
  }
end

return membership
