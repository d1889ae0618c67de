--- The third check of --recovery: servers must answer about as large a share of their requests as
--- before the faults. A pool that keeps some dead connections still answers now and then.
---
--- The probes repeat the load before the first fault: its kinds, its clients and its pace. Requests
--- that overlapped then are sent together. So a server that sheds load gets no more than it took.

local answers = require "sim.record.answers"
local continued = require "sim.run.load.continued"
local extension = require "sim.base.extension"
local lists = require "sim.base.lists"
local probing = require "sim.run.settle.probing"
local requests = require "sim.run.requests"
local shares = require "sim.run.settle.shares"
local timeline = require "sim.record.timeline"

--- Requests whose shares are compared: those of one node, those of one kind, or all.
---@class sim.RequestGroup
---@field node string?
---@field f string?
---@field before sim.Share
---@field after sim.Share of the probes

---@alias sim.Reply {node: string, f: string, error: table?}

local ROUND = 40 -- probes at most
local ENOUGH = 8 -- answers; fewer before the faults prove nothing, and so many in a row do
local LIMIT = 1e6 -- seconds; each request has a time-out of its own

---@param run sim.Driver
---@param reply sim.Reply
---@return boolean
local function has_failed(run, reply)
  return answers.of(run, reply.f, reply.error) == "failed"
end

---@param group {node: string?, f: string?}
---@param replies sim.Reply[]
---@return sim.Reply[]
local function members(group, replies)
  return lists.filter(replies, function(reply)
    return reply.node == (group.node or reply.node) and reply.f == (group.f or reply.f)
  end)
end

---@param run sim.Driver
---@param replies sim.Reply[]
---@return sim.Share
local function share_of(run, replies)
  local failed = lists.filter(replies, function(reply) return has_failed(run, reply) end)
  return { answered = #replies - #failed, count = #replies }
end

---@generic T
---@param list T[]
---@param count integer
---@return T[]
local function last_of(list, count)
  return table.move(list, math.max(1, #list - count + 1), #list, 1, {})
end

-- The operations before the first fault, and after the last. A change of a user's workload is left
-- out: it may wait by design once it is repeated, like taking a lock.
---@param run sim.Driver
---@return sim.Operation[] before
---@return sim.Operation[] after
local function calm_operations(run)
  local struck, end_us = timeline.struck(run), 0
  for _, window in ipairs(struck) do
    end_us = math.max(end_us, window.to_us)
  end
  local all = lists.filter(run.history, function(op)
    return op.outcome and not op.planned and lists.contains(run.serving, op.node)
      and (run.rules.operations[op.f].is_read or not extension.is_file(run.workload))
  end)
  return lists.filter(all, function(op) return op.invoke_us < struck[1].from_us end),
    lists.filter(all, function(op) return op.invoke_us >= end_us end)
end

-- The groups that worked before the faults, unless the history shows that they work again.
---@param run sim.Driver
---@param before sim.Operation[]
---@param after sim.Operation[]
---@return sim.RequestGroup[]
local function doubtful_groups(run, before, after)
  local groups = lists.map(run.serving, function(id) return { node = id } end)
  table.insert(groups, {})
  lists.append(groups, lists.map(probing.samples(before), function(op) return { f = op.f } end))
  for _, group in ipairs(groups) do
    group.before, group.after = share_of(run, members(group, before)), share_of(run, {})
  end
  return lists.filter(groups, function(group)
    return group.before.answered >= ENOUGH
      and share_of(run, last_of(members(group, after), ENOUGH)).answered < ENOUGH
  end)
end

-- When to repeat each operation, in microseconds from now.
---@param models sim.Operation[]
---@return table<sim.Operation, integer>
local function offsets_of(models)
  local offsets, first_open = {}, models[1]
  for _, op in ipairs(models) do
    if first_open.error or op.invoke_us >= first_open.complete_us then
      first_open = op
    end
    offsets[op] = first_open.invoke_us - models[1].invoke_us
  end
  return offsets
end

-- Repeats some operations with fresh values.
---@param run sim.Driver
---@param models sim.Operation[]
---@param draw function see sim.run.load.continued
---@return sim.Reply[]
local function probe(run, models, draw)
  local replies, offsets, began_us = {}, offsets_of(models), run:time_us()
  local function repeat_worker(worker, finish)
    local own = lists.filter(models, function(op) return op.worker == worker.index end)
    local client = run.cluster:client()
    local function send(at)
      local op = own[at]
      local steps = op and draw(op, worker.index + 1)
      if not steps then
        client:close()
        return finish()
      end
      run.world:after(math.max(0, began_us + offsets[op] - run:time_us()) / 1e6, function()
        probing.perform(run, client, op.node, steps, function(err)
          table.insert(replies, { node = op.node, f = op.f, error = err })
          send(at + 1)
        end)
      end)
    end
    send(1)
  end
  run:await(LIMIT, function(done) requests.all(run.workers, repeat_worker, done) end)
  return replies
end

-- One good round clears a group.
---@param run sim.Driver
---@param progress sim.Progress
---@return boolean
local function attempt(run, progress)
  if not progress.groups then
    local before, after = calm_operations(run)
    progress.groups = doubtful_groups(run, before, after)
    progress.models, progress.draw = last_of(before, ROUND), continued.drawer(run)
  end
  progress.replies = progress.groups[1] and probe(run, progress.models, progress.draw)
  local still_worse = {}
  for _, group in ipairs(progress.groups) do
    local share = share_of(run, members(group, progress.replies))
    if shares.is_worse(share, group.before) then
      group.after = shares.sum(group.after, share)
      table.insert(still_worse, group)
    end
  end
  progress.groups = still_worse
  return not still_worse[1]
end

---@param run sim.Driver
---@param progress sim.Progress
local function finish(run, progress)
  local group = lists.find(progress.groups, function(one)
    return shares.is_beyond_chance(one.after, one.before)
  end)
  if group then
    local failed = assert(lists.find(members(group, progress.replies), function(reply)
      return has_failed(run, reply)
    end))
    local summary = ("only %d of %d %s succeed in %g s after the faults, and %d of %d did before")
      :format(group.after.answered, group.after.count,
        group.f and group.f .. " requests" or "requests", progress.seconds, group.before.answered,
        group.before.count)
    probing.add_stuck(run, failed.node, summary,
      ("%s; one of the last got %s"):format(summary, tostring(failed.error)))
  end
end

---@type sim.Check
return {
  applies = function(run)
    return run.serving and run.cluster.servers and timeline.struck(run)[1]
      and not lists.find(run.opts.nodes, function(id) return not run.world:is_running(id) end)
  end,
  seconds = function(run) return run.opts.recovery end,
  pause = 2,
  attempt = attempt,
  finish = finish,
}
