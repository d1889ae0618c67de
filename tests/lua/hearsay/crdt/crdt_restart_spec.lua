-- A restart of a node loses no change of a CRDT that another node has heard of.

local shell = dofile("tests/helpers/shell.lua")
local testing = require "hearsay.testing"

local SCRIPT = [[
local node = require "hearsay"
local object = require("hearsay.crdt.%s").new()
if node.has_disk then require("hearsay.durable").keep("state", object) end
require("hearsay.crdt.gossip").start(object, { window = 1 })
node.on("change", function(msg)
  local value = msg.body.value
  object:%s
  return { type = "change_ok" }
end)
node.on("read", function() return { type = "read_ok", value = object:value() } end)
node.on("size", function()
  return { type = "size_ok", bytes = #require("hearsay.json").encode(object:state()) }
end)
]]

-- Two kinds of register, which are written together. The test carries their states.
local REGISTERS = [[
local node = require "hearsay"
local one, many = require("hearsay.crdt.lww_register").new(), require("hearsay.registers").new()
local function set(value)
  one:set(value)
  many:write({ { "key", value } })
end
node.on("set", function(msg)
  set(msg.body.value)
  return { type = "set_ok", states = { one:state(), many:all() } }
end)
node.on("merge", function(msg)
  one:merge(msg.body.states[1])
  many:merge(msg.body.states[2])
  return { type = "merge_ok", values = { one:value(), many:get("key") } }
end)
]]

describe("after a restart,", function()
  local sh = shell.open(teardown)

  local function start(type, call, options)
    options = options or {}
    local path = sh:write("node.lua", SCRIPT:format(type, call))
    options.nodes, options.disk = 3, options.sync_time ~= nil
    return testing.start(path, options)
  end

  local function assert_everywhere(nodes, value)
    nodes:run(30)
    for _, id in ipairs(nodes.ids) do
      assert.same(value, nodes:ask(id, { type = "read" }).value)
    end
  end

  it("a register's new write wins over earlier writes that it has not seen", function()
    local nodes = testing.start(sh:write("node.lua", REGISTERS), { nodes = 3 })
    assert(nodes:ask("n2", { type = "set", value = "older" }))
    local states = nodes:ask("n2", { type = "set", value = "old" }).states
    nodes:run(0.3)
    nodes:restart("n2")
    for _, id in ipairs({ "n0", "n2" }) do
      assert(nodes:ask(id, { type = "set", value = "new" }))
      assert.same({ "new", "new" }, nodes:ask(id, { type = "merge", states = states }).values)
    end
  end)

  it("a register's write wins over one that it has seen, although its clock is behind", function()
    local nodes = testing.start(sh:write("node.lua", REGISTERS), { nodes = 2 })
    nodes.world:skew("n0", -3600)
    nodes:restart("n0")
    local states = nodes:ask("n1", { type = "set", value = "old" }).states
    assert(nodes:ask("n0", { type = "merge", states = states }))
    states = nodes:ask("n0", { type = "set", value = "new" }).states
    assert.same({ "new", "new" }, nodes:ask("n1", { type = "merge", states = states }).values)
  end)

  it("a register takes a state that cjson has encoded", function()
    local nodes = testing.start(sh:write("node.lua", REGISTERS), { nodes = 1 })
    local text = require("cjson").encode(nodes:ask("n0", { type = "set", value = "old" }).states)
    nodes:restart("n0")
    local states = require("hearsay.json").decode(text)
    assert.same({ "old", "old" }, nodes:ask("n0", { type = "merge", states = states }).values)
  end)

  for _, case in ipairs({
    { "or_set", "add(value)", { 1, 2 } },
    { "g_counter", "add(value)", 3 }, { "pn_counter", "add(-value)", -3 },
  }) do
    it(("%s:%s has the changes of both lives"):format(case[1], case[2]), function()
      local nodes = start(case[1], case[2])
      assert(nodes:ask("n0", { type = "change", value = 1 }))
      nodes:run(10)
      nodes:restart("n0")
      assert(nodes:ask("n0", { type = "change", value = 2 }))
      assert_everywhere(nodes, case[3])
      assert.not_matches("warning", nodes:log("n0"))
    end)
  end

  it("a register has the value that was set without a name", function()
    local nodes = start("lww_register", "set(value)")
    assert(nodes:ask("n0", { type = "change", value = 1 }))
    nodes:run(10)
    nodes:restart("n0")
    assert_everywhere(nodes, 1)
  end)

  it("a stored set has an acknowledged add, and not an unsynced one from before", function()
    local nodes = start("or_set", "add(value)", { sync_time = 1500 })
    nodes:run(5)
    nodes:tell("n0", { type = "change", value = 1 })
    nodes:run(1.2) -- a window ends, and the sync does not
    nodes:restart("n0")
    assert(nodes:ask("n0", { type = "change", value = 2 }))
    assert_everywhere(nodes, { 2 })
  end)

  it("a stored or_set is about 20 bytes longer, but only if the new life adds", function()
    local nodes = start("or_set", "add(value)", { sync_time = 1 })
    local function bytes_after(restarts, adds)
      for _ = 1, restarts do
        nodes:restart("n0")
        for _ = 1, adds do
          assert(nodes:ask("n0", { type = "change", value = 1 }))
        end
      end
      return nodes:ask("n0", { type = "size" }).bytes
    end
    local first = bytes_after(1, 3)
    assert.equal(first, bytes_after(5, 0))
    assert.near(20, (bytes_after(20, 3) - first) / 20, 1)
  end)

  it("counters and clocks in a stored state of the script's own give no warning", function()
    local nodes = testing.start(sh:write("post.lua", [[
      local node, likes = require "hearsay", require("hearsay.crdt.g_counter").new()
      local vector = require("hearsay.clock.version_vector").new()
      require("hearsay.durable").keep("post", {
        state = function() return { likes:state(), vector:state() } end,
        merge = function(_, state) vector:merge(state[2]) return likes:merge(state[1]) end })
      node.on("like", function()
        likes:add(1)
        vector:advance(node.id)
        return { type = "like_ok", counts = { likes:value(), vector:get(node.id) } }
      end)]]), { disk = true })
    assert(nodes:ask("n0", { type = "like" }))
    nodes:restart("n0")
    assert.same({ 2, 2 }, nodes:ask("n0", { type = "like" }).counts)
    assert.not_matches("warning", nodes:log("n0"))
  end)

  for _, type in ipairs({ "g_counter", "pn_counter" }) do
    it("a stored " .. type .. " keeps its counts, without a warning", function()
      local nodes = start(type, "add(value)", { sync_time = 5 })
      assert(nodes:ask("n0", { type = "change", value = 1 }))
      nodes:restart("n0")
      assert(nodes:ask("n0", { type = "change", value = 2 }))
      assert_everywhere(nodes, 3)
      assert.not_matches("warning", nodes:log("n0"))
    end)
  end
end)

it("outside a node, a change needs the name of its replica", function()
  assert.error_matches(function() require("hearsay.crdt.or_set").new():add("milk") end,
    "expected a replica's id.*Only after init")
end)
