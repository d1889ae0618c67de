--- Locks with leases and fencing tokens, on Raft. Try it with
--
--     ./sim explore challenges/examples/lock.lua -w challenges/examples/lock_workload.lua
--
-- A client holds a lock for some seconds, counted from when it sent an acquire or a renew.
-- It may pause and act too late. So each grant has a higher token than all before it, and a
-- resource that the lock guards must refuse a token below the highest that it has seen.

local errors = require "hearsay.errors"
local node = require "hearsay"
local raft = require "hearsay.raft"

local policy = node.parameters({ snapshot = 1000 }, ...) -- `snapshot` counts entries
node.worth_trying({ snapshot = { 3, 20 } })

local state = { holders = {}, last_token = 0 } -- `holders` has the token of each lock that is held
local group

local function apply(op)
  local holder, ends = state.holders[op.name], state.ends or {} -- when each lease ends
  if op.kind == "acquire" and not holder then
    state.last_token = state.last_token + 1
    holder = state.last_token
  elseif op.kind == "acquire" then
    return nil, errors.new("precondition_failed", "the lock is held")
  elseif op.token ~= holder then
    return nil, errors.new("precondition_failed", "this token does not hold the lock")
  end
  if op.kind == "release" then
    state.holders[op.name], ends[op.name] = nil, nil
    group:cancel(op.name)
    return { type = "release_ok" }
  end
  state.holders[op.name] = holder
  -- No renewal shortens a lease, except a stored one without `extend`, which must replay alike.
  local ends_at = op.extend and group:time() + op.seconds
  if op.kind == "acquire" or not ends_at or ends_at >= (ends[op.name] or 0) then
    state.ends, ends[op.name] = ends, ends_at or nil
    group:schedule(op.name, op.seconds, { kind = "release", name = op.name, token = holder })
  end
  return { type = op.kind .. "_ok", token = holder }
end

group = raft.start { name = "lock", apply = apply, durable = true, snapshot = policy.snapshot,
  save = function() return state end,
  load = function(saved) state = saved end,
}

local function change(msg)
  local body = msg.body
  if body.type ~= "release" and (body.seconds <= 0 or body.seconds > 86400) then
    return nil, errors.new("malformed_request", "a lease lasts more than 0 and up to 86400 seconds")
  end
  return group:change({ kind = body.type, name = body.name, token = body.token,
    seconds = body.seconds, extend = true })
end

node.on("acquire", { name = "string", seconds = "number" }, change)
node.on("renew", { name = "string", token = "integer", seconds = "number" }, change)
node.on("release", { name = "string", token = "integer" }, change)
