-- What the solutions do after a restart: with a large state, an old disk, a wrong clock, or another
-- parameter.

local json = require "hearsay.json"
local limits_lab = dofile("tests/lua/hearsay/limits_lab.lua")
local testing = require "hearsay.testing"

local function start(script, options)
  options.strict, options.latency = options.strict ~= false, 10
  return limits_lab.start(limits_lab.FEW_INSTRUCTIONS, "challenges/" .. script .. ".lua", options)
end

local function send(nodes, id, message)
  return nodes:ask(id, { type = "send", key = "k", msg = message })
end

local function messages(nodes, id)
  local all, from = {}, 0
  repeat
    local pairs = assert(nodes:ask(id, { type = "poll", offsets = { k = from } })).msgs.k
    for _, pair in ipairs(pairs or {}) do
      all[#all + 1], from = pair[2], pair[1] + 1
    end
  until not pairs
  return all
end

local function upto(count)
  local list = {}
  for i = 1, count do
    list[i] = i
  end
  return list
end

for _, script in ipairs({ "txn_6b", "txn_6c" }) do
  describe("a restarted node of " .. script, function()
    local function run(nodes, id, ...)
      return assert(nodes:ask(id, { type = "txn", txn = { { ... } } })).txn[1][3]
    end

    it("gets back more keys than one call may merge #slow", function()
      local nodes = start(script, { nodes = 3 })
      for key = 1, 3000 do
        run(nodes, "n0", "w", key, key)
      end
      nodes:run(2)
      nodes:restart("n1")
      nodes:run(5)
      assert.equal(1, run(nodes, "n1", "r", 1, json.null))
      assert.equal(3000, run(nodes, "n1", "r", 3000, json.null))
    end)

    it("loses to a later write of a node that has not heard of it", function()
      local nodes = start(script, { nodes = 2 })
      nodes:run(5)
      nodes:isolate("n1")
      nodes:restart("n1")
      for _ = 1, 3 do
        run(nodes, "n1", "w", "x", "early")
      end
      nodes:run(0.1)
      run(nodes, "n0", "w", "x", "late")
      nodes:heal()
      nodes:run(5)
      for _, id in ipairs(nodes.ids) do
        assert.equal("late", run(nodes, id, "r", "x", json.null))
      end
    end)

    it("beats earlier writes before it has heard of them", function()
      local nodes = start(script, { nodes = 3 })
      for value = 1, 5 do
        run(nodes, "n1", "w", "x", value)
      end
      nodes:run(2)
      nodes:isolate("n0")
      nodes:restart("n0")
      run(nodes, "n0", "w", "x", "new")
      nodes:heal()
      nodes:run(5)
      for _, id in ipairs(nodes.ids) do
        assert.equal("new", run(nodes, id, "r", "x", json.null))
      end
    end)
  end)
end

describe("a restored node of durable 5c", function()
  local nodes

  -- n1 has the messages 1 to 3 of n0. n2 and the disk of n0 have only the first.
  before_each(function()
    nodes = start("variants/kafka_5c_durable", { nodes = 3 })
    assert(send(nodes, "n0", 1))
    nodes:run(2)
    local copy = nodes:file("n0", "kafka.log")
    nodes:isolate("n2")
    assert(send(nodes, "n0", 2))
    assert(send(nodes, "n0", 3))
    nodes:run(2)
    nodes:kill("n0")
    nodes:file("n0", "kafka.log", copy)
    nodes:heal()
  end)

  local function assert_goes_on()
    assert(send(nodes, "n0", 4))
    nodes:run(5)
    for _, id in ipairs(nodes.ids) do
      assert.same(upto(4), messages(nodes, id))
    end
  end

  it("fetches its messages back, and passes them on", function()
    nodes:start("n0")
    assert_goes_on()
  end)

  it("waits for a node that is briefly away, also after a second restart", function()
    nodes:isolate("n1")
    nodes:start("n0")
    local _, err = send(nodes, "n0", "refused")
    assert.equal(11, err.code)
    assert.matches("must first hear from n1", err.text)
    assert.matches("does not serve: .*hear from n1", nodes:log("n0")) -- for `live status`
    nodes:restart("n0")
    nodes:heal()
    nodes:run(5)
    assert_goes_on()
  end)

  it("goes on fetching soon after a long outage", function()
    nodes:drop("n0", "n1", "fetch")
    nodes:start("n0")
    nodes:run(0.5)
    nodes:isolate("n1")
    nodes:run(170)
    nodes:heal()
    nodes:run(7)
    assert_goes_on()
  end)

  it("may have the file of another node", function()
    nodes:file("n0", "kafka.log", nodes:file("n2", "kafka.log"))
    nodes:start("n0")
    assert_goes_on()
  end)
end)

describe("durable 5c", function()
  it("soon gets many keys back, from a copy that was made before any send #slow", function()
    local nodes = start("variants/kafka_5c_durable", { nodes = 2 })
    local copy, last = nodes:file("n0", "kafka.log"), nil
    for key = 1, 2000 do
      last = nodes:ask("n0", { type = "send", key = "k" .. key, msg = key }).offset
    end
    nodes:run(2)
    nodes:kill(nodes.ids)
    nodes:file("n0", "kafka.log", copy)
    nodes:start(nodes.ids)
    nodes:run(5)
    assert.is_true(assert(send(nodes, "n0", 1)).offset > last)
    assert.equal(1, nodes:ask("n0", { type = "poll", offsets = { k1 = 0 } }).msgs.k1[1][2])
  end)

  it("gets its messages back over a slow link #slow", function()
    local nodes = start("variants/kafka_5c_durable", { nodes = 2, strict = false })
    local function send_to_all_keys(message)
      for key = 1, 40 do
        assert(nodes:ask("n0", { type = "send", key = "k" .. key, msg = message }))
      end
      nodes:run(5)
    end
    send_to_all_keys(1)
    local copy = nodes:file("n0", "kafka.log")
    send_to_all_keys(("x"):rep(50000))
    nodes.world:uplink("n1", 0, 100000, 100000)
    nodes:kill("n0")
    nodes:file("n0", "kafka.log", copy)
    nodes:start("n0")
    nodes:run(200)
    assert(send(nodes, "n0", 2))
  end)

  it("restarts and restores nodes whose logs exceed their memory #slow", function()
    local nodes = limits_lab.start({ "--max-memory", "2000000" },
      "challenges/variants/kafka_5c_durable.lua", { nodes = 3, latency = 10, strict = true })
    assert(send(nodes, "n0", 1))
    nodes:run(3)
    local copy = nodes:file("n1", "kafka.log")
    for _ = 1, 500 do
      assert(send(nodes, "n0", ("x"):rep(10000)))
      nodes:run(0.1)
    end
    nodes:run(3)
    nodes:kill("n1")
    nodes:file("n1", "kafka.log", copy)
    nodes:start("n1")
    nodes:run(10)
    nodes:restart("n0")
    assert(send(nodes, "n0", 2))
    nodes:run(3)
    for _, id in ipairs(nodes.ids) do
      assert.equal(502, #messages(nodes, id))
    end
  end)

  for name, spoil in pairs({
    ["a deleted"] = function(nodes) nodes:file("n0", "kafka.log", false) end,
    ["a salvaged"] = function(nodes)
      nodes:file("n0", "kafka.log+salvage", (nodes:file("n0", "kafka.log"):gsub("two", "tw0")))
      nodes:file("n0", "kafka.log", false)
    end,
  }) do
    it(("fills %s log from the other nodes"):format(name), function()
      local nodes = start("variants/kafka_5c_durable", { nodes = 3, strict = false })
      local sent = { "one", "two", "three", "four" }
      for i, message in ipairs(sent) do
        assert(send(nodes, i == 1 and "n1" or "n0", message))
        nodes:run(2)
      end
      nodes:kill("n0")
      spoil(nodes)
      nodes:start("n0")
      nodes:run(5)
      assert.same(sent, messages(nodes, "n0"))
    end)
  end

  it("gets back a message that is too long for one reply", function()
    local earlier = start("variants/kafka_5c_durable", { nodes = 2 }) -- before the limit was set
    local copy, sent = earlier:file("n0", "kafka.log"), { ("€\""):rep(2000), 2, 3 }
    for _, message in ipairs(sent) do
      assert(send(earlier, "n1", message))
      earlier:run(2)
    end
    local nodes = start("variants/kafka_5c_durable", { nodes = 2, max_line = 4000 })
    nodes:kill(nodes.ids)
    nodes:file("n0", "kafka.log", copy)
    nodes:file("n1", "kafka.log", earlier:file("n1", "kafka.log"))
    nodes:start(nodes.ids)
    nodes:run(5)
    assert.same(sent, messages(nodes, "n0"))
  end)

  it("serves reads after a restart on a full disk", function()
    local nodes = start("variants/kafka_5c_durable", { nodes = 2, strict = false })
    for i = 1, 3 do
      assert(send(nodes, "n1", i))
      nodes:run(2)
    end
    nodes.world:disk_rule("n0", "append", "full")
    nodes:restart("n0")
    nodes:run(5)
    assert.same(upto(3), messages(nodes, "n0"))
    assert(nodes:ask("n0", { type = "list_committed_offsets", keys = { "k" } }))
  end)

  it("takes `most` in any notation", function()
    local nodes = start("variants/kafka_5c_durable", { args = { "most=1e3" } })
    assert(send(nodes, "n0", 1))
    assert.same({ 1 }, messages(nodes, "n0"))
  end)

  it("goes on by itself once a full disk has room", function()
    local nodes = start("variants/kafka_5c_durable", { nodes = 2, strict = false })
    nodes.world:disk_rule("n1", "append", "full")
    assert(send(nodes, "n0", ("x"):rep(100000)))
    nodes:run(3)
    nodes.world:disk_rule("n1", "append", "works")
    nodes:run(3)
    assert.equal(1, #messages(nodes, "n0"))
  end)
end)

describe("5b", function()
  it("refuses a size of blocks that would spoil the store", function()
    for _, block in ipairs({ 0, 2.5 }) do
      assert.error_matches(function() start("kafka_5b", { args = { block = block } }) end,
        "block must be")
    end
  end)

  it("takes a whole number in any notation", function()
    local nodes = start("kafka_5b", { args = { "block=2e0" } })
    for i = 1, 7 do
      assert(send(nodes, "n0", i))
    end
    assert.same(upto(7), messages(nodes, "n0"))
  end)

  it("goes on after a lack of memory while it reads blocks #slow", function()
    for seed = 1, 40 do
      local nodes = start("kafka_5b", { args = { block = 1 }, seed = seed, strict = false })
      for i = 1, 20 do
        assert(send(nodes, "n0", i))
      end
      nodes:restart("n0")
      nodes.world:low_memory("n0", 200)
      for _ = 1, 10 do
        nodes:ask("n0", { type = "poll", offsets = { k = 0 } }, 0.2)
      end
      nodes.world:low_memory("n0", 0)
      nodes:run(10)
      assert.same(upto(20), messages(nodes, "n0"))
    end
  end)

  it("reads each block once after a restart, however many clients poll", function()
    local nodes = start("kafka_5b", { args = { block = 1 } })
    for i = 1, 50 do
      assert(send(nodes, "n0", i))
    end
    nodes:restart("n0")
    local reads = 0
    nodes:journal()
    for _ = 1, 20 do
      nodes.cluster:client():request("n0", { type = "poll", offsets = { k = 0 } }, 20,
        function() end)
    end
    nodes:run(5)
    for _, sent in ipairs(nodes:sent()) do
      reads = reads + (sent.body.type == "read" and 1 or 0)
    end
    assert.equal(20 + 49, reads)
    assert.same(upto(50), messages(nodes, "n0"))
  end)

  local function store(nodes, body)
    return assert(nodes:ask("lin-kv", body))
  end

  for _, block in ipairs({ 3, 9 }) do
    it(("goes on from blocks of 4 with block=%d"):format(block), function()
      local before = start("kafka_5b", { args = { block = 4 } })
      local nodes = start("kafka_5b", { nodes = 2, args = { block = block }, seed = 2 })
      local function copy(key)
        local value = store(before, { type = "read", key = key }).value
        store(nodes, { type = "write", key = key, value = value })
      end
      for i = 1, 12 do
        assert(send(before, "n0", i))
      end
      copy("kafka head")
      assert(send(before, "n0", "lost")) -- as if it had written block 8, and then died
      for base = 0, 8, 4 do
        copy("kafka block " .. base)
      end
      for i = 13, 25 do
        assert(send(nodes, "n0", i))
      end
      assert.same(upto(25), messages(nodes, "n1"))
      assert.equal(block, #store(nodes, { type = "read", key = "kafka block 12" }).value)
    end)
  end
end)

describe("durable 5a", function()
  it("answers polls on a full disk, with only what is synced", function()
    local nodes = start("kafka_5a", { args = { durable = true, keep = 0 }, strict = false })
    assert(send(nodes, "n0", 1))
    nodes.world:disk_rule("n0", "append", "full")
    assert.is_nil((send(nodes, "n0", ("x"):rep(100000))))
    assert.same({ 1 }, messages(nodes, "n0"))
    assert.is_nil((nodes:ask("n0", { type = "commit_offsets", offsets = { k = 0 } })))
    assert.is_nil((nodes:ask("n0", { type = "poll", offsets = { k = 0 } }))) -- it would skip one
    assert(nodes:ask("n0", { type = "poll", offsets = { k = 1 } }))
    assert.same({}, nodes:ask("n0", { type = "list_committed_offsets", keys = { "k" } }).offsets)
    nodes.world:disk_rule("n0", "append", "works")
    assert(nodes:ask("n0", { type = "poll", offsets = { k = 0 } }))
    assert.equal(0, nodes:ask("n0", { type = "list_committed_offsets", keys = { "k" } }).offsets.k)
  end)

  it("drops messages in the sync of their commit, so that no kill comes between", function()
    local nodes = start("kafka_5a", { args = { durable = true, keep = 0 } })
    assert(send(nodes, "n0", 1))
    local syncs = nodes.world:activity("n0").syncs
    assert(nodes:ask("n0", { type = "commit_offsets", offsets = { k = 0 } }))
    assert.equal(syncs + 1, nodes.world:activity("n0").syncs)
    nodes:restart("n0")
    assert.same({}, messages(nodes, "n0"))
  end)
end)

describe("flake ids", function()
  it("only grow with a disk, although each restart sets the clock back", function()
    local nodes, last = start("unique_ids_2", { nodes = 2, args = { durable = true } }), 0
    for life = 1, 6 do
      for _, pause in ipairs({ 0, 0.4, life }) do
        nodes:run(pause)
        local id = nodes:ask("n0", { type = "generate" }).id
        assert.equal("integer", math.type(id))
        assert.is_true(id > last)
        assert.equal(0, id >> 21 & 1) -- the node's place
        last = id
      end
      nodes.world:skew("n0", -60 * life)
      nodes:restart("n0")
    end
  end)

  it("do not repeat on a clock before 2024 #slow", function()
    local nodes, is_given = start("unique_ids_2", { nodes = 64 }), {}
    nodes.world:skew("n0", -1e9)
    for _ = 1, 65 do -- one more than there are incarnations
      nodes:restart("n0")
      local id = nodes:ask("n0", { type = "generate" }).id
      assert.is_nil(is_given[id])
      is_given[id] = true
    end
  end)
end)

describe("the counter", function()
  for _, case in ipairs({ { nodes = 3, windows = 2 }, { nodes = 25, windows = 10 } }) do
    it(("lags by %d windows at most on %d nodes #slow"):format(case.windows, case.nodes), function()
      local nodes = start("g_counter_4", { nodes = case.nodes })
      for adds = 1, 8 do
        nodes:ask(nodes.ids[adds % 3 + 1], { type = "add", delta = 1 })
        nodes:run(case.windows + 0.3)
        for _, id in ipairs(nodes.ids) do
          assert.equal(adds, nodes:ask(id, { type = "read" }).value)
        end
      end
    end)
  end

  it("refuses the file of a counter with another `negative`, and keeps it", function()
    for _, negative in ipairs({ true, false }) do
      local before = start("g_counter_4", { args = { durable = true, negative = negative } })
      before:ask("n0", { type = "add", delta = 1 })
      local nodes = start("g_counter_4", { args = { durable = true, negative = not negative },
        strict = false })
      nodes:kill("n0")
      nodes:file("n0", "hearsay.store", before:file("n0", "hearsay.store"))
      pcall(nodes.start, nodes, "n0")
      assert.matches('"counter" in hearsay.store has the state of another type',
        nodes.world:log("n0"))
      assert.equal(before:file("n0", "hearsay.store"), nodes:file("n0", "hearsay.store"))
    end
  end)
end)

describe("nodes with different gossip policies", function()
  local function warnings(nodes, id)
    local found = {}
    for line in nodes.world:log(id):gmatch("[^\n]+") do
      if not line:find("look like a torn write", 1, true) then -- a restart may cut one
        table.insert(found, line:match("runs the gossip policy (.-)%. They") or line)
      end
    end
    return found
  end

  -- A node that starts after the first seconds has the new options.
  local function change(from, to)
    local nodes = testing.start("tests/lua/fixtures/changed_policy.lua",
      { nodes = 3, args = { from, to }, strict = false, latency = 10 })
    nodes:run(5)
    for round, restarted in ipairs({ "n1", "n2", "n0" }) do
      nodes:restart(restarted)
      for i, id in ipairs(nodes.ids) do
        assert(nodes:ask(id, { type = "broadcast", message = 10 * round + i }))
      end
      nodes:run(10)
    end
    for _, id in ipairs(nodes.ids) do
      assert.equal(9, #nodes:ask(id, { type = "read" }).messages)
    end
    return nodes
  end

  it("name both once, and with disks lose nothing in the change #slow", function()
    local nodes = change("hub ring", "hub star")
    assert.same({ "hub, and this node runs batch" }, warnings(nodes, "n0"))
    assert.same({ "batch, and this node runs hub" }, warnings(nodes, "n1"))
    for _, name in ipairs({ "push", "plumtree", "direct", "push_pull", "anti_entropy" }) do
      assert.same({ name .. ", and this node runs batch" },
        warnings(change(name .. " total", "batch total"), "n1"))
    end
  end)

  it("say nothing if only the graph changes", function()
    assert.same({}, warnings(change("batch line", "batch ring"), "n0"))
  end)
end)
