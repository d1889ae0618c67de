-- The replicated logs of challenge 5.

local lists = require "hearsay.internal.lists"

local function write(_, text)
  return { type = "send", key = "k", msg = text }
end

-- Polls until it has passed the last acknowledged offset, or the node shows no more.
local function lacks(cluster, id, acknowledged)
  local last, from, serials = -1, 0, {}
  for _, one in ipairs(acknowledged) do
    last = math.max(last, one.reply.offset)
  end
  repeat
    local reply = cluster.nodes:ask(id, { type = "poll", offsets = { k = from } }, 30)
    local records = reply and reply.msgs.k or {}
    for _, record in ipairs(records) do
      serials[record[1]], from = tonumber(record[2]:match("^%d+")), record[1] + 1
    end
  until not records[1] or from > last
  return lists.filter(acknowledged,
    function(one) return serials[one.reply.offset] ~= one.serial end)
end

return {
  -- An append sends the head, of 64 records. Far from the store, one node can starve the others.
  { name = "kafka_5b", script = "challenges/kafka_5b.lua", write = write, lacks = lacks,
    survives = { loss = true, restart = true }, grows = true, acknowledges_copies = true,
    nodes = { 2, 3 }, max_bytes = 300, copies = 64, far = 50 },
  { name = "kafka_5c", script = "challenges/kafka_5c.lua", write = write, lacks = lacks,
    survives = { loss = true }, grows = true },
  { name = "kafka_5c_durable", script = "challenges/variants/kafka_5c_durable.lua", write = write,
    lacks = lacks, survives = { loss = true, restart = true, disk = true, old_disk = true },
    grows = true },
}
