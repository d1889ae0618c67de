--- Checks that the nodes answer as well after the faults as in the same run without faults
--- (sim.run.control). This finds a partial recovery, such as a connection pool that keeps some dead
--- connections and so answers only some requests.
---
--- Both runs get the same rounds of probes. Requests are compared in total, by node and by kind.
--- Each such group passes once it does as well as the control in one round. So a server that always
--- sheds load, or is always slow, does not fail.

local answers = require "sim.record.answers"
local format = require "sim.base.format"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"
local loop = require "sim.run.ending.loop"
local probing = require "sim.run.recovery.probing"
local rounds = require "sim.run.recovery.rounds"
local shares = require "sim.run.recovery.shares"
local timeline = require "sim.record.timeline"
local warnings = require "sim.base.warnings"

--- A set of requests whose success or speed is compared: those to one node, those of one kind, or
--- all.
---@class sim.RequestGroup
---@field node string?
---@field f string?
---@field measure "success"|"speed"
---@field own sim.Share[] the good replies of this run in each round
---@field control sim.Share[]

--- The state that the check keeps between its rounds.
---@class sim.Progress
---@field seconds number the time that the check may take
---@field plan sim.RoundPlan
---@field [string] any

local SLOW_US = 200000 -- a reply is slow if it takes this much more than twice the usual time
local ROUND_TRIPS = 10 -- an operation of the load may take this many round trips without being slow
-- No probes are needed if the newest operations after the faults (LATEST of them) were all answered
-- quickly, and at least ENOUGH of them succeeded.
local ENOUGH, LATEST = 8, 20
-- a success rate is far worse if it is at most this fraction of the control's
local FAR_WORSE = 2 / 3
local CHANCE, CHANCE_OF_SWAP, CHANCE_OF_TREND = 1e-5, 1e-3, 0.05

-- Whether the history shows that all is well again, so that no probe is needed.
---@param run sim.Driver
---@param serving string[]
---@return boolean
local function works_again(run, serving)
  local end_us = 0
  for _, window in ipairs(timeline.effective(run)) do
    end_us = math.max(end_us, window.to_us)
  end
  local after = lists.filter(run.history, function(op)
    return op.outcome and not op.planned and op.invoke_us >= end_us
      and lists.contains(serving, op.node)
  end)
  local latest = table.move(after, math.max(1, #after - LATEST + 1), #after, 1, {})
  local latency_us = ((run.layout.max_latency or 0) + (run.opts.client_latency or 0)) * 1000
  local done = 0
  for _, op in ipairs(latest) do
    if not answers.is_answered(run, op)
      or op.complete_us - op.invoke_us > SLOW_US + 2 * ROUND_TRIPS * latency_us then
      return false
    end
    done = done + (answers.of(run, op.f, op.error) == "done" and 1 or 0)
  end
  return done >= ENOUGH
end

---@param plan sim.RoundPlan
---@return sim.RequestGroup[]
local function groups_of(plan)
  local groups = {}
  for _, measure in ipairs({ "success", "speed" }) do
    local function add(node, f)
      table.insert(groups, { node = node, f = f, measure = measure, own = {}, control = {} })
    end
    add(nil, nil)
    for _, id in ipairs(plan.nodes) do
      add(id, nil)
    end
    for _, sample in ipairs(plan.samples) do
      add(nil, sample.f)
    end
  end
  return groups
end

-- Returns the replies that belong to a group. If the group compares speed, failures are left out.
---@param group sim.RequestGroup
---@param replies sim.Reply[]
---@return sim.Reply[]
local function members(group, replies)
  return lists.filter(replies, function(reply)
    return reply.node == (group.node or reply.node) and reply.f == (group.f or reply.f)
      and (group.measure == "success" or reply.is_success)
  end)
end

---@param replies sim.Reply[]
---@return integer # the median duration; 0 if there are no replies
local function median_us(replies)
  local all = lists.map(replies, function(reply) return reply.duration_us end)
  table.sort(all)
  return all[#all // 2 + 1] or 0
end

-- The replies of a group that have failed, or are slow.
---@param group sim.RequestGroup
---@param replies sim.Reply[]
---@param of_control sim.Reply[]
---@return sim.Reply[]
local function bad_replies(group, replies, of_control)
  local limit_us = SLOW_US + 2 * median_us(members(group, of_control))
  return lists.filter(members(group, replies), function(reply)
    return not reply.is_success or group.measure == "speed" and reply.duration_us > limit_us
  end)
end

---@param group sim.RequestGroup
---@param replies sim.Reply[]
---@param of_control sim.Reply[]
---@return sim.Share
local function share_of(group, replies, of_control)
  local count = #members(group, replies)
  return { good = count - #bad_replies(group, replies, of_control), count = count }
end

-- Sends the next round of probes to the control. Returns nil if the control cannot answer.
---@param run sim.Driver
---@param progress sim.Progress
---@param began_us integer the time at which the main run began the same round
---@return sim.Reply[]?
local function ask_control(run, progress, began_us)
  return run.control:try(function(control, serving)
    if serving[1] and not control.problems[1] then
      progress.send_control = progress.send_control
        or rounds.sender(control, serving, progress.plan)
      control:wait(math.max(0, began_us - control:time_us()) / 1e6)
      return progress.send_control()
    end
    return nil
  end)
end

---@param run sim.Driver
---@param node string
---@param state string
---@param text string
local function add_degraded(run, node, state, text)
  incidents.add(run, { kind = "degraded", node = node, time = run:time_us() * 1000, text = text,
    summary = ("%s is %s: %s"):format(node, state, text) })
end

---@param run sim.Driver
---@param progress sim.Progress
---@return boolean
local function attempt(run, progress)
  local began_us = run:time_us()
  local own = progress.send()
  local groups = lists.filter(progress.groups, function(group)
    return bad_replies(group, own, {})[1]
  end)
  if not groups[1] then
    return true
  end
  local of_control = ask_control(run, progress, began_us)
  if not of_control then
    local why = run.control:why_failed()
    warnings.add(run.warnings, "checks off",
      ("whether the %s recover fully"):format(run.cluster.servers and "servers" or "nodes"), nil,
      "the same run without faults fails" .. (why and ": " .. why or ""))
    add_degraded(run, bad_replies(groups[1], own, {})[1].node, "possibly degraded",
      "some requests fail or are slow after the faults, and there is no run to compare with")
    return true
  end
  progress.own, progress.of_control = own, of_control
  progress.control_share = share_of(groups_of(progress.plan)[1], of_control, of_control)
  lists.append(progress.all_own, own)
  lists.append(progress.all_of_control, of_control)
  progress.groups = lists.filter(groups, function(group)
    table.insert(group.own, share_of(group, own, of_control))
    table.insert(group.control, share_of(group, of_control, of_control))
    return shares.is_smaller(group.own[#group.own], group.control[#group.own])
  end)
  return not progress.groups[1]
end

---@param group sim.RequestGroup
---@return boolean
local function is_improving(group)
  local count = #group.own
  local early = shares.sum({ table.unpack(group.own, 1, count // 2) })
  local late = shares.sum({ table.unpack(group.own, count // 2 + 1) })
  return group.measure == "success" and shares.chance(early, late) < CHANCE_OF_TREND
end

-- Whether a node outside this group does better than it does in the control, as when a standby has
-- taken over. The nodes have then swapped roles, so comparing one node would be misleading.
---@param group sim.RequestGroup
---@param progress sim.Progress
---@return boolean
local function has_swapped(group, progress)
  local own, of_control = progress.all_own, progress.all_of_control
  return group.node ~= nil and lists.find(groups_of(progress.plan), function(other)
    return other.node and other.node ~= group.node and other.measure == group.measure
      and shares.chance(share_of(other, of_control, own), share_of(other, own, own))
        < CHANCE_OF_SWAP
  end) ~= nil
end

---@param group sim.RequestGroup
---@param progress sim.Progress
---@return string
local function describe(group, progress)
  local noun = group.f and group.f .. " requests" or "requests"
  local own, control = shares.sum(group.own), shares.sum(group.control)
  if group.measure == "success" then
    return ("only %d of %d %s succeed in %g s after the faults, and %d of %d without them"):format(
      own.good, own.count, noun, progress.seconds, control.good, control.count)
  end
  return ("%d of %d %s take about %s in %g s after the faults, and %s without them"):format(
    own.count - own.good, own.count, noun,
    format.seconds(median_us(bad_replies(group, progress.own, progress.of_control)) * 1000),
    progress.seconds, format.seconds(median_us(members(group, progress.of_control)) * 1000))
end

-- Whether a group fails too often for contention to explain it. Nodes may compete, as proposers in
-- Paxos do, and how many requests lose depends on earlier events. So if requests fail in the
-- control too, only a large difference shows that the nodes are stuck.
---@param group sim.RequestGroup
---@return boolean
local function is_beyond_competition(group)
  local own, control = shares.sum(group.own), shares.sum(group.control)
  return group.measure == "success" and (control.good == control.count
    or own.good * control.count <= FAR_WORSE * control.good * own.count)
end

---@param run sim.Driver
---@param progress sim.Progress
---@param has_passed boolean
local function finish(run, progress, has_passed)
  local worse = lists.filter(not has_passed and progress.groups or {}, function(one)
    return shares.chance(shares.sum(one.own), shares.sum(one.control)) < CHANCE
      and not has_swapped(one, progress)
  end)
  local group = not run.cluster.servers and lists.find(worse, is_beyond_competition) or worse[1]
  if not group then
    return
  end
  local bad = bad_replies(group, progress.own, progress.of_control)[1]
  local summary = describe(group, progress)
  if group.measure == "speed" then
    add_degraded(run, bad.node, "slow", summary)
  elseif lists.find(progress.groups, is_improving) then
    add_degraded(run, bad.node, "still recovering", summary)
  elseif not (run.cluster.servers or is_beyond_competition(group)) then
    add_degraded(run, bad.node, "possibly degraded", summary)
  else
    probing.add_stuck(run, bad.node, summary,
      ("%s; a recent request got %s"):format(summary, tostring(bad.error)))
  end
end

---@param run sim.Driver
---@param serving string[] the nodes that have answered the first probes
---@return sim.Share? # the successful requests in the control's last round, if it has had one
return function(run, serving)
  local plan = rounds.plan(run, serving)
  if works_again(run, serving) or not (plan.samples[1] and plan.nodes[1]) then
    return nil
  end
  local progress = { seconds = assert(run.opts.recovery), plan = plan, groups = groups_of(plan),
    send = rounds.sender(run, serving, plan), all_own = {}, all_of_control = {} }
  finish(run, progress, loop.until_good(run, { seconds = progress.seconds, pause = 2,
    look = function() return attempt(run, progress) end }))
  return progress.control_share
end
