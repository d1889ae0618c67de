--- The generators of workload kafka, as in Maelstrom.
--
-- Load: half of the operations are sends and half are polls, see sim.workloads.key_pool. One in 64
-- is an assign of the key that would have been next. A third of the assigns add all keys with
-- unpolled messages. Each client crashes every 30 s on average, and restarts without logs.
--
-- Final: each client restarts, is assigned to all keys from the beginning, and polls every 0.2 s on
-- average, until it has seen the highest offset of each key that the load showed.
-- @module sim.workloads.kafka_load

local json = require "hearsay.json"
local key_pool = require "sim.workloads.key_pool"
local lists = require "sim.lists"
local sorted = require "hearsay.sorted"

local load = {}

local ASSIGN = 64 -- operations for each assign, on average
local CATCH_UP = 3 -- assigns for each one that adds such keys
local CRASH_US = 30e6 -- between crashes of one client, on average
local POLL = 0.2 -- seconds between final polls, on average

-- The highest offset of each key in the result of a send or poll.
local function highest_offsets(op)
  local highest = {}
  if op.outcome == "ok" and op.f == "send" then
    highest[op.value.key] = op.result
  elseif op.outcome == "ok" and op.f == "poll" then
    for key, shown in pairs(op.result) do
      for _, pair in ipairs(shown) do
        highest[key] = math.max(highest[key] or pair[1], pair[1])
      end
    end
  end
  return highest
end

--- The generator of the load, see sim.workloads.
function load.generator(opts, random)
  local draw = key_pool.new(opts, random)
  local sent, polled = {}, {} -- the highest offsets of keys with unpolled messages
  local next_crash_us = 0
  local key, message = draw()

  local function assign()
    local keys = json.array({ tostring(key) })
    if next(sent) and random:upto(CATCH_UP) == 1 then
      for _, unseen_key in ipairs(sorted.keys(sent, lists.by_number)) do
        if unseen_key ~= keys[1] then
          keys[#keys + 1] = unseen_key
        end
      end
    end
    return "assign", { keys = keys }
  end

  local function generate(_, time_us)
    if time_us >= next_crash_us then
      next_crash_us = time_us + random:unit() * 2 * CRASH_US / opts.concurrency
      return "crash"
    elseif random:upto(ASSIGN) == 1 then
      return assign()
    end
    local f = message and "send" or "poll"
    local value = message and { key = tostring(key), msg = message } or nil
    key, message = draw()
    return f, value
  end

  return generate, function(op)
    local mine = op.f == "send" and sent or polled
    for of_key, offset in pairs(highest_offsets(op)) do
      mine[of_key] = math.max(mine[of_key] or offset, offset)
      if polled[of_key] and polled[of_key] >= (sent[of_key] or polled[of_key]) then
        sent[of_key], polled[of_key] = nil, nil
      end
    end
  end
end

--- The generator of the final polls, see sim.workloads.
function load.final(_, history, random)
  local last = {}
  for _, op in ipairs(history) do
    for key, offset in pairs(highest_offsets(op)) do
      last[key] = math.max(last[key] or offset, offset)
    end
  end
  local keys = json.array(sorted.keys(last, lists.by_number))
  local steps, missing = {}, {} -- by worker; missing: the last offsets that it has not seen yet

  local function generate(worker)
    local index = worker.index
    local step = (steps[index] or 0) + 1
    steps[index] = step
    if #keys == 0 then
      return nil
    elseif step == 1 then
      missing[index] = {}
      for key, offset in pairs(last) do
        missing[index][key] = offset
      end
      return "crash"
    elseif step == 2 then
      return "assign", { keys = keys, seek_to_beginning = true }
    elseif step == 3 then
      return "poll"
    elseif next(missing[index]) then
      return "poll", nil, random:unit() * 2 * POLL
    end
  end

  return generate, function(op)
    local mine = missing[op.worker]
    for key, offset in pairs(op.f == "poll" and highest_offsets(op) or {}) do
      mine[key] = mine[key] and mine[key] > offset and mine[key] or nil
    end
  end
end

return load
