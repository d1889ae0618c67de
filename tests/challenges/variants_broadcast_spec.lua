-- #slow
-- The other ways to broadcast: they cost what their headers say, and break where they say so.

local bench = dofile("tests/helpers/bench.lua")
local testing = require "hearsay.testing"

local N = 25
local TASK = "--node-count 25 --rate 100 --time-limit 20 --latency 100 --availability total "

-- At most: messages per operation, the median and the most milliseconds until a value is stable,
-- and how many messages a second an idle cluster sends. The landing check measures each script only
-- with its default arguments.
local VARIANTS = {
  { "tree4_queue", 25.5, 420, 520, 0 },
  { "star_retry", 25.5, 200, 220, 0 },
  { "buffered", 2.8, 320, 600, 0 },
  { "buffered.lua graph=grid window=0.5 jitter=0.5", 2, 1800, 4000, 0 },
  { "direct_backup", 13.3, 100, 110, N / 3 },
  { "plumtree", 17, 400, 600, 0 },
  { "anti_entropy", 2.2, 2000, 4500, N / 0.5 },
  { "push_pull", 1.8, 1800, 4500, 2 * N / 0.5 },
  { "push_pull.lua window=2", 0.5, 7000, 12000, 2 * N / 2 },
}

local GREETINGS = 12 * N -- messages with which the nodes meet, once

local function path(name)
  return "challenges/variants/broadcast_" .. name .. (name:find(".lua") and "" or ".lua")
end

for _, variant in ipairs(VARIANTS) do
  local name, messages, median, most, idle = table.unpack(variant)
  local script = path(name)

  describe(script, function()
    local tier = name:find(" ") and " #full" or ""

    it("brings values everywhere in time, at its price" .. tier, function()
      local run = bench.valid(script, TASK)
      local per_op, middle, latest = bench.figures(run)
      bench.at_most(messages, per_op, "messages per operation", run)
      bench.at_most(median, middle, "the median", run)
      bench.at_most(most, latest, "the most", run)
      local function idle_messages(seconds)
        return bench.run(script, "--node-count 25 --rate 0 --latency 100 --time-limit " .. seconds)
          .results.net.servers["msg-count"]
      end
      local at_start = idle_messages(1) -- and 10 s for the final reads
      assert(at_start <= 1.1 * 11 * idle + GREETINGS, at_start)
      assert.near(70 * idle, idle_messages(71) - at_start, 7 * idle)
    end)

    it("loses nothing in partitions, nor where messages are lost, doubled or late", function()
      for seed, faults in ipairs({ "partition", "loss,duplicate,reorder", "partition" }) do
        bench.valid(script, ("--node-count %d --rate 50 --time-limit 15 --latency 100 --nemesis %s "
          .. "--nemesis-interval %d --seed %d"):format(2 * seed, faults, 1 + seed, seed))
      end
      bench.valid(script, "--node-count 1 --rate 20 --time-limit 5")
    end)
  end)
end

describe("a plain form", function()
  local shell = dofile("tests/helpers/shell.lua")
  local sh = shell.open(teardown)

  for _, case in ipairs({ { "3c", "plain_retry", "" }, { "3d", "plain_rounds", "window=0.1" },
    { "3e", "plain_rounds", "" } }) do
    it(("passes %s and partitions, in 50 lines at most"):format(case[1]), function()
      local ran = sh:run(("./sim challenge %s %s %s --seeds 1"):format(case[1], path(case[2]),
        case[3]))
      assert.equal(0, ran.status, ran.out)
      bench.valid(path(case[2]), "--node-count 5 --rate 20 --time-limit 15 --latency 100 "
        .. "--nemesis partition,loss,reorder --nemesis-interval 2")
      assert.is_true(select(2, shell.read(path(case[2])):gsub("\n", "")) <= 50)
    end)
  end

  for arguments, limit in pairs({ [""] = 2000, [" window=0.1"] = 600 }) do
    it(("of rounds stays below %d ms on a slow, busy machine"):format(limit), function()
      local run = bench.valid(path("plain_rounds") .. arguments, "--node-count 25 --rate 100 "
        .. "--time-limit 5 --latency 130 --nemesis pause --nemesis-interval 0.03")
      bench.at_most(limit, run.results.workload["stable-latencies"]["1"], "the max latency", run)
    end)
  end

  for _, name in ipairs({ "plain_retry", "plain_rounds" }) do
    it(name .. " needs no topology message, as on real machines", function()
      local nodes = testing.start(path(name), { nodes = 3 })
      assert(nodes:ask("n1", { type = "broadcast", message = 7 }))
      nodes:run(5)
      assert.same({ 7 }, nodes:ask("n2", { type = "read" }).messages)
    end)
  end
end)

local function count(nodes, id)
  return #nodes:ask(id, { type = "read" }).messages
end

describe("a star", function()
  it("needs its hub", function()
    for _, name in ipairs({ "buffered", "star_retry" }) do
      local nodes = testing.start(path(name), { nodes = 4, latency = 10 })
      nodes:isolate("n0")
      nodes:ask("n1", { type = "broadcast", message = 7 })
      nodes:run(20)
      assert.equal(0, count(nodes, "n2"))
      nodes:heal()
      nodes:eventually(5, function() return count(nodes, "n2") == 1 end)
    end
  end)

  it("with time-outs that grow without a cap comes too late after a long partition", function()
    for argument, is_valid in pairs({ [""] = true, [" uncapped"] = false }) do
      local run = bench.run(path("star_retry") .. argument,
        "--node-count 5 --rate 20 --time-limit 45 --latency 100", function(world)
          for i = 1, 4 do
            world:after(1, function()
              world:cut("n0", "n" .. i)
              world:cut("n" .. i, "n0")
            end)
          end
          world:after(41, function() world:heal() end)
        end)
      assert.equal(is_valid, run.results["valid?"])
    end
  end)
end)

describe("the breaker of tree4_queue", function()
  it("lets one request a second through to a neighbour that does not answer", function()
    local nodes = testing.start(path("tree4_queue"), { nodes = 2, latency = 10 })
    nodes:cut({ "n0" }, { "n1" })
    for i = 1, 10 do
      nodes:ask("n0", { type = "broadcast", message = i })
    end
    nodes:run(2)
    nodes:sent()
    nodes:run(30)
    assert.near(22, #nodes:sent(), 8) -- one each second, after 0.5 s of waiting for it
    nodes:heal()
    nodes:eventually(3, function() return count(nodes, "n1") == 10 end)
  end)
end)

describe("the backup of direct_backup", function()
  it("brings values past a cut, and to a restarted node", function()
    local nodes = testing.start(path("direct_backup"), { nodes = 4, latency = 10 })
    nodes:cut({ "n0" }, { "n1" })
    nodes:ask("n0", { type = "broadcast", message = 7 })
    nodes:eventually(60, function() return count(nodes, "n1") == 1 end)
    nodes:restart("n2")
    nodes:eventually(60, function() return count(nodes, "n2") == 1 end)
  end)
end)
