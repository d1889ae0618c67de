--- Measures how far polls lag, as in Jepsen's workload kafka.
--
-- A message exists from when its send was acknowledged or a poll first showed it. Each later poll
-- of a process could have shown it, if the process is assigned to the log and has not seen the
-- message or a later one. The lag of a message is the time from when it existed until the last such
-- poll began, and 0 without such a poll. So it does not count time in which nobody polled.
--
-- A process polls all of its logs at once. So it is enough to look at its last poll when it sees
-- the message or leaves the log.
-- @module sim.checkers.kafka.lag

local sorted = require "hearsay.sorted"

local lag = {}

--- Measures the lags in a history. `found` comes from sim.checkers.kafka.versions.
-- @treturn {number,...} the lag in milliseconds of each message that a poll showed or missed
-- @treturn {number,...} when each of these messages began to exist, in microseconds
-- @treturn table the worst: lag_us, and poll and key if it is above 0
function lag.measure(history, found)
  local lag_of, worst = {}, { lag_us = 0 }

  local function miss(poll, message)
    local late_us = poll.invoke_us - (message.known_us or math.huge)
    if late_us > 0 then
      lag_of[message] = math.max(lag_of[message] or 0, late_us)
      if late_us > worst.lag_us then
        worst = { lag_us = late_us, poll = poll, key = message.log.key }
      end
    end
  end

  -- A process has a place in each of its logs: the highest offset that it has seen, and the last
  -- poll before it was assigned to the log.
  local function assign(process, keys)
    local places = {}
    for _, key in ipairs(keys) do
      places[key] = process.places[key] or { poll_before = process.last_poll }
    end
    for _, key in ipairs(sorted.keys(process.places)) do
      local place, log = process.places[key], found.by_key[key]
      if log and not places[key] and process.last_poll ~= place.poll_before then
        for rank = (log.rank_of[place.offset] or 0) + 1, #log.offsets do
          miss(process.last_poll, log.by_rank[rank])
        end
      end
    end
    process.places = places
  end

  local function poll(process, op)
    for _, read in ipairs(found.reads[op]) do
      local key = read.log.key
      local place = process.places[key] or { poll_before = process.last_poll }
      process.places[key] = place
      local seen = place.offset or math.mininteger
      for i, message in ipairs(read.messages) do
        local offset = read.pairs[i][1]
        if offset > seen then
          lag_of[message] = lag_of[message] or 0
          if process.last_poll ~= place.poll_before then
            miss(process.last_poll, message)
          end
          place.offset = math.max(place.offset or offset, offset)
        end
      end
    end
    process.last_poll = op
  end

  local processes = {}
  for _, op in ipairs(history) do
    local process = processes[op.process] or { places = {} }
    processes[op.process] = process
    if op.outcome == "ok" and op.f == "assign" then
      assign(process, op.value.keys)
    elseif op.outcome == "ok" and op.f == "poll" then
      poll(process, op)
    end
  end
  for _, id in ipairs(sorted.keys(processes)) do
    assign(processes[id], {})
  end

  local lags, known_us = {}, {}
  for _, log in ipairs(found.logs) do
    for _, message in ipairs(log.messages) do
      if lag_of[message] then
        lags[#lags + 1], known_us[#known_us + 1] = lag_of[message] / 1000, message.known_us
      end
    end
  end
  return lags, known_us, worst
end

return lag
