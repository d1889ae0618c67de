-- The three stages of a node: load, start and serve.
local node_lab = dofile("tests/lua/hearsay/node_lab.lua")
local testing = require "hearsay.testing"

local sh = dofile("tests/helpers/shell.lua").open(teardown)

-- A counter that lives in lin-kv. Its on_init, on the script's third line, is `init`.
---@param init string
---@param options? table
local function start_counter(init, options)
  return testing.start(sh:write("counter.lua", ([[local node = require "hearsay"
    local kv, count, known = require "hearsay.kv", 0, node.condition()
    node.on_init(function() %s end)
    node.on("add", function(msg)
      count = count + msg.body.delta
      assert(kv.lin:write(node.id, count))
      return { type = "add_ok" }
    end)
    node.on("read", function() return { type = "read_ok", value = count } end)
    node.on("ping", function() return { type = "ping_ok" } end)
    node.on("topology", function() known:notify() return { type = "topology_ok" } end)
  ]]):format(init)), options)
end

local READ = { type = "read" }

-- What the node has last told its host about its start.
local function health(nodes)
  local outage, lag = nodes.world:declarations("outage")[1], nodes.world:declarations("lag")[1]
  return outage and outage.why or lag.is_behind and "behind" or "healthy"
end

describe("a client's request", function()
  it("waits until on_init has loaded the state", function()
    local nodes = start_counter("count = assert(kv.lin:read(node.id, 0))", { latency = 50 })
    assert(nodes:ask("n0", { type = "add", delta = 100 }))
    nodes:restart("n0")
    assert(nodes:ask("n0", { type = "add", delta = 1 }))
    nodes:restart("n0")
    assert.equal(101, nodes:ask("n0", READ).value)
  end)

  it("waits for the last of several functions, and finds a handler that it registers", function()
    local nodes = node_lab.start([[
      node.on_init(function() node.sleep(1) end)
      node.on_init(function()
        node.sleep(2)
        node.on("late", function() return { type = "late_ok" } end)
      end)]])
    assert.equal("behind", health(nodes))
    assert.equal("late_ok", nodes:ask("n0", { type = "late" }).type)
    assert.equal("healthy", health(nodes))
  end)

  it("gets error 10 after its wait, if it has no handler", function()
    local nodes = start_counter("node.sleep(1)", { strict = false })
    local _, err = nodes:ask("n0", { type = "other" })
    assert.equal(10, err.code)
    assert.matches('no handler for message type "other"', nodes:log("n0"), 1, true)
  end)

  it("gets error 11 with the line that waits, and is served once that has returned", function()
    local nodes = start_counter("\nnode.sleep(5)", { strict = false })
    local _, err = nodes:ask("n0", { type = "add", delta = 1 })
    assert.equal(11, err.code)
    assert.matches("^on_init has not returned from .*:4%. If it is a loop, give it to node%.spawn",
      err.text)
    assert.matches("^on_init has not returned", health(nodes))
    assert.equal(0, nodes:ask("n0", READ).value)
    assert.equal("healthy", health(nodes))
  end)

  it("gets error 11 for good if on_init raises after a wait", function()
    for _, raise in ipairs({ 'error("no state")', "error()" }) do
      local nodes = start_counter("node.sleep(0.1) " .. raise, { strict = false })
      for _ = 1, 2 do -- the first request is waiting when the error comes
        local _, err = nodes:ask("n0", READ)
        assert.equal(11, err.code)
        assert.matches("the start failed", err.text)
      end
      assert.matches("^the start failed", health(nodes))
    end
  end)
end)

describe("a start that does not end well", function()
  it("is reported without a request", function()
    local nodes = start_counter("while true do node.sleep(1) end", { strict = false })
    nodes:run(4)
    assert.matches("^on_init has not returned", health(nodes))
  end)

  it("stops the timers and tasks, which could store a state that was never loaded", function()
    for _, wait in ipairs({ "", "node.sleep(0.1)" }) do
      local nodes = start_counter([[node.every(1, function() node.log("timer") end)
        node.spawn(function() node.sleep(1) node.log("task") end)
        ]] .. wait .. ' error("no state")', { strict = false, init = false })
      nodes:ask("n0", { type = "init", node_id = "n0", node_ids = nodes.ids })
      nodes:run(5)
      assert.is_nil(nodes:log("n0"):match("timer\n") or nodes:log("n0"):match("task\n"))
      assert.equal(11, select(2, nodes:ask("n0", READ)).code)
    end
  end)

  it("lets the other nodes of Raft elect another leader", function()
    local nodes = testing.start(sh:write("leader.lua", [[local node = require "hearsay"
      local group = require("hearsay.raft").start { apply = function() end,
        state = require("hearsay.dict").new() }
      node.on_init(function()
        node.sleep(1)
        assert(node.id ~= "n0")
      end)
      node.on("write", function() return group:change(1) and { type = "write_ok" } end)]]),
      { nodes = 3, latency = 5, strict = false })
    nodes:run(10)
    assert(nodes:ask("n1", { type = "write" }))
  end)
end)

describe("on_init may wait for", function()
  it("the topology", function()
    assert(start_counter("known:wait()", { nodes = 2, topology = "line" }):ask("n0", READ))
  end)

  it("peers that are starting too", function()
    assert(start_counter([[for _, id in ipairs(node.peers) do
        while not node.rpc(id, { type = "ping" }) do node.sleep(0.1) end
      end]], { nodes = 3 }):ask("n0", READ))
  end)

  it("node.all_started", function()
    local nodes = start_counter("repeat node.sleep(0.1) until node.all_started()", { nodes = 2 })
    assert(nodes:ask("n0", READ))
  end)
end)

describe("a function that the main part spawns", function()
  it("starts after on_init, and holds no client up", function()
    local reply = node_lab.answer([[
      local order = {}
      node.spawn(function()
        table.insert(order, "task of " .. node.id)
        while true do node.sleep(1) end
      end)
      node.on_init(function() table.insert(order, "on_init") end)
      node.on("go", function() return { type = "go_ok", order = order } end)]])
    assert.same({ "on_init", "task of n0" }, reply.order)
  end)
end)

describe("an error of the network in on_init", function()
  for _, init in ipairs({ "assert(kv.lin:read('missing'))", "return kv.lin:read('missing')" }) do
    it("is a script error, and the node does not serve: " .. init, function()
      local nodes = start_counter(init, { strict = false })
      assert.equal(11, select(2, nodes:ask("n0", READ)).code)
      assert.matches("counter.lua:3: on_init failed: key", nodes:log("n0"))
      assert.error(function() start_counter(init):run(1) end)
    end)
  end
end)

it("requests that wait leave on_init some coroutines", function()
  local nodes = dofile("tests/lua/hearsay/limits_lab.lua").start({ "--max-tasks", "40" },
    sh:write("slow.lua", [[local node = require "hearsay"
      node.on_init(function() node.sleep(1) node.spawn(node.sleep, 1) end)
      node.on("read", function() return { type = "read_ok" } end)]]), { strict = false })
  for _ = 1, 100 do
    nodes:tell("n0", READ)
  end
  nodes:run(2)
  assert(nodes:ask("n0", READ))
end)
