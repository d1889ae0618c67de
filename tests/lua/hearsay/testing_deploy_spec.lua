-- Clean stops, and restarts with another script or other arguments.
local testing = require "hearsay.testing"

local GREETER = [[
local node = require "hearsay"
local settings = node.parameters({ greeting = "hello" }, ...)
node.on("greet", function() return { type = "greet_ok", text = "%s " .. settings.greeting } end)
]]

-- `note` stores a value without a reply that would wait for the sync. `slow` takes its time.
local KEEPER = [[
local node, durable = require "hearsay", require "hearsay.durable"
local values = durable.keep("values", require("hearsay.seen").new())
node.on("note", function(msg) values:add(msg.body.value) end)
node.on("count", function() return { type = "count_ok", count = #values:values() } end)
node.on("slow", function(msg)
  node.sleep(msg.body.seconds)
  return { type = "slow_ok" }
end)
node.on("chatter", function()
  node.every(1, function() node.send("n1", { type = "note", value = 0 }) end)
end)
]]

local function saved(source)
  local base = os.tmpname()
  local file = assert(io.open(base .. ".lua", "w"))
  file:write(source)
  file:close()
  os.remove(base)
  return base .. ".lua"
end

describe("hearsay.testing", function()
  local old, new, keeper

  setup(function()
    old, new, keeper = saved(GREETER:format("old")), saved(GREETER:format("new")), saved(KEEPER)
  end)

  teardown(function()
    for _, path in ipairs({ old, new, keeper }) do
      os.remove(path)
    end
  end)

  local function greeting(nodes, id)
    return nodes:ask(id, { type = "greet" }).text
  end

  -- Sends a request after some seconds, and returns the table that gets its outcome.
  local function ask_later(nodes, seconds, id, body)
    local outcome = {}
    nodes.world:after(seconds, function()
      nodes.cluster:client():request(id, body, 20, function(reply, err)
        outcome.reply, outcome.err = reply, err
      end)
    end)
    return outcome
  end

  local function seconds_to_stop(nodes, id)
    local began = nodes:now()
    nodes:stop(id)
    return nodes:now() - began
  end

  it("gives only the named nodes another script, and keeps it in later restarts", function()
    local nodes = testing.start(old, { nodes = 3, args = { greeting = "hi" } })
    nodes:stop("n0", "n1")
    nodes:start("n0", "n1", { script = new })
    nodes:restart("n0")
    assert.same({ "new hi", "new hi", "old hi" },
      { greeting(nodes, "n0"), greeting(nodes, "n1"), greeting(nodes, "n2") })
  end)

  it("keeps a node's latest script when only its arguments change", function()
    local nodes = testing.start(old)
    nodes:restart("n0", { script = new, args = { greeting = "hi" } })
    nodes:restart({ "n0" }, { args = { "greeting=ho" } })
    assert.equal("new ho", greeting(nodes, "n0"))
    nodes:restart("n0", { args = {} })
    assert.equal("new hello", greeting(nodes, "n0"))
    nodes:restart("n0", { script = GREETER:format("source") })
    assert.equal("source hello", greeting(nodes, "n0"))
  end)

  it("raises if the new script does not load, and can then start the old one", function()
    local nodes = testing.start(old)
    assert.error_matches(function() nodes:restart("n0", { args = { greting = "hi" } }) end,
      "greting")
    nodes:start("n0")
    assert.equal("old hello", greeting(nodes, "n0"))
  end)

  it("refuses a wrong change or node before it stops anything", function()
    local nodes = testing.start(old, { nodes = 2 })
    assert.error_matches(function() nodes:restart("n0", { scripts = new }) end,
      "nodes:restart: unknown option scripts; known are args, script", nil, true)
    nodes:kill("n1")
    assert.error_matches(function() nodes:stop("n0", "n1") end, "expected a node that runs")
    assert.equal("old hello", greeting(nodes, "n0"))
  end)

  it("keeps the unsynced writes of a stopped node, which a kill may lose", function()
    local function count_after(halt, seed)
      local nodes = testing.start(keeper, { disk = true, sync_time = 5000, seed = seed })
      nodes:run(20)
      nodes:tell("n0", { type = "note", value = 7 })
      nodes:run(0.01)
      nodes[halt](nodes, "n0")
      nodes:start("n0")
      return nodes:ask("n0", { type = "count" }, 30).count
    end
    local stopped, killed = 0, 0
    for seed = 1, 5 do
      stopped, killed = stopped + count_after("stop", seed), killed + count_after("kill", seed)
    end
    assert.equal(5, stopped)
    assert.is_true(killed < 5)
  end)

  it("finishes the requests of a stopping node, and refuses new ones with error 11", function()
    local nodes = testing.start(keeper, { disk = true })
    local early = ask_later(nodes, 0, "n0", { type = "slow", seconds = 2 })
    local late = ask_later(nodes, 1, "n0", { type = "count" })
    nodes:run(0.5)
    assert.near(1.5, seconds_to_stop(nodes, "n0"), 0.05)
    nodes:run(0.01)
    assert.equal("slow_ok", assert(early.reply, early.err).type)
    assert.equal(11, late.err.code)
    nodes:start("n0")
    assert.equal(0, nodes:ask("n0", { type = "count" }).count)
  end)

  it("stops a node with peers once it has been idle for 3 s, and after 9 s at most", function()
    local nodes = testing.start(keeper, { nodes = 3, disk = true })
    assert.near(3, seconds_to_stop(nodes, "n2"), 0.05)
    nodes:tell("n0", { type = "chatter" })
    nodes:run(0.5)
    assert.near(9, seconds_to_stop(nodes, "n0"), 0.05)
  end)

  it("lets a Raft leader hand over, so that the others serve at once", function()
    local nodes = testing.start("challenges/lin_kv.lua", { nodes = 3, disk = true, latency = 5 })
    nodes:run(3)
    for _, id in ipairs(nodes.ids) do
      assert.is_true(seconds_to_stop(nodes, id) < 0.5)
      local began = nodes:now()
      assert(nodes:ask(id == "n0" and "n1" or "n0", { type = "write", key = 1, value = 2 }))
      assert.is_true(nodes:now() - began < 0.2)
      nodes:start(id)
      nodes:run(1)
    end
  end)
end)
