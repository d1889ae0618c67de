-- The output gate: no message leaves a node before the writes that it may depend on are on disk.

local testing = require "hearsay.testing"

local LOG = [[
local log, node = require "hearsay.log", require "hearsay"
local disk
node.on_init(function() disk = assert(log.open("orders", OPTIONS)) end)
local function write(key) disk:append(key or "k", 1) end
local function ok(msg) return { type = "ok", in_reply_to = msg and msg.body.msg_id } end

node.on("returns", function(msg) write(msg.body.key) return ok() end)
node.on("node.reply", function(msg) write() node.reply(msg, ok()) end)
node.on("node.send", function(msg) write() node.send(msg.src, ok(msg)) end)
node.on("a timer replies", function(msg)
  node.after(0.01, function() write() node.reply(msg, ok()) end)
end)
node.on("a task writes", function()
  local done = node.condition()
  node.after(0.01, function() write() done:notify() end)
  done:wait()
  return ok()
end)
node.on("ignores its sync", function() write() disk:sync() return ok() end)
node.on("closes", function()
  local file <close> = assert(log.open("other"))
  file:append("k", 1)
  return ok()
end)
node.on("drops", function()
  assert(log.open("other")):append("k", 1)
  collectgarbage()
  return ok()
end)
node.on("syncs", function() write() assert(disk:sync()) return ok() end)
node.on("tells", function() write() node.send("n1", { type = "hear" }) end)
node.on("asks", function() write() node.rpc("n1", { type = "hear" }) end)
local heard = 0
node.on("hear", function() heard = heard + 1 return ok() end)
node.on("heard", function() return { type = "ok", count = heard } end)
node.on("count", function()
  local file <close> = assert(log.open("other"))
  return { type = "ok", count = disk:count("k") + file:count("k") }
end)
node.on("read", function(msg) return { type = "ok", count = disk:count(msg.body.key or "k") } end)
]]

local sh = dofile("tests/helpers/shell.lua").open(teardown)

local function start(script, options)
  options = options or {}
  options.sync_time, options.strict, options.disk = 5, false, true
  return testing.start(sh:write("node.lua", script), options)
end

local function with_log(options, log_options)
  return start(LOG:gsub("OPTIONS", log_options or "nil"), options)
end

-- Counts the seeds in which a restart loses the write that `act` has heard of.
local function losses(make, act)
  local lost = 0
  for seed = 1, 8 do
    local nodes = make({ seed = seed })
    act(nodes)
    nodes:restart("n0")
    lost = lost + 1 - nodes:ask("n0", { type = "count" }).count
  end
  return lost
end

local function asking(way)
  return function(nodes) assert(nodes:ask("n0", { type = way })) end
end

local function milliseconds(nodes, body)
  local began = nodes:now()
  assert(nodes:ask("n0", body))
  return math.floor((nodes:now() - began) * 1000 + 0.5)
end

local function fill_disk(nodes)
  nodes.world:disk_rule("n0", "append", "fails")
end

describe("a log", function()
  local ways = { "returns", "node.reply", "node.send", "a timer replies", "a task writes",
    "ignores its sync", "closes" }

  for _, way in ipairs({ "drops", table.unpack(ways) }) do
    it("keeps what is acknowledged: " .. way, function()
      assert.equal(0, losses(with_log, asking(way)))
    end)
  end

  for _, way in ipairs(ways) do
    it("acknowledges nothing on a failing disk: " .. way, function()
      local nodes = with_log()
      assert(nodes:ask("n0", { type = "count" }))
      fill_disk(nodes)
      assert.equal(13, select(2, nodes:ask("n0", { type = way })).code)
    end)
  end

  it("keeps what a read has seen", function()
    assert.equal(0, losses(with_log, function(nodes)
      nodes:tell("n0", { type = "syncs" })
      nodes:run(0.001)
      assert.equal(1, nodes:ask("n0", { type = "read" }).count)
    end))
  end)

  for _, way in ipairs({ "tells", "asks" }) do
    it("holds back a message to a peer: " .. way, function()
      local nodes = with_log({ nodes = 2 })
      nodes:tell("n0", { type = way })
      nodes:run(0.004)
      assert.equal(0, nodes:ask("n1", { type = "heard" }).count)
      nodes:run(0.004)
      assert.equal(1, nodes:ask("n1", { type = "heard" }).count)
    end)
  end

  it("with gate = false replies at once, and may lose the write", function()
    local function ungated(options) return with_log(options, "{ gate = false }") end
    assert.equal(0, milliseconds(ungated(), { type = "returns" }))
    assert.is_true(losses(ungated, asking("returns")) > 0)
    assert.equal(0, losses(ungated, asking("syncs")))
  end)

  it("makes a write wait for one sync, and a read of synced data for none", function()
    local nodes = with_log()
    assert.equal(5, milliseconds(nodes, { type = "returns" }))
    assert.equal(5, milliseconds(nodes, { type = "syncs" }))
    assert.equal(0, milliseconds(nodes, { type = "read" }))
  end)

  it("lets writers share a sync", function()
    local nodes = with_log()
    for _ = 1, 100 do
      nodes:tell("n0", { type = "returns" })
    end
    assert.is_true(milliseconds(nodes, { type = "returns" }) <= 10)
  end)

  it("does not make a read wait for later writes", function()
    local nodes = start(LOG:gsub("OPTIONS", "nil")
      .. "node.on_init(function() node.every(0.001, write) end)")
    for _ = 1, 20 do
      assert.is_true(milliseconds(nodes, { type = "read" }) <= 10)
    end
  end)
end)

describe("while a change cannot be written", function()
  local function code(nodes, body)
    return select(2, nodes:ask("n0", body)).code
  end

  for _, way in ipairs({ "returns", "syncs" }) do
    it("only errors leave the node, and all resumes once it is on disk: " .. way, function()
      local nodes = with_log()
      assert(nodes:ask("n0", { type = "returns", key = "old" }))
      fill_disk(nodes)
      assert.matches("cannot write orders", select(2, nodes:ask("n0", { type = way })).text)
      assert.equal(13, code(nodes, { type = "read", key = "old" }))
      assert.equal(13, code(nodes, { type = "heard" }))
      nodes.world:disk_rule("n0", "append", "works")
      assert.equal(1, nodes:ask("n0", { type = "read" }).count)
      nodes:restart("n0")
      assert.equal(1, nodes:ask("n0", { type = "read" }).count)
    end)
  end

  it("further changes are refused, until the gate's own retry has worked", function()
    local nodes = with_log()
    fill_disk(nodes)
    assert.equal(13, code(nodes, { type = "returns" }))
    assert.equal(11, code(nodes, { type = "returns" }))
    nodes.world:disk_rule("n0", "append", "works")
    nodes:run(1)
    assert(nodes:ask("n0", { type = "returns" }))
    assert.equal(2, nodes:ask("n0", { type = "read" }).count)
  end)
end)

it("a log's change that no message follows is synced soon", function()
  assert.equal(0, losses(function(options)
    return start(LOG:gsub("OPTIONS", "nil") .. 'node.on("quiet", function() write() end)', options)
  end, function(nodes)
    nodes:tell("n0", { type = "quiet" })
    nodes:run(0.3)
  end))
end)

describe("the store of hearsay.durable", function()
  local OWN_CLASS = [[{ n = 0, state = function(self) return self.n end,
    merge = function(self, n) self.n = math.max(self.n, n) return true end }]]
  local STORE = [[
    local crdt, durable, node = require "hearsay.crdt", require "hearsay.durable", require "hearsay"
    local it = durable.keep("data", %s)
    node.on("add", function() %s return { type = "ok" } end)
    node.on("count", function() return { type = "ok", count = %s } end)
    node.on("merge", function(msg) it:merge(msg.body.state) return { type = "ok" } end)
    node.on("has", function(msg) return { type = "ok", has = it:has(msg.body.key) } end)
    node.on("put", function(msg) it:put(msg.body.key, 1) return { type = "ok" } end)
  ]]
  local CASES = {
    set = { 'require("hearsay.seen").new()', "it:add(1)", "#it", state = { 5 } },
    g_set = { "crdt.g_set.new()", "it:add(1)", "#it:value()", state = { 5 } },
    g_counter = { "crdt.g_counter.new()", "it:add(1)", "it:value()", state = { a = 1 } },
    pn_counter = { "crdt.pn_counter.new()", "it:add(-1)", "-it:value()" },
    or_set = { "crdt.or_set.new()", "it:add(1)", "#it:value()" },
    lww_register = { "crdt.lww_register.new()", "it:set(1)", "it:value() or 0" },
    map = { "crdt.map.new()", 'it:add("ann", 1)', '#(it:get("ann") or {})' },
    ["a class of the script"] = { OWN_CLASS, "it.n = 1", "it.n" },
  }
  local function maker(case)
    return function(options) return start(STORE:format(table.unpack(case)), options) end
  end

  for name, case in pairs(CASES) do
    it("keeps what is acknowledged: " .. name, function()
      assert.equal(0, losses(maker(case), asking("add")))
    end)

    it("acknowledges nothing on a full disk: " .. name, function()
      local nodes = maker(case)()
      fill_disk(nodes)
      assert.equal(13, select(2, nodes:ask("n0", { type = "add" })).code)
    end)

    if case.state then
      it("keeps what it merges for a client: " .. name, function()
        assert.equal(0, losses(maker(case), function(nodes)
          assert(nodes:ask("n0", { type = "merge", state = case.state }))
        end))
      end)
    end
  end

  for _, name in ipairs({ "g_set", "g_counter", "map" }) do
    it("does not wait for what gossip brings: " .. name, function()
      local nodes = start(STORE:format(table.unpack(CASES[name]))
        .. 'require("hearsay.crdt.gossip").start(it)', { nodes = 2 })
      nodes:run(3)
      nodes.world:disk_rule("n0", "sync", "hangs")
      assert(nodes:ask("n1", { type = "add" }))
      nodes:run(5)
      assert.equal(1, assert(nodes:ask("n0", { type = "count" })).count)
    end)
  end

  it("keeps a state that a map merges for a client", function()
    local other = require("hearsay.crdt.map").new({ replica = "a" })
    other:add("ann", 1)
    assert.equal(0, losses(maker(CASES.map), function(nodes)
      assert(nodes:ask("n0", { type = "merge", state = other:state() }))
    end))
  end)

  it("acknowledges no failed change after a wait and a read of a synced key", function()
    local nodes = start(STORE:format(table.unpack(CASES.map)) .. [[
      node.on("slow", function()
        it:put("new", 1)
        node.sleep(0.3)
        return { type = "ok", has = it:has("old") }
      end)]])
    assert(nodes:ask("n0", { type = "put", key = "old" }))
    fill_disk(nodes)
    assert.equal(13, select(2, nodes:ask("n0", { type = "slow" })).code)
  end)
end)
