-- On a node with a disk, crdt.gossip stores its replica, unless the script does or says no.

local shell = dofile("tests/helpers/shell.lua")
local testing = require "hearsay.testing"

local SCRIPT = [[
local durable, gossip = require "hearsay.durable", require "hearsay.crdt.gossip"
local node = require "hearsay"
local object = %s
%s
node.on("change", function()
  object:%s
  return { type = "change_ok" }
end)
node.on("read", function() return { type = "read_ok", value = object:value() } end)
]]

local function new(name)
  return ('require("hearsay.crdt.%s").new()'):format(name)
end

-- Its `merge` returns nothing.
local MAXIMUM = [[{ n = 0, state = function(self) return { n = self.n } end,
  merge = function(self, state) self.n = math.max(self.n, state.n) end,
  value = function(self) return self.n end }]]

local TYPES = {
  counter = { make = new("g_counter"), change = "add(7)", value = 7 },
  pn_counter = { make = new("pn_counter"), change = "add(-7)", value = -7 },
  set = { make = new("g_set"), change = "add(7)", value = { 7 } },
  or_set = { make = new("or_set"), change = "add(7)", value = { 7 } },
  register = { make = new("lww_register"), change = "set(7)", value = 7 },
  map = { make = new("map"), change = 'put("key", 7)', value = { key = 7 } },
}
local OWN_CLASS = { make = MAXIMUM, change = "merge({ n = 7 })" }

describe("the gossip of a replica", function()
  local sh = shell.open(teardown)

  local function write(kind, setup)
    return sh:write("node.lua", SCRIPT:format(kind.make, setup, kind.change))
  end

  local function changed(kind, setup, has_disk)
    local nodes = testing.start(write(kind, setup), { nodes = 2, disk = has_disk ~= false })
    nodes:isolate("n0")
    assert.equal("change_ok", nodes:ask("n0", { type = "change" }).type)
    return nodes
  end

  local function value_after_restart(nodes)
    nodes:restart("n0")
    return nodes:ask("n0", { type = "read" }).value
  end

  -- Runs a real node with one request, on a data folder that outlasts it.
  local function run(folder, kind, setup, request)
    local line = '{"src":"c1","dest":"n0","body":{%s}}\n'
    local input = line:format('"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]')
      .. line:format(('"type":"%s","msg_id":2'):format(request))
    return sh:run(("./node --data %s/%s %s <%s"):format(sh.folder, folder, write(kind, setup),
      sh:write("input", input))).out
  end

  for name, kind in pairs(TYPES) do
    it("keeps a change that no peer has seen, in a " .. name, function()
      assert.same(kind.value, value_after_restart(changed(kind, "gossip.start(object)")))
    end)
  end

  it("stores a class of the script only on request, and loads it after its setup", function()
    assert.same({}, changed(OWN_CLASS, "gossip.start(object)"):files("n0"))
    assert.equal(7, value_after_restart(changed(OWN_CLASS,
      "gossip.start(object, { durable = true }) node.on_init(function() object.n = 0 end)")))
  end)

  it("does not count again what the script rebuilds at each start", function()
    local nodes = changed({ make = new("g_counter"), change = "add(node.id, 7)" },
      "gossip.start(object) node.on_init(function() object:add(node.id, 100) end)")
    assert.equal(107, value_after_restart(nodes))
    assert.equal(107, value_after_restart(nodes))
  end)

  it("writes nothing without a disk, or with durable = false", function()
    assert.same({}, changed(TYPES.counter, "gossip.start(object)", false):files("n0"))
    assert.same({}, changed(TYPES.map, "gossip.start(object, { durable = false })"):files("n0"))
  end)

  for name, case in pairs({
    ["before"] = { TYPES.map, 'durable.replica("own", object) gossip.start(object)' },
    ["afterwards"] = { TYPES.counter, 'gossip.start(object) durable.replica("own", object)' },
    ["as a set"] = { TYPES.set, 'gossip.start(object) durable.set("own", object.elements)' },
    ["as a replica"] = { TYPES.set, 'gossip.start(object) durable.replica("own", object)' },
  }) do
    it("opens no second file if the script stores it " .. name, function()
      local nodes = changed(table.unpack(case))
      assert.same(case[1].value, value_after_restart(nodes))
      assert.same({ "own" }, nodes:files("n0"))
    end)
  end

  it("loads a map before any on_init of the script", function()
    local nodes = changed(TYPES.map,
      'node.on_init(function() object:increment("starts") end) gossip.start(object)')
    assert.same({ key = 7, starts = 2 }, value_after_restart(nodes))
  end)

  it("has a file for each name, whatever its characters", function()
    local nodes = changed(TYPES.counter, ('gossip.start(%s, { name = "a b" }) ')
      :format(new("g_counter")) .. 'gossip.start(object, { name = "a/b" })')
    assert.equal(7, value_after_restart(nodes))
    assert.same({ "crdt.a-20b.g_counter.log", "crdt.a-2fb.g_counter.log" }, nodes:files("n0"))
  end)

  it("refuses to start beside a file that a changed script would ignore", function()
    assert.matches("change_ok", run("data", TYPES.counter, "gossip.start(object)", "change"))
    for _, case in ipairs({ { TYPES.counter, "gossip.start(object, { durable = false })" },
      { TYPES.counter, 'gossip.start(object) durable.replica("own", object)' },
      { TYPES.register, "gossip.start(object)" } }) do
      local out = run("data", case[1], case[2], "read")
      assert.matches("stored data in crdt.state.g_counter.log, which the script would ignore", out)
      assert.is_nil(out:find("read_ok"))
    end
    assert(os.rename(sh:path("data/n0/crdt.state.g_counter.log"), sh:path("data/n0/own")))
    assert.matches('"value":7', run("data", TYPES.counter,
      'gossip.start(object) durable.replica("own", object)', "read"))
  end)
end)
