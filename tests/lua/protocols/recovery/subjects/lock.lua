-- The example's lock service. Each write acquires a lock of its own, whose lease nobody renews.

local lists = require "hearsay.internal.lists"

local LEASE, MOMENT = 3, 0.001 -- seconds
local TIMEOUT, TRIES, PAUSE = 15, 3, 0.5
local SAMPLES = 10 -- locks that must be free in the end

-- Returns the token, if a node grants a lock.
local function acquire(cluster, id, name)
  for _ = 1, TRIES do
    local body = { type = "acquire", name = name, seconds = MOMENT }
    local reply = cluster.nodes:ask(id, body, TIMEOUT)
    if reply then
      return reply.token
    end
    cluster.nodes:run(PAUSE)
  end
end

local function check(cluster)
  local is_given = {}
  for _, write in ipairs(cluster.acknowledged) do
    if is_given[write.reply.token] then
      return ("token %d was given twice"):format(write.reply.token)
    end
    is_given[write.reply.token] = true
  end
  for serial = #cluster.writes, 1, -(#cluster.writes // SAMPLES + 1) do
    if not acquire(cluster, cluster.ids[1], ("%d:"):format(serial) .. cluster.filler) then
      return ("the lease of write %d has not ended"):format(serial)
    end
  end
end

return { {
  name = "lock", script = "challenges/examples/lock.lua", nodes = { 2, 3, 3, 3, 4, 5, 5 },
  acknowledges_copies = true, far = 150, max_bytes = 300, check = check,
  survives = { loss = true, restart = true, disk = true, new_disk = true, late_messages = true,
    low_memory = true },
  write = function(_, text) return { type = "acquire", name = text, seconds = LEASE } end,
  -- A grant is missing at a node that gives out a token which is not higher.
  lacks = function(cluster, id, acknowledged)
    local token = acquire(cluster, id, "the probe of " .. id) or 0
    return lists.filter(acknowledged, function(write) return write.reply.token >= token end)
  end,
} }
