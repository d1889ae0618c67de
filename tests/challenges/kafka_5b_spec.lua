-- #slow
-- Challenge 5b: logs that are kept in lin-kv.

local bench = dofile("tests/helpers/bench.lua")
local kafka_lab = dofile("tests/helpers/kafka_lab.lua")
local testing = require "hearsay.testing"

local SCRIPT = "challenges/kafka_5b.lua"
local TASK = "--node-count 2 --rate 1000 --concurrency 2n --time-limit 10 "

describe("kafka_5b", function()
  for seed, tier in ipairs({ "", ", with another seed #full" }) do
    it("needs at most 1.4 server messages an operation" .. tier, function()
      local run = bench.valid(SCRIPT, TASK .. "--seed " .. seed)
      bench.at_most(1.4, run.results.net.servers["msgs-per-op"], "messages per operation", run)
      bench.at_most(50, kafka_lab.lag(run, "1"), "the most that a poll lags", run)
      assert.equal(1, kafka_lab.available(run))
    end)
  end

  for tier, seeds in pairs({ [""] = { 1, 1 }, [", with more seeds #full"] = { 2, 2 } }) do
    it("survives slow services, loss, duplicates, partitions, and kills" .. tier, function()
      for seed = seeds[1], seeds[2] do
        local options = "--node-count 3 --rate 100 --concurrency 4n --time-limit 20 --latency 10 "
          .. "--seed " .. seed
        bench.valid(SCRIPT, options .. " --nemesis partition,loss,duplicate,reorder")
        bench.valid(SCRIPT, options .. " --nemesis kill,pause,spike")
      end
    end)
  end

  it("works with one node and with five that contend", function()
    bench.valid(SCRIPT, "--node-count 1 --rate 50 --time-limit 10 --latency 20")
    bench.valid(SCRIPT, "--node-count 5 --rate 100 --concurrency 2n --time-limit 10 --latency 20")
  end)

  it("refuses what is malformed", function()
    kafka_lab.refuses_what_is_malformed(SCRIPT, 2)
  end)

  it("has committed offsets that grow", function()
    kafka_lab.commits_grow(SCRIPT, 3)
  end)

  it("loses nothing when all nodes are killed", function()
    local nodes, sent = testing.start(SCRIPT, { nodes = 3 }), {}
    for i = 1, 150 do -- three blocks
      sent[i] = i
      kafka_lab.send(nodes, nodes.ids[1 + i % 2], "a", { i })
    end
    assert(nodes:ask("n0", { type = "commit_offsets", offsets = { a = 4 } }))
    for _, id in ipairs(nodes.ids) do
      nodes:restart(id)
    end
    for _, id in ipairs(nodes.ids) do
      assert.same(sent, (kafka_lab.poll(nodes, id, "a")))
      assert.same({ a = 4 },
        nodes:ask(id, { type = "list_committed_offsets", keys = { "a" } }).offsets)
    end
  end)

  describe("on a transport with a limit", function()
    local function start()
      return testing.start(SCRIPT, { nodes = 2, max_line = 100000, latency = 1, strict = true })
    end

    local function count(nodes, id)
      local from = 0
      repeat
        local found = assert(nodes:ask(id, { type = "poll", offsets = { k = from } })).msgs.k
        from = from + #(found or {})
      until not found
      return from
    end

    it("takes any mix of sizes, also all at once", function()
      local nodes, taken = start(), 0
      for i = 1, 200 do
        local body = { type = "send", key = "k", msg = ("x"):rep(i % 25 == 0 and 90000 or 2000) }
        nodes.cluster:client():request(nodes.ids[i % 2 + 1], body, 5,
          function(reply) taken = taken + (reply and 1 or 0) end)
      end
      nodes:run(5)
      nodes:restart("n1")
      assert.same({ 200, 200, 200 }, { taken, count(nodes, "n0"), count(nodes, "n1") })
    end)

    it("takes a large message while another node keeps taking small ones", function()
      local nodes, reply = start(), nil
      for i = 1, 200 do
        nodes.cluster:client():request("n1", { type = "send", key = "k", msg = i }, 5,
          function() end)
        if i == 10 then
          nodes.cluster:client():request("n0", { type = "send", key = "k", msg = ("x"):rep(60000) },
            5, function(got) reply = got end)
        end
        nodes:run(0.005)
      end
      assert.truthy(reply)
    end)

    it("refuses a message that cannot fit, without asking the store", function()
      local nodes = start()
      nodes:journal()
      local _, err = nodes:ask("n0", { type = "send", key = "k", msg = ("x"):rep(99000) })
      assert.same({ 12, 0 }, { err.code, #nodes:sent() })
      assert.same({ 0 }, kafka_lab.send(nodes, "n0", "k", { 1 }))
    end)

    it("frees a head that is too long to travel twice, as 0.11.0 has left it", function()
      for records, size in pairs({ [1] = 97000, [52] = 1000, [90] = 1000 }) do
        local nodes, head = start(), { base = 0, records = {}, last = {} }
        for i = 1, records do
          head.records[i] = { "k", ("x"):rep(size) }
        end
        assert(nodes:ask("lin-kv", { type = "write", key = "kafka head", value = head }))
        assert.same({ records }, kafka_lab.send(nodes, "n0", "k", { ("y"):rep(10000) }))
        assert.equal(records + 1, count(nodes, "n1"))
      end
    end)
  end)

  it("refuses a poll after a restart, until it has read the store", function()
    local nodes = testing.start(SCRIPT, { nodes = 1 })
    kafka_lab.send(nodes, "n0", "k", { 1 })
    nodes:restart("n0")
    nodes:drop("n0", "lin-kv")
    assert.equal(11, select(2, nodes:ask("n0", { type = "poll", offsets = { k = 0 } })).code)
    assert.same({ 1 }, (kafka_lab.poll(nodes, "n0", "k")))
  end)

  describe("if the store loses its data", function()
    local nodes

    local function set_head(head)
      assert(nodes:ask("lin-kv", { type = "write", key = "kafka head", value = head }))
      nodes:run(1)
    end

    local function assert_refuses(id)
      for _, body in ipairs({ { type = "send", key = "k", msg = 9 },
        { type = "poll", offsets = { k = 0 } } }) do
        local reply, err = nodes:ask(id, body)
        assert.is_nil(reply)
        assert.matches("lin-kv has lost records", err.text, 1, true)
      end
    end

    local saved
    before_each(function()
      nodes = testing.start(SCRIPT, { nodes = 2, strict = false }) -- a new list reuses offsets
      kafka_lab.send(nodes, "n0", "k", { 1, 2 })
      saved = assert(nodes:ask("lin-kv", { type = "read", key = "kafka head" })).value
      set_head({ base = 0, records = require("hearsay.json").array(), last = {} })
    end)

    it("stops serving until the data is back", function()
      assert_refuses("n0")
      assert.matches("does not serve", nodes:log("n0"))
      set_head(saved)
      assert.same({ 2 }, kafka_lab.send(nodes, "n0", "k", { 3 }))
      assert.matches("serves again", nodes:log("n0"))
    end)

    it("does not continue its copy with a new list that has grown longer", function()
      kafka_lab.send(nodes, "n1", "k", { 5, 6, 7 })
      assert_refuses("n0")
      nodes:restart("n0")
      assert.same({ 5, 6, 7 }, (kafka_lab.poll(nodes, "n0", "k")))
    end)
  end)

  it("appends messages that come together in one batch", function()
    local nodes = testing.start(SCRIPT, { nodes = 2 })
    nodes:journal()
    local replies = {}
    for i = 1, 50 do
      nodes.cluster:client():request("n1", { type = "send", key = "k" .. i % 5, msg = i }, 5,
        function(reply) replies[i] = reply.offset end)
    end
    nodes:run(1)
    assert.equal(4, #nodes:sent()) -- a read and a cas, and their replies
    for i = 1, 50 do
      assert.equal(i - 1, replies[i])
    end
  end)
end)
