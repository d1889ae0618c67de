--- Builds a sparse load, which sends single requests just before, during and after each fault. A
--- steady load can hide a bug, because its next request often repairs the damage.

local lists = require "sim.base.lists"
local load = require "sim.options.load"

local sparse = {}

local CLIENTS = 6 -- per node; several, since some clients are waiting for a time-out
local LAST_CHANGES = 4 -- writes at the end of the load, one second apart

--- Returns the options for a load of a few timed requests before, during and after each fault. The
--- requests come from `sample`. Returns nil if the sample has too few writes.
---@param list sim.Episode[]
---@param rested_at number when the final reads and writes begin, in seconds
---@param sample sim.Sample
---@return sim.Changes?
function sparse.options(list, rested_at, sample)
  local changes, reads = assert(load.parse(sample.changes)), assert(load.parse(sample.reads))
  local requests, nodes, used = {}, sample.nodes, 0
  local function send(model, time, place)
    if model then
      table.insert(requests, { f = model.f, value = model.value,
        time_us = math.floor(time * 1e6 + 0.5),
        worker = #requests % CLIENTS * #nodes + (place - 1) % #nodes })
    end
  end
  local function change(time, place)
    used = used + 1
    send(changes[used], time, place)
  end
  -- Sends a read that probably has the key of the latest write: the next read after that write in
  -- the sample.
  local function read(time, place)
    local since_us = (changes[used] or {}).time_us or 0
    send(lists.find(reads, function(one) return one.time_us > since_us end) or reads[#reads], time,
      place)
  end
  for i, episode in ipairs(list) do
    local window, place = episode.window, i
    for at, id in ipairs(nodes) do
      place = id == window.nodes[1] and at or place
    end
    change(window.from - 1.25, place) -- this first write opens the connections
    change(episode.request_at, place)
    if nodes[2] then
      change(window.to - 0.6, place + 1)
    end
    change(window.to + 0.75, place)
    read(window.to + 1.25, place + 1)
  end
  for i = 1, LAST_CHANGES do
    read(rested_at + i - 1, i)
    change(rested_at + i - 0.5, i)
  end
  return changes[used] and { load = requests, concurrency = { count = CLIENTS * #nodes },
    ["time-limit"] = math.ceil(rested_at + LAST_CHANGES), ["latency-dist"] = "exact" }
end

return sparse
