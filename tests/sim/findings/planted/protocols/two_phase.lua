-- txn-list-append on shards, with two-phase locking and two-phase commit. The client's node
-- coordinates. A shard locks and reads its keys when it prepares, and votes no if one is locked. It
-- asks for the decision if none comes. bug=NAME plants one of:
--
--   frees_reads     a shard does not keep the locks of keys that are only read
--   shard_times_out a shard that has voted yes aborts when the coordinator is silent
--   prepares_again  a shard forgets finished transactions, so a late prepare begins one again
--   presumes_abort  the coordinator calls an undecided transaction aborted, and may still commit it
--   silence_is_yes  a shard that does not vote counts as a yes, if the client reads nothing there

local errors = require "hearsay.errors"
local json = require "hearsay.json"
local marks = require "marks"
local node = require "hearsay"

local bug = node.parameters({ bug = "none" }, ...).bug

local VOTING, DOUBT = 1, 0.4 -- seconds until the coordinator aborts, and until a shard asks it

local lists, locks = {}, {} -- by key
local prepared, finished = {}, {} -- at a shard, by transaction
local decisions = {} -- at the coordinator, by transaction
local serial = 0

local function finish(id, decision)
  local steps = prepared[id] and prepared[id].steps or {}
  for _, step in ipairs(steps) do
    local key = step[2]
    if step[1] == "append" and decision == "commit" then
      lists[key] = lists[key] or {}
      table.insert(lists[key], step[3])
    end
    if locks[key] == id then
      locks[key] = nil
    end
  end
  prepared[id], finished[id] = nil, true
end

-- Returns the steps with their reads filled in.
local function evaluate(steps)
  local own, done = {}, json.array()
  for i, step in ipairs(steps) do
    local key = step[2]
    own[key] = own[key] or { table.unpack(lists[key] or {}) }
    if step[1] == "append" then
      table.insert(own[key], step[3])
      done[i] = step
    else
      done[i] = { "r", key, own[key][1] and { table.unpack(own[key]) } or json.null }
    end
  end
  return done
end

local function resolve_doubt(id, coordinator)
  node.sleep(DOUBT)
  while prepared[id] do
    local reply = node.rpc(coordinator, { type = "inquire", id = id }, DOUBT)
    if reply and reply.decision then
      finish(id, reply.decision)
    elseif reply then
      node.sleep(DOUBT)
    elseif bug == "shard_times_out" and prepared[id] then
      marks.missed(coordinator, node.id, "decide")
      finish(id, "abort")
    end
  end
end

node.on("prepare", function(msg)
  local id, steps = msg.body.id, msg.body.steps
  if prepared[id] then
    return { type = "vote", steps = prepared[id].done }
  elseif finished[id] and bug ~= "prepares_again" then
    return { type = "vote" }
  end
  for _, step in ipairs(steps) do
    if locks[step[2]] then
      finished[id] = true
      return { type = "vote" }
    end
  end
  for _, step in ipairs(steps) do
    if step[1] == "r" and bug == "frees_reads" or finished[id] then
      marks.mishandled(msg)
    end
    if step[1] == "append" or bug ~= "frees_reads" then
      locks[step[2]] = id
    end
  end
  prepared[id] = { steps = steps, done = evaluate(steps) }
  node.spawn(function() resolve_doubt(id, msg.src) end)
  return { type = "vote", steps = prepared[id].done }
end)

node.on("decide", function(msg) finish(msg.body.id, msg.body.decision) end)

node.on("inquire", function(msg)
  local decision = decisions[msg.body.id]
  if not decision and bug == "presumes_abort" then
    marks.mishandled(msg)
    decision = "abort"
  end
  return { type = "outcome", decision = decision }
end)

local function shard_of(step)
  return node.ids[step[2] % #node.ids + 1]
end

-- Returns the steps as the shard has done them; nil for a no.
local function vote_of(shard, id, steps)
  local reply = node.rpc(shard, { type = "prepare", id = id, steps = steps }, VOTING)
  if reply or bug ~= "silence_is_yes" then
    return reply and reply.steps
  end
  for _, step in ipairs(steps) do
    if step[1] == "r" then
      return nil
    end
  end
  marks.missed(node.id, shard, "prepare")
  return steps
end

node.on("txn", function(msg)
  serial = serial + 1
  local id, parts, votes, open = node.id .. "-" .. serial, {}, {}, 0
  local counted, decision = node.condition(), "commit"
  for _, step in ipairs(msg.body.txn) do
    parts[shard_of(step)] = parts[shard_of(step)] or json.array()
    table.insert(parts[shard_of(step)], step)
  end
  for _, shard in ipairs(node.ids) do
    if parts[shard] then
      open = open + 1
      node.spawn(function()
        votes[shard] = vote_of(shard, id, parts[shard])
        open, decision = open - 1, votes[shard] and decision or "abort"
        counted:notify()
      end)
    end
  end
  while open > 0 do
    counted:wait()
  end
  decisions[id] = decision
  for _, shard in ipairs(node.ids) do
    if parts[shard] then
      node.send(shard, { type = "decide", id = id, decision = decision })
    end
  end
  if decision == "abort" then
    return nil, errors.new("txn_conflict")
  end
  local done, taken = json.array(), {}
  for i, step in ipairs(msg.body.txn) do
    local shard = shard_of(step)
    taken[shard] = (taken[shard] or 0) + 1
    done[i] = votes[shard][taken[shard]]
  end
  return { type = "txn_ok", txn = done }
end)
