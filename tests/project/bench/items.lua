-- What is measured by feeding lines to a node.
--
--   name       as the table shows it
--   input      the name of the file, and body(i), the text of its i-th message
--   prepare    so many messages come first and are not measured, count then are
--   script     for ./node, with its arguments; plain: the same under tests/project/bench/plain
--   peer       the aim beside peer.js, in times its speed; true: it has none
--   kind       the argument with which peer.js chooses its handlers
--   has_disk   our node gets an empty folder for its data; the baselines keep nothing, unless the
--              kind is "sqlite"
--   is_alone   the node has no peers
--   mode       of measure.c; by default "feed"
--   asks       whether it asks other nodes: the plain one is told where its numbers are to begin
--   unit       of the figure: us a message, or a rate; each: so many of them a message is
--   target     the aim, in times the baseline; least: in units
--   fewer      a smaller count for a very slow baseline
--   guarded    its instructions are held to tests/project/bench/instructions.json

local inputs = require "inputs"

local AIM = os.getenv("HEARSAY") and 1 / 0.5 or 1 / 0.75 -- for the tarball, and for a plain build

local function read_bytes(values)
  local bytes = 70
  for i = 1, values do
    bytes = bytes + #tostring(i) + 1
  end
  return bytes
end

-- An ordinary request of a solution or of an object, on a node without peers.
local function request(name, script, input, kind, more)
  local item = { name = "a request: " .. name, script = script, input = "alone_" .. input,
    body = inputs[input], kind = kind, count = 60000, is_alone = true, peer = true }
  for field, value in pairs(more or {}) do
    item[field] = value
  end
  return item
end

local OBJECT = "tests/project/bench/scripts/object.lua "

return {
  { name = "echo", input = "echo", body = inputs.echo, count = 150000,
    script = "challenges/echo_1.lua", guarded = true, plain = "echo.lua", target = 3.8,
    peer = AIM },
  { name = "unique ids", input = "generate", body = inputs.generate, count = 150000,
    script = "challenges/unique_ids_2.lua", guarded = true, plain = "unique_ids.lua", target = 6,
    peer = AIM },
  { name = "broadcast, a client's write", input = "broadcast", body = inputs.broadcast,
    count = 100000, script = "challenges/broadcast_3a.lua", guarded = true,
    plain = "broadcast.lua", peer = AIM },
  { name = "a write to a stored set", input = "broadcast", body = inputs.broadcast, count = 100000,
    script = "challenges/broadcast_3a.lua", has_disk = true, peer = true },
  { name = "merge of 100 integers", input = "merge", body = inputs.merge, count = 10000,
    script = "tests/project/bench/scripts/merge.lua", guarded = true, plain = "broadcast.lua",
    each = 100, unit = "M integers/s", target = 2.5 },
  { name = "read of 1,000 values", input = "read1000", body = inputs.read(1000), prepare = 1000,
    count = 3000, script = "challenges/broadcast_3a.lua", plain = "broadcast.lua",
    each = read_bytes(1000), unit = "MB/s" },
  { name = "read of 100,000 values", input = "read100000", body = inputs.read(100000),
    prepare = 100000, count = 2000, fewer = 30, script = "challenges/broadcast_3a.lua",
    plain = "broadcast.lua", each = read_bytes(100000), unit = "MB/s", least = 1000 },
  { name = "kafka send", input = "kafka_send", body = inputs.kafka_send, count = 50000,
    script = "challenges/kafka_5a.lua", plain = "kafka.lua", target = 2.5, peer = AIM },
  { name = "kafka poll of 100 entries", input = "kafka_poll", body = inputs.kafka_poll,
    prepare = 2000, count = 3000, script = "challenges/kafka_5a.lua most=100", plain = "kafka.lua",
    target = 10, peer = AIM },
  { name = "rpc, question and answer", input = "rpc", body = inputs.rpc, count = 100000, each = 0.5,
    script = "tests/project/bench/scripts/rpc.lua", guarded = true, plain = "rpc.lua", asks = true,
    target = 2.5 },
  { name = "timers, a sleep", input = "timers", body = inputs.timers, prepare = 0, count = 1001,
    each = 100000 / 1001, script = "tests/project/bench/scripts/timers.lua", plain = "timers.lua" },
  request("3b", "challenges/broadcast_3b.lua topology=total", "broadcast"),
  request("3c", "challenges/broadcast_3c.lua topology=total", "broadcast"),
  request("3d", "challenges/broadcast_3d.lua", "broadcast"),
  request("3e", "challenges/broadcast_3e.lua", "broadcast"),
  request("4", "challenges/g_counter_4.lua", "add_delta", "counter"),
  request("pn-counter", "challenges/pn_counter.lua", "add_delta", "counter"),
  request("g-set", "challenges/g_set.lua", "add_element", "g_set"),
  request("5c", "challenges/kafka_5c.lua", "kafka_send"),
  request("6a", "challenges/txn_6a.lua", "txn", "txn", { peer = 1 / 0.8 }),
  request("6b", "challenges/txn_6b.lua", "txn", "stamped_txn"),
  request("6c", "challenges/txn_6c.lua", "txn", "stamped_txn"),
  request("lin-kv", "challenges/lin_kv.lua window=0", "kv_write", "kv",
    { count = 20000, mode = "clients" }),
  request("txn-list-append", "challenges/txn_list_append.lua window=0", "txn_append", "txn",
    { count = 20000, mode = "clients" }),
  request("dict", OBJECT .. "dict", "records", "dict", { peer = 1 / 0.5 }),
  request("dict on disk", OBJECT .. "dict", "records", "sqlite",
    { has_disk = true, mode = "clients", peer = 1 / 0.5 }),
  request("crdt.map", OBJECT .. "map", "records", "map"),
  request("lww_register", OBJECT .. "lww_register", "records", "lww_register"),
  request("or_set", OBJECT .. "or_set", "add_element", "or_set"),
}

