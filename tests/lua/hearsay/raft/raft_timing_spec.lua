-- #slow
-- What a group has learnt in a disturbance must not harm it afterwards.

local testing = require "hearsay.testing"

local function start(seed)
  local nodes = testing.start("challenges/lin_kv.lua",
    { nodes = 3, seed = seed, latency = 1, args = { durable = true }, strict = true })
  nodes:run(2)
  return nodes
end

local function write(nodes, id)
  return nodes:ask(id, { type = "write", key = 1, value = 1 }, 30)
end

describe("a leader with a slow disk", function()
  it("stays, and is replaced as soon as any other when it dies", function()
    local nodes = start(1)
    nodes.world:sync_time("n0", 2)
    for _ = 1, 150 do
      assert(write(nodes, "n1"))
    end
    assert.is_nil(nodes:log("n1"):find("in term 2"))
    nodes:kill("n0")
    local died_at = nodes:now()
    repeat until write(nodes, "n1")
    assert(nodes:now() - died_at < 1.5)
  end)
end)

describe("an idle group", function()
  -- Returns a table that counts the failures of some writes at once.
  local function burst(nodes, id, count)
    local failed = { count = 0 }
    for key = 1, count do
      nodes.cluster:client():request(id, { type = "write", key = key, value = 1 }, 5,
        function(reply) failed.count = failed.count + (reply and 0 or 1) end)
    end
    return failed
  end

  for _, waiting in ipairs({ 1, 80 }) do
    it(("takes a burst after %d requests have waited for an election"):format(waiting), function()
      local nodes = start(2)
      nodes:isolate("n0")
      burst(nodes, "n0", waiting)
      burst(nodes, "n1", waiting)
      nodes:run(2)
      nodes:heal()
      nodes:run(3)
      local at_n0, at_n1 = burst(nodes, "n0", 150), burst(nodes, "n1", 150)
      nodes:run(2)
      assert.same({ 0, 0 }, { at_n0.count, at_n1.count })
    end)
  end
end)

describe("a first burst of large changes", function()
  local function burst(nodes)
    local done = { count = 0 }
    for key = 1, 150 do
      nodes.cluster:client():request("n" .. key % 3,
        { type = "write", key = key, value = ("x"):rep(20000) }, 5,
        function(reply) done.count = done.count + (reply and 1 or 0) end)
    end
    return done
  end

  it("stalls a group on a slow link only for seconds", function()
    local nodes = start(1)
    for _, id in ipairs(nodes.ids) do
      nodes.world:uplink(id, 0, 125000)
    end
    burst(nodes)
    nodes:run(9)
    for _, id in ipairs(nodes.ids) do
      assert(write(nodes, id))
    end
  end)

  it("is done on a fast link", function()
    local nodes = start(1)
    local done = burst(nodes)
    nodes:run(0.5)
    assert.equal(150, done.count)
  end)
end)
