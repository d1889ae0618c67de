-- #slow
-- hearsay.swim: nodes that leave, and their metadata.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")
local testing = require "hearsay.testing"

describe("SWIM", function()
  local script = shell.open(teardown):write("member.lua", [[
    local json, node = require "hearsay.json", require "hearsay"
    local detector, changes = require("hearsay.swim").start(), json.array()
    detector:set_metadata(... and (...):rep(200))
    detector:on_change(function(id, state) table.insert(changes, id .. " " .. state) end)
    detector:on_metadata(function(id, metadata)
      table.insert(changes, id .. "=" .. json.encode(metadata or json.null))
    end)
    node.on("set", function(msg)
      local ok, why = pcall(detector.set_metadata, detector, msg.body.value)
      return { type = "set_ok", why = not ok and why or nil }
    end)
    node.on("leave", function()
      local ok, err = detector:leave()
      return ok and { type = "leave_ok" }, err
    end)
    node.on("view", function(msg)
      return { type = "view_ok", changes = changes, left = detector:all("left"),
        state = detector:state(msg.body.id), metadata = detector:metadata(msg.body.id) }
    end)
  ]])

  local function start(count, seed, more)
    return testing.start(script, { nodes = count, seed = seed, latency = 10, strict = true,
      args = more and more.args, max_line = more and more.max_line })
  end

  local function assert_all(nodes, about, field, expected, but)
    for _, id in ipairs(nodes.ids) do
      if id ~= but then
        assert.same(expected, nodes:ask(id, { type = "view", id = about })[field], id)
      end
    end
  end

  it("lets a node leave just after a restart, when it does not know its incarnation", function()
    local nodes = start(7, 1)
    assert(nodes:ask("n0", { type = "leave" }))
    nodes:restart("n0")
    nodes:run(20)
    nodes:restart("n0")
    assert(nodes:ask("n0", { type = "leave" }))
    nodes:kill("n0")
    nodes:run(30)
    assert_all(nodes, "n0", "state", "left", "n0")
  end)

  it("tells a node that leaves from one that fails, and takes it back after a restart", function()
    for seed = 1, 5 do
      local nodes = start(6, seed)
      nodes:run(3)
      assert(nodes:ask("n1", { type = "leave" }))
      nodes:kill("n1")
      nodes:run(20)
      assert_all(nodes, "n1", "left", { "n1" }, "n1")
      for _, id in ipairs({ "n0", "n2", "n3", "n4", "n5" }) do
        assert.not_matches("dead", json.encode(nodes:ask(id, { type = "view", id = id }).changes))
      end
      nodes:start("n1")
      nodes:run(10)
      assert_all(nodes, "n1", "state", "alive")
    end
  end)

  it("never suspects a node that has left, unless a message is lost", function()
    for seed = 1, 12 do
      local nodes = start(12, seed)
      nodes:run(3)
      assert(nodes:ask("n0", { type = "leave" }))
      nodes:kill("n0")
      nodes:run(10)
      assert_all(nodes, "n0", "changes", { "n0 left" }, "n0")
    end
  end)

  it("logs an error in a callback, and goes on as without it", function()
    local nodes = testing.start([[
      local json, node = require "hearsay.json", require "hearsay"
      local detector, changes = require("hearsay.swim").start(), json.array()
      detector:set_metadata("east")
      detector:on_metadata(function() error("of metadata") end)
      detector:on_change(function() error("of a state") end)
      detector:on_change(function(id, state) table.insert(changes, id .. " " .. state) end)
      node.on("leave", function() return { type = "leave_ok", ok = detector:leave() } end)
      node.on("view", function() return { type = "view_ok", changes = changes } end)
    ]], { nodes = 3, latency = 10, strict = false })
    nodes:run(10)
    assert.is_true(assert(nodes:ask("n1", { type = "leave" })).ok)
    nodes:kill("n1")
    nodes:run(20)
    assert_all(nodes, "n1", "changes", { "n1 left" }, "n1")
    assert.matches("of metadata.*of a state", nodes:log("n0"))
  end)

  it("says so if nobody confirms a leave, and tells the others once it can", function()
    local nodes = start(3, 1)
    nodes:isolate("n1")
    assert.equal(0, select(2, nodes:ask("n1", { type = "leave" }, 10)).code)
    nodes:run(10)
    nodes:heal()
    nodes:run(30)
    assert_all(nodes, "n1", "state", "left")
    assert(start(1, 1):ask("n0", { type = "leave" }))
  end)

  it("lets a node leave that others know in a higher incarnation", function()
    local nodes = start(2, 1)
    for i = 1, 5 do
      nodes:ask("n1", { type = "set", value = i })
    end
    nodes:run(3)
    nodes:restart("n1")
    assert(nodes:ask("n1", { type = "leave" }))
    assert_all(nodes, "n1", "state", "left")
  end)

  it("spreads metadata, reports each change once, and keeps that of the dead", function()
    local nodes = start(5, 1)
    nodes:ask("n1", { type = "set", value = { zone = "east" } })
    nodes:ask("n1", { type = "set", value = { zone = "east" } })
    nodes:run(5)
    assert_all(nodes, "n1", "changes", { 'n1={"zone":"east"}' })
    nodes:kill("n1")
    nodes:run(15)
    assert_all(nodes, "n1", "state", "dead", "n1")
    assert_all(nodes, "n1", "metadata", { zone = "east" }, "n1")
  end)

  it("replaces the metadata of an earlier life, also by less or by none", function()
    for seed, value in ipairs({ "a", "z", false }) do
      local nodes = start(6, seed)
      nodes:ask("n1", { type = "set", value = "m" })
      nodes:run(15)
      nodes:restart("n1")
      nodes:ask("n1", { type = "set", value = value or nil })
      nodes:run(15)
      assert_all(nodes, "n1", "metadata", value or nil)
    end
  end)

  it("keeps its messages within the longest line", function()
    local nodes = start(8, 1, { args = { "x" }, max_line = 1024 })
    nodes:run(20)
    for _, id in ipairs(nodes.ids) do
      assert_all(nodes, id, "state", "alive")
      assert.equal(200, #nodes:ask("n0", { type = "view", id = id }).metadata)
    end
  end)

  it("refuses large metadata, and keeps the earlier one", function()
    local nodes = start(1, 1)
    nodes:ask("n0", { type = "set", value = 1 })
    assert.matches("at most 256 bytes of JSON, got 302",
      nodes:ask("n0", { type = "set", value = ("x"):rep(300) }).why)
    assert_all(nodes, "n0", "metadata", 1)
  end)
end)
