-- The adapters in lua/hearsay/compat: old names do what their release documents.

local gossip_lab = dofile("tests/lua/hearsay/gossip/gossip_lab.lua")
local json = require "hearsay.json"
local testing = require "hearsay.testing"

-- Runs code in a handler of a node, and returns its result.
local function in_node(code)
  local nodes = testing.start(('local node = require "hearsay"\nnode.on("go", function()\n'
    .. 'return { type = "go_ok", result = (function() %s end)() } end)'):format(code))
  return assert(nodes:ask("n0", { type = "go" })).result
end

it("an adapter loads when a script first uses an old name", function()
  assert.same({ {}, { "hearsay.compat.g_set" } }, in_node([[
    local function adapters()
      local list = require("hearsay.json").array()
      for name in pairs(package.loaded) do
        list[#list + 1] = name:match("^hearsay%.compat.*")
      end
      return list
    end
    require("hearsay.gossip").start { policy = "direct", retry = 1 }
    require("hearsay.outbox").start { name = "box", receive = print }
    require("hearsay.registers").new():write({ { "k", 1 } })
    local set = require("hearsay.crdt").g_set.new()
    local before = set.misspelled or adapters()
    set:version()
    return { before, adapters() }
  ]]))
end)

describe("old options of gossip", function()
  -- The fingerprint of a run with a partition.
  local function run(policy)
    local g = gossip_lab.start(policy, { nodes = 3, latency = 10 })
    g:add("n0")
    g:run(3)
    g:isolate("n0")
    g:add("n0")
    g:run(5)
    g:heal()
    g:run(5)
    return g.world:fingerprint()
  end

  it("give the same run as their new names", function()
    for old, new in pairs({
      ["batch resend=3"] = "batch retry=3",
      ["direct resend=0.7"] = "direct retry=0.7",
      ["push_pull interval=2"] = "push_pull window=2",
      ["anti_entropy interval=2"] = "anti_entropy window=2",
      ["plumtree lazy=0.2 patience=0.1 resend=3"] = "plumtree window=0.2 timeout=0.1 retry=3",
    }) do
      assert.equal(run(new), run(old), old)
      assert.not_equal(run(old:match("^%S+")), run(old), old)
    end
  end)

  it("backup brings values past a cut", function()
    local g = gossip_lab.start("direct backup=1", { nodes = 3, latency = 10 })
    g:cut({ "n0" }, { "n1" })
    g:add("n0")
    g:settle(20)
  end)

  it("patience is the number of windows until a leaf turns to the next node", function()
    local function seconds(patience)
      local g = gossip_lab.start("hub window=0.2 patience=" .. patience, { nodes = 3 })
      g:run(3)
      g:isolate("n0")
      g:add("n2")
      return g:settle(60, { "n1", "n2" })
    end
    assert(seconds(3) < 3)
    assert(seconds(30) > 6)
  end)

  it("keepalive makes an idle hub send", function()
    local g, count = gossip_lab.start("hub keepalive=2", { nodes = 3, latency = 10 }), 0
    g:run(5)
    g:sent()
    g:run(21)
    for _, message in ipairs(g:sent()) do
      count = count + (message.src == "n0" and 1 or 0)
    end
    assert.near(2 * 10, count, 2)
  end)

  it("gossip.parameters checks the options of a script's own policy", function()
    assert.same({ { a = 1, b = 5 }, false }, in_node([[
      local gossip = require "hearsay.gossip"
      return { gossip.parameters({ policy = "mine", b = 5 }, { a = 1, b = 2 }),
        (pcall(gossip.parameters, { a = 0 }, { a = 1 }, { a = gossip.POSITIVE })) }
    ]]))
  end)

  it("a policy that is started by its module has its defaults #slow", function()
    local function run_module(name, options)
      local nodes = testing.start(([[
        local node, spread = require "hearsay", require("hearsay.gossip.%s").start { %s }
        node.on_init(function() spread.neighbours = node.peers end)
        for i = 1, 2 do node.after(2 * i, function() spread:add(node.id .. i) end) end
      ]]):format(name, options), { nodes = 3, latency = 10 })
      nodes:run(3)
      nodes:isolate("n0")
      nodes:run(9)
      nodes:heal()
      nodes:run(4)
      return nodes.world:fingerprint()
    end
    for name, defaults in pairs({
      push = { timeout = 0.5, cap = 2 }, batch = { window = 0.5, jitter = 0.1, retry = 1 },
      plumtree = { window = 1, timeout = 0.5, retry = 2 }, direct = { window = 0, retry = 2 },
      hub = { window = 0.3, margin = 0.02, timeout = 1, retry = 1 },
      anti_entropy = { window = 0.5 },
    }) do
      local plain = run_module(name, "")
      for option, value in pairs(defaults) do
        local where = name .. " " .. option
        assert.equal(plain, run_module(name, option .. " = " .. value), where)
        assert.not_equal(plain, run_module(name, option .. " = " .. 2 * value + 0.1), where)
      end
    end
  end)
end)

describe("the old outbox", function()
  local SCRIPT = "tests/lua/fixtures/old_outbox.lua"

  local function start(...)
    local nodes = testing.start(SCRIPT, { nodes = 3, latency = 100, args = { ... } })
    nodes:run(2)
    return nodes
  end

  local function look(nodes, id)
    return nodes:ask(id, { type = "look" })
  end

  for _, options in ipairs({ "plain", "old" }) do
    it("waits for a majority and for all, with " .. options .. " options", function()
      local nodes = start(options)
      nodes:isolate("n2")
      local position = nodes:ask("n0", { type = "add", entry = 7, count = "majority" }).position
      assert.same({ 7 }, look(nodes, "n1").entries)
      local confirmed = look(nodes, "n0").confirmed
      assert(confirmed.n1 >= position and confirmed.n2 < position)
      assert.is_nil(nodes:ask("n0", { type = "add", entry = 8, count = "all" }))
      nodes:heal()
      assert(nodes:ask("n0", { type = "add", entry = 9, count = 3 }))
      assert.same({ 7, 8, 9 }, look(nodes, "n2").entries)
    end)

    it("says when it is ready and that it was restarted, with " .. options .. " options", function()
      local nodes = start(options)
      assert.same({ true, false }, { look(nodes, "n1").is_ready, look(nodes, "n1").is_restarted })
      nodes:cut({ "n1" }, { "n2" })
      nodes:restart("n1")
      nodes:run(3)
      assert.same({ false, true }, { look(nodes, "n1").is_ready, look(nodes, "n1").is_restarted })
      nodes:heal()
      nodes:eventually(3, function() return look(nodes, "n1").is_ready end)
    end)
  end

  it("sends a changed extra without entries, and then nothing", function()
    local nodes = start("old")
    nodes:ask("n0", { type = "mark", mark = 5 })
    nodes:run(1)
    assert.same({ mark = 5 }, look(nodes, "n1").extras.n0)
    assert.same({}, look(nodes, "n1").entries)
    nodes:sent()
    nodes:run(10)
    assert.same({}, nodes:sent())
  end)

  it("sends a restarted peer all entries again, in messages within the limit", function()
    local nodes = start("old")
    for i = 1, 20 do
      nodes:ask("n0", { type = "add", entry = ("x"):rep(50) .. i, count = "all" })
    end
    local before = look(nodes, "n1").entries
    nodes:restart("n1")
    nodes:run(3)
    assert.same(before, look(nodes, "n1").entries)
    for _, message in ipairs(nodes:sent()) do
      assert(#json.encode(message.body.entries) < 250)
    end
  end)
end)

it("registers travel in parts, and are merged after the last one", function()
  assert.same({ 0, 0, 250, false }, in_node([[
    local registers, changes, counts = require "hearsay.registers", {}, {}
    for i = 1, 250 do
      changes[i] = { i, -i }
    end
    local parts, other = registers.parts(registers.new():write(changes)), registers.new()
    for i, part in ipairs(parts) do
      counts[i] = #other:take("n1", part)
    end
    counts[4] = pcall(other.take, other, "n1", parts[2])
    return counts
  ]]))
end)

it("a g_set has versions", function()
  local set = require("hearsay.crdt.g_set").new()
  set:add("a")
  local version = set:version()
  set:add("b")
  assert.equal('["b"]', json.encode(set:since(version)))
end)

it("kafka.retain keeps the messages from `below` on", function()
  assert.same({ 3, 1, 10 }, in_node([[
    local starts = {}
    for i, arguments in ipairs({ { 0, 3 }, { 2, 3 }, { 0, 99 } }) do
      local logs = require("hearsay.log").new()
      for offset = 0, 9 do
        logs:append("k", offset)
      end
      logs:commit("k", 9)
      require("hearsay.kafka").retain(logs, "k", table.unpack(arguments))
      starts[i] = logs:start("k")
    end
    return starts
  ]]))
end)
