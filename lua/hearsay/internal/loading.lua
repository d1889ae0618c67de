--- Knows whether a function of `node.on_init` lacks an answer from a service. It is then probably
--- loading the node's state, so the timers and the messages of peers wait, as clients do. That
--- cannot deadlock, since a service needs neither of them.
---
--- The function may depend on a timer or a peer after all, so the hold has two bounds. It ends a
--- PAUSE after a request has timed out, unless the function asks again. And a function that has had
--- answers for a PAUSE is polling, so its further requests hold nothing.

local cluster = require "hearsay.internal.cluster"
local host = require "hearsay.host"
local node = require "hearsay.core"
local startup = require "hearsay.internal.startup"

local PAUSE = 3 -- seconds
local MAX_HOLD = 1e9 -- seconds; the most that the host takes

---@class hearsay.internal.loading
local loading = {}

local held_until = {} ---@type table<thread, number?> by the function's coroutine
local first_answers = {} ---@type table<thread, number?> when each function had its first answer
local changed = node.condition()
local waiting_peers = 0 -- messages

-- Returns for how many seconds the hold lasts unless an answer comes; 0 if there is none.
---@return number
local function seconds_left()
  local seconds = 0
  for _, time in next, held_until do
    seconds = math.max(seconds, time - node.now())
  end
  return math.min(seconds, MAX_HOLD)
end

---@param task thread
---@param time number?
local function hold(task, time)
  held_until[task] = time
  host.hold_timers(seconds_left())
  changed:notify()
end

--- Call this before each request that a function of on_init sends.
---@param dest any
---@param timeout any as given to node.rpc
---@return boolean # whether it asks a service. If so, report its answer
function loading.note_request(dest, timeout)
  local task = coroutine.running()
  if type(dest) ~= "string" then
    return false
  elseif cluster.place_of(dest) then
    loading.release(task)
    return false
  elseif held_until[task] or node.now() < (first_answers[task] or math.huge) + PAUSE then
    hold(task, node.now() + (tonumber(timeout) or 1) + PAUSE)
  end
  return true
end

--- Notes that a service has answered the running function.
function loading.note_answer()
  local task = coroutine.running()
  first_answers[task] = first_answers[task] or node.now()
  loading.release(task)
end

--- Notes that a function needs no answer any more, since it has ended or turns to a peer.
---@param task thread
function loading.release(task)
  if held_until[task] then
    hold(task, nil)
  end
end

--- Whether a peer's message must go through `startup.admit`.
---@return boolean
function loading.holds_peers()
  return waiting_peers > 0 or seconds_left() > 0
end

--- Waits until a peer's message may run. Returns false if that takes longer than so many seconds.
---@param seconds number
---@return boolean
function loading.admit_peer(seconds)
  local deadline = node.now() + seconds
  waiting_peers = waiting_peers + 1
  if seconds_left() == 0 then
    node.sleep(0) -- queues it behind the messages that have just been woken
  end
  while seconds_left() > 0 and node.now() < deadline do
    if not changed:wait(math.min(seconds_left(), deadline - node.now())) then
      node.sleep(1e-6) -- so that the rounding of the time-out cannot make this loop spin
    end
  end
  waiting_peers = waiting_peers - 1
  return seconds_left() == 0
end

startup.loading = loading -- only now, so that other nodes need no memory for this module

return loading
