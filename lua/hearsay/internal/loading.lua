--- Knows whether a function of `node.on_init` lacks an answer from a service. It is then probably
--- loading the node's state, so the timers and the messages of peers wait, as clients do. That
--- cannot deadlock, since a service needs neither of them.
---
--- The function may depend on a timer or a peer after all, so the hold has two bounds. It ends a
--- PAUSE after a request has timed out, unless the function asks again. And a function that has had
--- answers for a PAUSE is polling, so its further requests hold nothing.

local host = require "hearsay.host"
local node = require "hearsay.core"

local PAUSE = 3 -- seconds
local MAX_HOLD = 1e9 -- seconds; the most that the host takes

---@class hearsay.internal.loading
local loading = {}

local held_until = {} ---@type table<thread, number?> by the function's coroutine
local first_answers = {} ---@type table<thread, number?> when each function had its first answer
local changed = node.condition()

--- Returns for how many seconds the hold lasts unless an answer comes; 0 if there is none.
---@return number
function loading.seconds_left()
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
  host.hold_timers(loading.seconds_left())
  changed:notify()
end

--- Notes that a function sends a request to a service.
---@param task thread
---@param timeout number in seconds
function loading.note_request(task, timeout)
  if held_until[task] or node.now() < (first_answers[task] or math.huge) + PAUSE then
    hold(task, node.now() + timeout + PAUSE)
  end
end

--- Notes that a function has its answer.
---@param task thread
function loading.note_answer(task)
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

--- Waits until the hold ends. Returns false if it has not ended after so many seconds.
---@param seconds number
---@return boolean
function loading.wait(seconds)
  local deadline = node.now() + seconds
  while loading.seconds_left() > 0 and node.now() < deadline do
    if not changed:wait(math.min(loading.seconds_left(), deadline - node.now())) then
      node.sleep(1e-6) -- so that the rounding of the time-out cannot make this loop spin
    end
  end
  return loading.seconds_left() == 0
end

return loading
