-- While on_init lacks an answer from a service, the timers and the messages of peers wait too.

local testing = require "hearsay.testing"

local sh = dofile("tests/helpers/shell.lua").open(teardown)

-- n0 has a total that lives in lin-kv, and the other nodes forward to it.
local function start(main_part)
  local nodes = testing.start(sh:write("total.lua", [[
    local kv, node, total = require "hearsay.kv", require "hearsay", 0
    local heard = node.condition()
    local function load()
      repeat total = kv.lin:read("total", 0) until total
    end
    local function greet()
      for _, id in ipairs(node.peers) do
        while not node.rpc(id, { type = "ping" }) do end
      end
    end
    node.on("ping", function() heard:notify() return { type = "ok" } end)
    node.on("add", function(msg)
      if node.id ~= "n0" then
        return node.rpc("n0", { type = "add", delta = msg.body.delta }, 4)
      end
      total = (total or 0) + msg.body.delta
      assert(kv.lin:write("total", total))
      return { type = "ok", total = total }
    end)
    ]] .. main_part), { nodes = 2, latency = 5 })
  nodes:run(6)
  assert.equal(100, assert(nodes:ask("n0", { type = "add", delta = 100 })).total)
  return nodes
end

local function restart(nodes, lost_reads)
  nodes:kill("n0")
  nodes:run(1)
  for _ = 1, lost_reads do
    nodes:drop("n0", "lin-kv", "read")
  end
  nodes:start("n0")
end

for lost_reads = 0, 2 do
  it(("a peer's request waits for a load that loses %d reads"):format(lost_reads), function()
    local nodes = start("node.on_init(load)")
    restart(nodes, lost_reads)
    assert.equal(101, nodes:ask("n1", { type = "add", delta = 1 }).total)
  end)
end

it("a peer's request gets error 11 after 3 s", function()
  local nodes = start("node.on_init(load)")
  restart(nodes, 5)
  assert.equal(11, select(2, nodes:ask("n1", { type = "add", delta = 1 })).code)
  nodes:run(3)
  assert.equal(101, nodes:ask("n1", { type = "add", delta = 1 }).total)
end)

it("a timer waits for the load", function()
  local nodes = start([[node.on_init(load)
    node.every(0.5, function() if node.id == "n0" then kv.lin:write("total", total or 0) end end)]])
  restart(nodes, 5)
  nodes:run(10)
  assert.equal(100, nodes:ask("n0", { type = "add", delta = 0 }).total)
end)

describe("a node starts if it", function()
  local PINGS = 'node.every(1, function() node.send(node.peers[1], { type = "ping" }) end) '
  for name, main_part in pairs({
    ["loads, and then greets"] = "node.on_init(function() load() greet() end)",
    ["greets, and then loads"] = "node.on_init(function() greet() load() end)",
    ["loads and greets at once"] = "node.on_init(load) node.on_init(greet)",
    ["gives up on the service, and waits for a peer"] = PINGS
      .. 'node.on_init(function() kv.lin:read("total", 0) heard:wait() end)',
    ["polls without a pause for a key that its own timer writes"] = [[
      local key = "up " .. node.random(1 << 40)
      node.every(1, function() kv.lin:write(key, 1) end)
      node.on_init(function() while not kv.lin:read(key) do end end)]],
  }) do
    it(name, function()
      local nodes = start(main_part)
      restart(nodes, 1)
      nodes:run(10)
      assert(nodes:ask("n0", { type = "add", delta = 1 }))
    end)
  end
end)
