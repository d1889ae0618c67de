-- Outboxes of several nodes in virtual time: each node adds numbers, and shows which came from
-- whom.

local json = require "hearsay.json"
local randoms = require "hearsay.random"
local testing = require "hearsay.testing"

local WINDOW, RETRY, HOP = 0.1, 1, 0.02 -- seconds

local SCRIPT = "tests/lua/fixtures/outbox.lua"

-- Starts nodes. `added` has, by node, what it has added since its last start.
local function start(count, options)
  options = options or {}
  options.nodes, options.latency = count, options.latency or HOP * 1000
  local nodes = testing.start(SCRIPT, options)
  local added, total = {}, 0
  for _, id in ipairs(nodes.ids) do
    added[id] = {}
  end
  function nodes:add(id, how_many)
    local entries = json.array()
    for i = 1, how_many do
      total = total + 1
      entries[i] = total
      table.insert(added[id], total)
    end
    self:ask_now({ id }, function() return { type = "add", entries = entries } end)
  end
  -- Adds entries at random nodes for some seconds.
  function nodes:load(random, seconds)
    local stop = self:now() + seconds
    while self:now() < stop do
      self:add(self.ids[random:upto(count)], random:upto(3))
      self:run(random:unit() * 0.04)
    end
  end
  function nodes:received(id, src)
    local lists = self:ask_now({ id }, function() return { type = "look" } end)[id].received
    return lists[src] or {}
  end
  -- Checks that each node got what each other added, exactly once and in order.
  function nodes:check(text)
    for _, id in ipairs(self.ids) do
      assert.equal("", self:log(id))
      for _, src in ipairs(self.ids) do
        local expected = src == id and {} or added[src]
        assert.same(expected, self:received(id, src), ("%s: %s from %s"):format(text, id, src))
      end
    end
  end
  function nodes:is_quiet()
    self:journal()
    self:run(60)
    return #self:sent() == 0
  end
  return nodes, added
end

describe("an outbox", function()
  it("brings entries within a window and a hop, in n(n-1) messages a window", function()
    local nodes = start(4)
    nodes:run(1)
    nodes:journal()
    for _ = 1, 200 do
      for _, id in ipairs(nodes.ids) do
        nodes:add(id, 5)
      end
      nodes:run(0.01)
    end
    assert(#nodes:sent() <= 4 * 3 * 21)
    nodes:run(WINDOW + HOP + 0.001)
    nodes:check("after a window")
    nodes:run(3)
    assert.is_true(nodes:is_quiet())
  end)

  it("brings each entry once, in order, whatever the network does #slow", function()
    for seed = 1, 6 do
      local nodes = start(3, { seed = seed, latency_dist = "exponential" })
      local random = randoms.stream(seed, "load")
      for _, fault in ipairs({ "loss", "duplicate", "reorder" }) do
        nodes.world:fault(fault, 0.3)
      end
      nodes:load(random, 5)
      nodes:cut({ "n0" }, { "n1", "n2" })
      nodes:load(random, 5)
      nodes:heal()
      nodes:load(random, 1)
      nodes:run(30)
      nodes:check("seed " .. seed)
      assert.is_true(nodes:is_quiet())
    end
  end)

  it("sends a peer that does not answer one message each retry", function()
    local nodes = start(2)
    nodes:run(1)
    nodes:kill("n1")
    nodes:journal()
    for _ = 1, 200 do
      nodes:add("n0", 1)
      nodes:run(0.1)
    end
    assert(#nodes:sent() <= 20 / RETRY + RETRY / WINDOW + 2)
  end)

  it("divides many entries, and a long one, among messages of 64 KiB", function()
    local nodes = start(2)
    nodes:run(1)
    nodes:journal()
    local entries = json.array()
    for i = 1, 300 do
      entries[i] = ("x"):rep(i == 100 and 100000 or 1000)
    end
    nodes:ask("n0", { type = "add", entries = entries })
    nodes:run(3)
    assert.same(entries, nodes:received("n1", "n0"))
    for _, message in ipairs(nodes:sent()) do
      local bytes = #json.encode(message.body)
      assert(bytes < 65536 + 250, bytes)
    end
  end)

  it("forgets entries that all peers have confirmed", function()
    local nodes = start(2)
    nodes:run(1)
    local function memory() return nodes:ask("n0", { type = "memory" }).bytes end
    local before = memory()
    for _ = 1, 50 do
      nodes:ask("n0", { type = "add", entries = json.array({ ("x"):rep(10000) }) })
      nodes:run(WINDOW)
    end
    nodes:run(1)
    assert(memory() - before < 600000) -- `known` in the script has each once
  end)

  it("ignores messages of strangers", function()
    local nodes = start(2)
    nodes:run(1)
    nodes:tell("n0", { type = "box", session = 1 << 60, of = 1 << 60, from = 0, got = 0,
      entries = json.array({ 1 }) })
    nodes:add("n0", 1)
    nodes:run(3)
    nodes:check("after a stranger")
  end)
end)

describe("an outbox after a restart", function()
  it("counts from 0 again, and gets what it has not confirmed", function()
    local nodes, added = start(3)
    nodes:load(randoms.stream(1, "load"), 2)
    nodes:run(1)
    nodes:kill("n0")
    nodes:add("n1", 2)
    local last = { table.unpack(added.n1, #added.n1 - 1) }
    nodes:run(1)
    nodes:start("n0")
    local before = #added.n0
    nodes:add("n0", 3)
    nodes:run(3)
    assert.same(last, nodes:received("n0", "n1"))
    assert.same(added.n0, nodes:received("n2", "n0"))
    assert.equal(before + 3, #added.n0)
    assert.is_true(nodes:is_quiet())
  end)

  it("gets a snapshot of all that its peers know, where there is one", function()
    local nodes = start(3, { args = { "snapshot" } })
    for _, id in ipairs(nodes.ids) do
      nodes:add(id, 20)
    end
    nodes:run(3)
    nodes:restart("n1")
    nodes:run(3 * HOP)
    nodes:add("n0", 1)
    nodes:run(3)
    local numbers, expected = nodes:received("n1", "n0"), {}
    assert.equal(61, numbers[61])
    table.sort(numbers)
    for i = 1, 61 do
      expected[i] = i
    end
    assert.same(expected, numbers)
  end)

  it("ignores messages from before it", function()
    local nodes, added = start(2)
    nodes:run(5)
    nodes.world:cut("n1", "n0") -- messages of n0 are lost, and kept here
    nodes:journal()
    nodes:add("n0", 1)
    nodes:run(WINDOW + HOP)
    local late = nodes:sent()[1].body
    nodes:heal()
    nodes:restart("n0")
    added.n0 = {}
    for _ = 1, 3 do
      nodes:add("n0", 2)
      nodes:run(3)
      nodes.world:send("n0", "n1", late)
    end
    nodes:run(3)
    nodes:check("after late messages")
    assert.is_true(nodes:is_quiet())
  end)

  it("is heard also if its clock is behind that of its last session", function()
    local nodes = start(2)
    nodes:run(1)
    nodes.world:send("n0", "n1", { type = "box", session = 1 << 50, of = 0, from = 0, got = 0,
      entries = json.array() })
    nodes:add("n0", 2)
    nodes:run(3 * RETRY)
    nodes:check("after a later session")
  end)

  it("loses nothing where all restart again and again #slow", function()
    for seed = 1, 20 do
      local nodes, added = start(3, { seed = seed, latency_dist = "exponential" })
      local random = randoms.stream(seed, "load")
      nodes.world:fault("loss", 0.2)
      nodes.world:fault("duplicate", 0.2)
      nodes:load(random, 0.5)
      for _ = 1, 3 do
        for _, id in ipairs(nodes.ids) do
          nodes:restart(id)
          added[id] = {}
        end
        nodes:run(random:upto(4) * HOP)
      end
      for _, id in ipairs(nodes.ids) do
        nodes:add(id, 2)
      end
      nodes:run(10 * RETRY)
      nodes:check("seed " .. seed)
      assert.is_true(nodes:is_quiet())
    end
  end)
end)

describe("an outbox, after a mishap", function()
  it("confirms again when a confirmation was lost", function()
    local nodes = start(2)
    nodes:run(3)
    nodes.world:cut("n0", "n1") -- n0 does not hear
    nodes:add("n0", 1)
    nodes:run(2 * WINDOW + 3 * HOP)
    nodes:heal()
    nodes:run(2 * RETRY)
    assert.is_true(nodes:is_quiet())
    nodes:check("after a lost confirmation")
  end)

  it("does not take a session that is over for a new one, though it never saw it", function()
    local nodes, added = start(2)
    nodes:run(2)
    nodes.world:cut("n1", "n0")
    nodes:journal()
    nodes:restart("n0")
    nodes:add("n0", 1)
    nodes:run(WINDOW + 3 * HOP)
    local late = assert(nodes:sent()[1]).body
    nodes:heal()
    nodes:restart("n0")
    added.n0 = {}
    for _ = 1, 3 do
      nodes:add("n0", 2)
      nodes:run(1)
      nodes.world:send("n0", "n1", late)
    end
    nodes:run(2 * RETRY)
    nodes:check("after late messages")
  end)

  it("works when all restart, and again before they know each other", function()
    for seed = 1, 10 do
      local nodes, added = start(3, { seed = seed, latency_dist = "exponential" })
      local random = randoms.stream(seed, "load")
      nodes:load(random, 0.5)
      for _ = 1, 3 do
        for _, id in ipairs(nodes.ids) do
          nodes:restart(id)
          added[id] = {}
        end
        nodes:run(random:upto(4) * HOP)
      end
      for _, id in ipairs(nodes.ids) do
        nodes:add(id, 2)
      end
      nodes:run(3 * RETRY)
      nodes:check("seed " .. seed)
    end
  end)

  it("refuses a message with a wrong field, and goes on", function()
    local nodes = start(2)
    for _, field in ipairs({ "session", "of", "from", "entries", "got" }) do
      local body = { type = "box", session = 5, of = 0, from = 0, entries = { 1 }, got = 0 }
      body[field] = -1
      assert.equal("malformed_request", select(2, nodes:ask("n0", body)).name)
    end
    nodes:add("n1", 2)
    nodes:run(2 * RETRY)
    nodes:check("after malformed messages")
  end)
end)
