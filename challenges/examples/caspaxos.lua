-- CASPaxos (Rystsov, 2018) for lin-kv: one register for each key, with acceptors on disk.
--
-- bug=NAME plants one of these:
--   promise_unsynced         an acceptor promises before its sync
--   accept_unsynced          an acceptor accepts before its sync
--   accept_keeps_promise     an accept does not raise the promise
--   half                     half of the nodes are a quorum
--   read_skips_accept        a read answers after the first phase
--   failed_cas_skips_accept  a cas that does not match answers after the first phase
--   retry_after_accept       a change is made again, although its accept may have got through

local errors = require "hearsay.errors"
local json = require "hearsay.json"
local log = require "hearsay.log"
local node = require "hearsay"
local quorum = require "hearsay.quorum"

local bug = node.parameters({ bug = "none" }, ...).bug

local ATTEMPTS = 3
local PLACES = 100 -- a ballot is a counter times this, plus the node's place

local disk, place, counter = nil, nil, 0 ---@type any, any, integer
local acceptors = {}

local function acceptor(key)
  if not acceptors[key] then
    local last = disk:last(key)
    acceptors[key] = last and disk:entries(key, last)[1][2]
      or { promised = 0, accepted = 0, value = json.null }
  end
  return acceptors[key]
end

local function save(key, skips_sync)
  disk:append(key, acceptors[key])
  if not skips_sync then
    assert(disk:sync())
  end
end

node.on_init(function()
  disk = assert(log.open("acceptor", { gate = false })) -- `save` orders the syncs
  for i, id in ipairs(node.ids) do
    if id == node.id then
      place = i
    end
  end
end)

node.on("prepare", function(msg)
  local body, state = msg.body, acceptor(msg.body.key)
  if body.ballot <= state.promised then
    return { type = "nack", ballot = state.promised }
  end
  state.promised = body.ballot
  local reply = { type = "promise", accepted = state.accepted, value = state.value }
  save(body.key, bug == "promise_unsynced")
  return reply
end)

node.on("accept", function(msg)
  local body, state = msg.body, acceptor(msg.body.key)
  if body.ballot < state.promised then
    return { type = "nack", ballot = state.promised }
  end
  state.accepted, state.value = body.ballot, body.value
  if bug ~= "accept_keeps_promise" then
    state.promised = body.ballot
  end
  save(body.key, bug == "accept_unsynced")
  return { type = "accepted" }
end)

local function agrees(reply)
  if reply.type == "nack" then
    counter = math.max(counter, reply.ballot // PLACES)
  end
  return reply.type ~= "nack"
end

-- Returns the replies of a quorum that agrees, or nil.
local function ask_all(body)
  local count = bug == "half" and (#node.ids + 1) // 2 or #node.ids // 2 + 1
  return quorum.ask(node.ids, body, { count = count, accept = agrees })
end

local function latest(promises)
  local best = promises[1]
  for _, promise in ipairs(promises) do
    if promise.accepted > best.accepted then
      best = promise
    end
  end
  return best.value
end

-- `update` gets the value of the register. It returns the new value, and a reply or an error.
local function change(key, update, is_read)
  key = tostring(key)
  for _ = 1, ATTEMPTS do
    counter = counter + 1
    local ballot = counter * PLACES + place
    local promises = ask_all({ type = "prepare", key = key, ballot = ballot })
    if promises then
      local value, reply, err = update(latest(promises))
      if bug == "read_skips_accept" and is_read
        or bug == "failed_cas_skips_accept" and err and not is_read then
        return reply, err
      end
      node.claim("the value of key and ballot", key, ballot, value)
      if ask_all({ type = "accept", key = key, ballot = ballot, value = value }) then
        return reply, err
      end
      node.sometimes(true, "an accept fails after its prepare")
      if bug ~= "retry_after_accept" then
        return nil, errors.new("timeout", "no quorum for accept")
      end
    end
    node.sleep(node.random() * 0.05)
  end
  return nil, errors.new(bug == "retry_after_accept" and "timeout" or "temporarily_unavailable",
    "no quorum")
end

node.on("read", function(msg)
  return change(msg.body.key, function(value)
    if value == json.null then
      return value, nil, errors.new("key_does_not_exist")
    end
    return value, { type = "read_ok", value = value }
  end, true)
end)

node.on("write", function(msg)
  return change(msg.body.key, function()
    return msg.body.value, { type = "write_ok" }
  end)
end)

node.on("cas", function(msg)
  return change(msg.body.key, function(value)
    if value == json.null then
      return value, nil, errors.new("key_does_not_exist")
    elseif value ~= msg.body.from then
      return value, nil, errors.new("precondition_failed")
    end
    return msg.body.to, { type = "cas_ok" }
  end)
end)
