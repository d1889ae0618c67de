--- Detects a node that retries a failing request without a pause, and then delays the error replies
--- to that request. A slow reply is legal, so the verdict stays correct. Without the delay,
--- simulating the millions of messages of such a run would take minutes.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"
local value = require "sim.base.value"

local retries = {}

local MANY = 1000 -- the rate of identical errors is checked after each MANY of them
-- MANY errors within this time indicate a tight loop; a loop that pauses would take longer
local WITHIN_US = 2000000
-- traffic is a loop only if it has this many messages for each client request
local PER_REQUEST = 10
local DELAY = 0.25 -- seconds by which an error is delayed
local SAMPLED = 4000 -- world:samples draws from this many recent messages between nodes
-- This share of errors in the sample indicates a retry loop. A pure loop has 0.5, since its other
-- messages are the requests.
local ERROR_SHARE = 0.4
local QUOTED = 100 -- the maximum width of a quoted request or error

---@param body table
---@return string
local function without_id(body)
  local copy = {}
  for key, field in pairs(body) do
    copy[key] = key ~= "msg_id" and field or nil
  end
  return format.cut(value.text(copy), QUOTED)
end

---@param note sim.Note
---@param src string
---@param dest string
---@param bodies table[] the requests that the node repeats, which all get the same error
---@param reply table
local function report(note, src, dest, bodies, reply)
  local types = lists.map(bodies, function(body) return format.cut(tostring(body.type), QUOTED) end)
  local why = format.cut(tostring(reply.text or "no text"), QUOTED)
  note({ kind = "endless retries", node = src,
    text = ("it sent %s to %s thousands of times, without a pause, and got error %s (%s). To "
      .. "keep the run short, the simulator then delayed each such error by up to %g s"):format(
      format.join(lists.map(bodies, without_id), " and "), dest, value.text(reply.code), why,
      DELAY),
    summary = format.clean(("%s retries a failing %s without a pause (%s)"):format(src,
      format.join(types, " and "), why)) })
end

-- Returns a request of each type that fails again and again like that of `streak`: at the same node
-- and key, with the same error. A loop of a read and a cas has two, and either may be the mistake.
---@param streaks table<string, table>
---@param streak table
---@return table[] bodies in the order of their types
local function failing_alike(streaks, streak)
  local by_type = { [streak.body.type] = streak.body }
  for _, key in ipairs(sorted.keys(streaks)) do
    local other = streaks[key]
    if other.target == streak.target and other.code == streak.code then
      by_type[other.body.type] = by_type[other.body.type] or other.body
    end
  end
  return lists.map(sorted.keys(by_type), function(name) return by_type[name] end)
end

--- Returns a function to call with each error reply of a service. It returns the seconds by which
--- to delay that reply, or nil.
---@param world table
---@param note sim.Note
---@return fun(service: string, src: string, body: table, reply: table): number?
function retries.watch(world, note)
  local streaks, count = {}, 0
  return function(service, src, body, reply)
    local key = ("%s %s %s %s %s"):format(service, src, body.type, value.text(body.key),
      value.text(body.from))
    local streak = streaks[key]
    if not streak then
      streak, count = { count = 0 }, count + 1
      -- bound the memory: most errors never recur
      streaks = count % (100 * MANY) == 0 and {} or streaks
      streaks[key] = streak
    elseif streak.is_endless then
      return DELAY
    end
    streak.count = streak.count + 1
    if streak.count % MANY ~= 0 then
      return nil
    end
    local now_us, asked = world:now_us(), world:counts().clients.sent // 2
    streak.is_endless = streak.at_us and now_us - streak.at_us < WITHIN_US
      and (asked - streak.asked) * PER_REQUEST < MANY
    streak.at_us, streak.asked, streak.body, streak.code = now_us, asked, body, reply.code
    streak.target = ("%s %s %s"):format(service, src, value.text(body.key))
    if streak.is_endless then
      report(note, src, service, failing_alike(streaks, streak), reply)
    end
    return nil
  end
end

-- Holds back the error replies on a link, and releases them every DELAY seconds.
---@param world table
---@param src string
---@param dest string
local function slow_down(world, src, dest)
  local hold = world:hold(src, dest, "all", "error")
  world:after(DELAY, function()
    world:release(hold)
    slow_down(world, src, dest)
  end)
end

-- Returns the error replies in a sample of recent messages. If they make up at least ERROR_SHARE of
-- the sample, it also returns a request from the node that received the first of them.
---@param world table
---@return table[] errors
---@return table? request
local function latest_errors(world)
  local lines = world:samples()
  local messages = lists.map(lines, function(line)
    local message = value.decode(line)
    return type(message) == "table" and type(message.body) == "table" and message or nil
  end)
  local errors = lists.filter(messages, function(message)
    return message.body.type == "error" and message.body.in_reply_to ~= nil
  end)
  local request = errors[1] and lists.filter(messages, function(message)
    return message.src == errors[1].dest and message.dest == errors[1].src
      and message.body.type ~= "error"
  end)[1]
  return errors, #errors >= ERROR_SHARE * #lines and request or nil
end

--- Detects tight retry loops between nodes from samples of their messages, and delays the errors on
--- those links.
---@param world table
---@param note sim.Note
function retries.watch_peers(world, note)
  local before, before_us, is_slow = world:counts(), world:now_us(), {}
  local function look()
    local now = world:counts()
    local sent = now.servers.sent - before.servers.sent
    local asked = now.clients.sent - before.clients.sent
    local is_quick = world:now_us() - before_us < 2 * WITHIN_US
    local errors, request
    local is_busy = sent >= SAMPLED and is_quick and asked * PER_REQUEST < sent
    if is_busy then
      errors, request = latest_errors(world)
    end
    for _, err in ipairs(request and errors or {}) do
      local link = ("%s %s"):format(err.src, err.dest)
      -- A node may send a message with any `src`, and world:hold raises for an unknown one.
      is_slow[link] = is_slow[link] or pcall(slow_down, world, err.src, err.dest)
    end
    if request then
      report(note, request.src, request.dest, { request.body }, errors[1].body)
    end
    if sent >= SAMPLED or not is_quick then
      before, before_us = now, world:now_us()
    end
    world:after(DELAY, look)
  end
  world:after(DELAY, look)
end

return retries
