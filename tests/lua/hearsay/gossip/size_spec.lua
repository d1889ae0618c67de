-- #slow
-- Gossip with much data, long outages, slow links and small transports.

local outage_lab = dofile("tests/lua/hearsay/gossip/outage_lab.lua")
local shell = dofile("tests/helpers/shell.lua")

local LONGEST = 65536 + 2048 -- the values, and a digest or other fields
local OR_SET = "tests/lua/fixtures/or_set.lua"

local function is_valid(arguments)
  local output = shell.output(("./sim test %s --seed 1 --store build/size_spec"):format(arguments))
  assert(output:find("✔ VALID"), output)
end

local function scramble(nodes, part)
  for _, fault in ipairs({ "loss", "duplicate", "reorder" }) do
    nodes.world:fault(fault, part)
  end
end

for _, command in ipairs(outage_lab.NODES) do
  describe(command, function()
    it("repairs a long outage in bounded messages, for a few times the bytes needed", function()
      local nodes = outage_lab.start(command)
      local ratio = nodes:outage(100, 2, 8000)
      assert(ratio < 3 and nodes.longest <= LONGEST, ratio .. " " .. nodes.longest)
    end)

    it("catches up on a slow link with heavy values", function()
      is_valid(command .. " -w " .. (command:find("g_set") and "g-set" or "broadcast")
        .. " --node-count 3 --network tests/lua/fixtures/slow_link.lua --payload 5kB --rate 10 "
        .. "--time-limit 60 --faults partition:n2@2-42")
    end)

    it("sends a large value alone, and refuses one that the transport cannot carry", function()
      local nodes = outage_lab.start(command, { max_line = 4096, strict = false })
      assert.error_matches(function() nodes:add("n1", 5000) end, "%(12%): a value of 5002 bytes")
      for _, bytes in ipairs({ 8, 3000, 8 }) do
        nodes:add("n1", bytes)
      end
      nodes:pass(10)
      assert.same({ 3, 3 }, { nodes:size("n1"), nodes:size("n2") })
    end)

    it("splits messages through loss, duplicates, reordering and a restart", function()
      for seed = 1, 2 do
        local nodes = outage_lab.start(command, { max_line = 8192, seed = seed })
        scramble(nodes, 0.2)
        for i = 1, 200 do
          nodes:add("n" .. i % 2, 400)
          if i % 70 == 0 then
            nodes:pass(3)
            nodes:restart("n2")
          end
        end
        nodes:pass(3)
        scramble(nodes, 0)
        nodes:pass(15)
        assert.same({ 200, 200, 200 }, { nodes:size("n0"), nodes:size("n1"), nodes:size("n2") })
      end
    end)
  end)
end

for i = 1, 4 do
  it(outage_lab.NODES[i] .. " refills a node that restarts in an idle cluster", function()
    local nodes = outage_lab.start(outage_lab.NODES[i])
    nodes:add("n0")
    nodes:pass(30)
    nodes:restart("n2")
    nodes:pass(10)
    assert.equal(1, nodes:size("n2"))
  end)
end

it("a new hub is not sent the values that it has", function()
  local nodes = outage_lab.start("challenges/broadcast_3d.lua")
  nodes:outage(10, 20, 4000)
  nodes:kill("n0")
  nodes:add("n2")
  assert(nodes:pass(10) < 50000)
  assert.equal(201, nodes:size("n1"))
end)

it("anti-entropy pays for the difference, and not for the set", function()
  assert(outage_lab.repair(100000, 100) < 30000)
end)

it("gossipsub spreads the values that come before its first heartbeat", function()
  for graph in ("star line tree4 grid"):gmatch("%S+") do
    is_valid("challenges/broadcast_3d.lua policy=gossipsub --time-limit 3 topology=" .. graph)
  end
end)

describe("a large replica", function()
  local function filled(options)
    local nodes = outage_lab.start(OR_SET, options)
    nodes:outage(4, 50, 1000)
    nodes:pass(10)
    return nodes
  end

  it("sends bounded messages, and then only its changes", function()
    local nodes = filled()
    nodes:ask("n1", { type = "remove" })
    nodes:add("n0")
    nodes:add("n0")
    assert(nodes:pass(20) < 15000 and nodes.longest <= LONGEST)
    assert.same({ 201, 0 }, { nodes:size("n2"), nodes:pass(20) })
  end)

  it("refills a restarted node on a bad network", function()
    local nodes = filled({ max_line = 65536 })
    nodes:ask("n0", { type = "add", element = ('é",'):rep(5000) })
    scramble(nodes, 0.2)
    for _ = 1, 2 do
      nodes:restart("n2")
      nodes:pass(6)
    end
    scramble(nodes, 0)
    nodes:pass(20)
    assert.same({ 201, 0 }, { nodes:size("n2"), nodes:pass(20) })
  end)
end)
