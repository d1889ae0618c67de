-- A replicated log with one instance of Paxos for each slot. Its replicas may disagree without a
-- client noticing. bug=NAME plants one of:
--
--   ignores_promise       an acceptor compares a ballot with the one that it has accepted
--   accept_keeps_promise  accepting a ballot does not raise the promise
--   old_prepare_counts    a proposer counts a promise for an earlier ballot
--   old_accept_counts     a proposer counts the acceptance of an earlier ballot
--   duplicate_counts      a proposer counts a vote twice
--   shared_ballots        two proposers may use the same ballot
--   takes_any_value       a proposer adopts the last accepted value that it hears, not the highest

local node = require "hearsay"
local errors = require "hearsay.errors"
local json = require "hearsay.json"
local marks = require "marks"

local bug = node.parameters({ bug = "none" }, ...).bug

local acceptors, chosen, data, results, applied = {}, {}, {}, {}, 0
local me, round, serial, is_busy = nil, 0, 0, false
local ballots, free = {}, node.condition()

node.on_init(function()
  for i, id in ipairs(node.ids) do if id == node.id then me = i end end
end)

local function acceptor(slot)
  acceptors[slot] = acceptors[slot] or { promised = 0, ballot = 0, op = json.null }
  return acceptors[slot]
end

local function apply(op)
  local old = data[op.key]
  if op.type == "write" then data[op.key] = op.value; return { type = "write_ok" } end
  if old == nil then return "key_does_not_exist" end
  if op.type == "read" then return { type = "read_ok", value = old } end
  if old ~= op.from then return "precondition_failed" end
  data[op.key] = op.to
  return { type = "cas_ok" }
end

local function learn(slot, op)
  node.claim("the operation of slot", slot, op.id)
  chosen[slot] = chosen[slot] or op
  while chosen[applied + 1] do
    applied = applied + 1
    results[chosen[applied].id] = results[chosen[applied].id] or apply(chosen[applied])
  end
end

node.on("prepare", function(msg)
  local b, a = msg.body, acceptor(msg.body.slot)
  local ok = b.ballot >= a.promised
  if ok then a.promised = b.ballot end
  node.send(msg.src, { type = "vote", phase = "prepare", slot = b.slot, ballot = b.ballot, ok = ok,
    promised = a.promised, accepted = a.ballot, op = a.op })
end)

node.on("accept", function(msg)
  local b, a = msg.body, acceptor(msg.body.slot)
  local ok = b.ballot >= (bug == "ignores_promise" and a.ballot or a.promised)
  if ok and (b.ballot < a.promised or b.ballot < a.ballot
    or b.ballot == a.ballot and b.op.id ~= a.op.id) then
    marks.mishandled(msg)
  end
  if ok then
    a.ballot, a.op = b.ballot, b.op
    if bug ~= "accept_keeps_promise" then a.promised = math.max(a.promised, b.ballot) end
  end
  node.send(msg.src, { type = "vote", phase = "accept", slot = b.slot, ballot = b.ballot, ok = ok,
    promised = a.promised })
end)

node.on("vote", function(msg)
  local b = msg.body
  round = math.max(round, b.promised // 10)
  local open = ballots[b.slot]
  if not (open and b.ok and open.phase == b.phase) then return end
  if open.ballot ~= b.ballot and bug ~= "old_" .. b.phase .. "_counts" then return end
  if open.from[msg.src] and bug ~= "duplicate_counts" then return end
  if open.ballot ~= b.ballot or open.from[msg.src] then
    marks.mishandled(msg)
  end
  open.from[msg.src], b.src = true, msg.src
  open.votes[#open.votes + 1] = b
  open.changed:notify()
end)

node.on("chosen", function(msg) learn(msg.body.slot, msg.body.op) end)

local function quorum(body)
  local open = { phase = body.type, ballot = body.ballot, from = {}, votes = {},
    changed = node.condition() }
  ballots[body.slot] = open
  for _, id in ipairs(node.ids) do node.send(id, body) end
  local is_late = false
  node.after(0.5, function() is_late = true; open.changed:notify() end)
  while #open.votes <= #node.ids // 2 and not is_late do open.changed:wait() end
  ballots[body.slot] = nil
  return #open.votes > #node.ids // 2 and open.votes
end

local function propose(slot, op)
  round = round + 1
  local ballot = round * 10 + (bug == "shared_ballots" and 0 or me)
  local votes = quorum({ type = "prepare", slot = slot, ballot = ballot })
  if not votes then return node.sleep(node.random() * 0.1) end
  local best = 0
  for _, vote in ipairs(votes) do
    if vote.accepted > (bug == "takes_any_value" and 0 or best) then
      if vote.accepted < best then
        marks.mishandled({ src = vote.src, body = vote })
      end
      best, op = vote.accepted, vote.op
    end
  end
  if not quorum({ type = "accept", slot = slot, ballot = ballot, op = op }) then
    return node.sleep(node.random() * 0.1)
  end
  learn(slot, op)
  for _, id in ipairs(node.peers) do node.send(id, { type = "chosen", slot = slot, op = op }) end
end

local function serve(msg)
  local b, deadline = msg.body, node.now() + 4
  serial = serial + 1
  local op = { id = node.id .. "-" .. serial, type = b.type, key = b.key, value = b.value,
    from = b.from, to = b.to }
  while is_busy do free:wait() end
  is_busy = true
  while not results[op.id] and node.now() < deadline do propose(applied + 1, op) end
  is_busy = false
  free:notify()
  local result = results[op.id] or "timeout"
  if type(result) == "string" then return nil, errors.new(result) end
  return result
end
node.on("read", serve)
node.on("write", serve)
node.on("cas", serve)
