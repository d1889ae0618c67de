-- #slow
-- The simulator produces the orders of events that ./node can: tasks after a batch of messages.

local testing = require "hearsay.testing"

local SCRIPT = [[
  local node = require "hearsay"
  local order = {}
  node.on("step", function(msg)
    table.insert(order, msg.body.name)
    node.spawn(function()
      table.insert(order, msg.body.name:upper())
      node.spawn(function() table.insert(order, ".") end)
    end)
  end)
  node.on("order", function() return { type = "order_ok", order = table.concat(order) } end)
]]

-- The order of each seed, and the set of them. Small letters are messages, capitals their tasks.
local function orders(options, send)
  local list, set = {}, {}
  for seed = 1, 40 do
    local nodes = testing.start(SCRIPT, { seed = seed, batch_time = options.batch_time })
    send(nodes)
    nodes:run(1)
    list[seed] = nodes:ask("n0", { type = "order" }).order
    set[list[seed]] = true
  end
  return list, set
end

local function during_a_pause(nodes)
  nodes:pause("n0")
  for _, name in ipairs({ "a", "b" }) do
    nodes:tell("n0", { type = "step", name = name })
    nodes:run(0.01)
  end
  nodes:resume("n0")
end

local function a_millisecond_apart(nodes)
  for _, name in ipairs({ "a", "b" }) do
    nodes:tell("n0", { type = "step", name = name })
    nodes:run(0.001)
  end
end

describe("a simulated node", function()
  it("takes the messages of a pause in one batch or in several, by the seed", function()
    local list, set = orders({}, during_a_pause)
    assert.same({ ["abAB.."] = true, ["aAb.B."] = true, ["aA.bB."] = true }, set)
    assert.same(list, (orders({}, during_a_pause)))
  end)

  it("refuses a line that is longer than its --max-line", function()
    local cluster = assert(require("sim.run.cluster").new({ command = { "challenges/echo_1.lua" },
      nodes = { "n0" }, seed = 1, limits = { "--max-line", "2000" } }))
    assert(cluster:init())
    local is_answered = {}
    for i, length in ipairs({ 2000, 100 }) do
      cluster:client():request("n0", { type = "echo", echo = ("x"):rep(length) }, 1,
        function(reply) is_answered[i] = reply ~= nil end)
    end
    assert(cluster.world:run(2))
    assert.same({ false, true }, is_answered)
    assert.matches("longer than 2000 bytes", cluster.world:log("n0"))
  end)

  it("runs its tasks at once when no other message waits", function()
    assert.same({ ["aA.bB."] = true }, select(2, orders({}, a_millisecond_apart)))
  end)

  it("takes later messages before its tasks on a busy machine", function()
    local _, set = orders({ batch_time = 10 }, a_millisecond_apart)
    assert.same({ ["abAB.."] = true, ["aAb.B."] = true, ["aA.bB."] = true }, set)
  end)
end)
