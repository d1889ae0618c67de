-- #slow
-- Kafka nodes with their logs on disk: messages that anybody heard of survive a kill of all nodes.

local bench = dofile("tests/helpers/bench.lua")
local kafka_lab = dofile("tests/helpers/kafka_lab.lua")
local randoms = require "hearsay.random"
local testing = require "hearsay.testing"

local FAULTS = "--rate 100 --concurrency 2n --time-limit 20 --latency 20 --sync-time 20 "
  .. "--nemesis-interval 3 "
local DURABLE = "challenges/variants/kafka_5c_durable.lua"
local KEYS = { "a", "b" }

-- Records the message at an offset, on which everybody must agree.
local function note(seen, key, offset, message)
  local place = key .. "/" .. offset
  local other = seen[place]
  assert(other == nil or other == message,
    ("offset %s was given to %s and to %s"):format(place, other, message))
  seen[place] = message
end

-- Sends messages to random nodes, and kills and restarts all nodes several times meanwhile. Checks
-- in the end that all messages that a client heard of are still there. Returns how many these are,
-- and how many others there were.
local function kill_all(script, node_count, argument, seed)
  local nodes = testing.start(script, { nodes = node_count, args = { "most=100000", argument },
    seed = seed, latency = 10, sync_time = 20 })
  local random, count = randoms.stream(seed, "load"), 0
  local told, seen, commits = {}, {}, {} -- message to place, place to message, key to offset
  local function send(id, key)
    count = count + 1
    local message = "m" .. count
    nodes.cluster:client():request(id, { type = "send", key = key, msg = message }, 10,
      function(reply)
        if reply then
          told[message] = key .. "/" .. reply.offset
          note(seen, key, reply.offset, message)
        end
      end)
  end
  local function poll(id, key)
    nodes.cluster:client():request(id, { type = "poll", offsets = { [key] = 0 } }, 10,
      function(reply)
        for _, pair in ipairs(reply and reply.msgs[key] or {}) do
          told[pair[2]] = key .. "/" .. pair[1]
          note(seen, key, pair[1], pair[2])
        end
      end)
  end
  local function commit(id, key)
    local offset = random:upto(1000)
    nodes.cluster:client():request(id, { type = "commit_offsets", offsets = { [key] = offset } },
      10, function(reply)
        commits[key] = math.max(commits[key] or -1, reply and offset or -1)
      end)
  end
  nodes:run(1)
  for life = 1, 4 do
    local is_last = life == 4
    for _ = 1, 20 + random:upto(100) do
      local id, key = nodes.ids[random:upto(node_count)], KEYS[random:upto(#KEYS)]
      local kind = random:upto(8)
      local ask = kind == 1 and poll or kind == 2 and commit or send
      ask(id, key)
      nodes:run(random:upto(10) / 1000)
    end
    if not is_last then
      for _, id in ipairs(nodes.ids) do
        nodes:kill(id)
      end
      for _, id in ipairs(nodes.ids) do
        nodes.cluster:restart(id)
      end
      nodes:run(random:upto(2) / 2) -- the next kill may come before they serve again
    end
  end
  nodes:run(5)
  local acknowledged = 0
  for _, id in ipairs(nodes.ids) do
    local shown = {}
    for _, key in ipairs(KEYS) do
      local messages, offsets = kafka_lab.poll(nodes, id, key)
      for i, message in ipairs(messages) do
        note(seen, key, offsets[i], message)
        assert(not shown[message], message .. " is shown twice")
        shown[message] = key .. "/" .. offsets[i]
      end
    end
    acknowledged = 0
    for message, place in pairs(told) do
      acknowledged = acknowledged + 1
      assert(shown[message] == place, ("seed %d: %s was told to be at %s, and %s has it at %s")
        :format(seed, message, place, id, tostring(shown[message])))
    end
    local listed = assert(nodes:ask(id, { type = "list_committed_offsets", keys = KEYS })).offsets
    for _, key in ipairs(KEYS) do
      assert((listed[key] or -1) >= (commits[key] or -1), "a committed offset went back")
    end
  end
  return acknowledged, count - acknowledged
end

for _, case in ipairs({
  { "challenges/kafka_5a.lua", 1, "durable=true" },
  { DURABLE, 3, "copies=1" },
  { DURABLE, 3, "copies=2" },
  { DURABLE, 3, "copies=3" },
}) do
  local script, node_count, argument = table.unpack(case)
  describe(script .. " " .. argument, function()
    it("keeps all messages that anybody heard of when all nodes are killed", function()
      local known, others = 0, 0
      for seed = 1, 10 do
        local a, o = kill_all(script, node_count, argument, seed)
        known, others = known + a, others + o
      end
      assert(known > 300 and others > 30, known .. " and " .. others)
    end)

    it("is valid while nodes are killed", function()
      local options = ("%s --node-count %d "):format(FAULTS, node_count)
      bench.valid(script .. " " .. argument, options .. "--nemesis kill")
      bench.valid(script .. " " .. argument, options .. "--nemesis kill,partition")
    end)
  end)
end

describe("kafka_5a with keep", function()
  it("removes committed messages, also from the disk, and no others", function()
    local nodes = testing.start("challenges/kafka_5a.lua",
      { args = { "durable=true", "keep=30" } })
    local batch = {}
    for i = 1, 10 do
      batch[i] = ("m"):rep(60)
    end
    for i = 1, 300 do
      local last = kafka_lab.send(nodes, "n0", "a", batch)[10]
      nodes:ask("n0", { type = "commit_offsets", offsets = { a = last - 50 } })
      nodes:run(i % 10 == 0 and 0.5 or 0)
    end
    for _ = 1, 2 do
      local _, offsets = kafka_lab.poll(nodes, "n0", "a")
      assert.same({ 2920, 2999 }, { offsets[1], offsets[#offsets] })
      assert(#nodes:file("n0", "kafka.log") < 120000) -- of 300000
      nodes:restart("n0")
    end
  end)
end)

describe("kafka_5c_durable", function()
  local function start(options)
    options.nodes, options.latency = options.nodes or 3, 10
    local nodes = testing.start(DURABLE, options)
    nodes:run(1)
    return nodes
  end

  it("sends the others messages that only the disk of a killed node had", function()
    local nodes = start({})
    nodes:isolate("n1")
    local offsets = kafka_lab.send(nodes, "n1", "a", { 1, 2, 3 })
    nodes:restart("n1")
    nodes:heal()
    assert(kafka_lab.send(nodes, "n1", "a", { 4 })[1] > offsets[3])
    nodes:run(3)
    for _, id in ipairs(nodes.ids) do
      assert.same({ 1, 2, 3, 4 }, (kafka_lab.poll(nodes, id, "a")))
    end
  end)

  it("gives no offset below a clock that it told before a kill", function()
    local nodes = start({})
    kafka_lab.send(nodes, "n0", "a", { 1, 2, 3, 4, 5 })
    nodes:run(1)
    nodes:restart("n1")
    nodes:run(1)
    nodes:isolate("n1")
    kafka_lab.send(nodes, "n1", "a", { 6 })
    assert.same({ 1, 2, 3, 4, 5 }, (kafka_lab.poll(nodes, "n0", "a")))
    nodes:heal()
    nodes:run(3)
    assert.same({ 1, 2, 3, 4, 5, 6 }, (kafka_lab.poll(nodes, "n0", "a")))
  end)

  it("shows no message before its disk has it", function()
    local nodes = start({ nodes = 2, sync_time = 1000 })
    local function send(id, message)
      nodes.cluster:client():request(id, { type = "send", key = "a", msg = message }, 9,
        function() end)
    end
    for i = 1, 15 do
      send("n1", i)
    end
    nodes:run(0.9)
    send("n0", 16) -- the clock of n1 passes this one while n0 waits for its disk
    nodes:run(0.5)
    assert.same({}, (kafka_lab.poll(nodes, "n0", "a")))
    nodes:run(5)
    assert.equal(16, #(kafka_lab.poll(nodes, "n0", "a")))
  end)

  it("answers before a client gives up, if too few disks have the message", function()
    local nodes = start({ args = { "copies=2" } })
    nodes:isolate("n0")
    local _, err = nodes:ask("n0", { type = "send", key = "a", msg = 1 }, 5)
    assert.matches("too few disks", err.text)
    assert.equal(0, err.code)
  end)

  it("answers a send when so many disks have the message", function()
    for copies = 1, 4 do
      local nodes = start({ args = { "copies=" .. copies } })
      local function is_answered()
        return nodes:ask("n0", { type = "send", key = "a", msg = nodes:now() }, 2) ~= nil
      end
      assert.is_true(is_answered())
      nodes:isolate("n2")
      assert.equal(copies <= 2, is_answered())
      nodes:isolate("n0")
      assert.equal(copies == 1, is_answered())
      nodes:heal()
      assert.is_true(is_answered())
    end
  end)
end)
