-- #slow
-- Properties of the two breakdowns that hold for any program, under any faults.

local bench = dofile("tests/helpers/bench.lua")
local breakdown = require "sim.show.breakdown"
local format = require "sim.base.format"
local json = require "hearsay.json"
local runs = require "sim.run"

local PROGRAMS = { "challenges/broadcast_3b.lua", "challenges/broadcast_3c.lua",
  "challenges/broadcast_3d.lua", "challenges/broadcast_3e.lua topology=ring",
  "challenges/variants/broadcast_plumtree.lua", "challenges/variants/broadcast_anti_entropy.lua",
  "tests/sim/costly/pull.lua", "tests/sim/costly/ack_each.lua",
  "tests/sim/costly/codec.lua codec=string" }
local CONDITIONS = { "", "--nemesis partition", "--nemesis loss,duplicate", "--nemesis kill,pause",
  "--nemesis hold,reorder --latency-dist exponential", "--network world --payload 10kB" }
local CLASSES = { "new", "resent", "sent-back", "duplicate", "without-values" }

local function options(seed, condition)
  return ("-w broadcast --rate 20 --time-limit 3 --nemesis-interval 1 --node-count %d --seed %d ")
    :format(3 + seed % 7, seed)
    .. (condition:find("network") and "" or "--latency 30 ") .. condition
end

local function check_counts(run)
  local total = 0
  for _, row in ipairs(run.results.spread["message-types"]) do
    total = total + row.sent
    local classified = row.undelivered
    for _, class in ipairs(CLASSES) do
      classified = classified + (row[class] or 0)
    end
    bench.expect(row.undelivered >= 0 and (not row.new or classified == row.sent), run)
  end
  assert.equal(run.results.net.servers["msg-count"], total, run.command)
end

local function check_times(run)
  local spread = run.results.spread
  bench.expect(spread["time-breakdown"], run)
  for name, point in pairs({ typical = "0.5", slowest = "1" }) do
    local delay = spread["time-breakdown"][name]
    assert.near(delay["total-ms"], delay["network-ms"] + delay["waiting-ms"] + delay["dropped-ms"],
      1e-6, run.command)
    bench.expect(math.min(delay["network-ms"], delay["waiting-ms"], delay["dropped-ms"]) >= 0, run)
    bench.expect(run.faults[1] or delay["dropped-ms"] == 0, run)
    local waited_ms = 0
    for _, wait in ipairs(delay.waits) do
      waited_ms = waited_ms + wait.ms
      bench.expect(wait.ms > 0 and (wait["earlier-ms"] or 0) <= wait.ms, run)
    end
    assert.near(delay["waiting-ms"], waited_ms, 1e-6, run.command)
    local total_ms = delay["missed-nodes"] == 0 and delay["total-ms"] or nil
    assert.equal((spread["all-ms"] or {})[point], total_ms, run.command)
  end
  for _, row in ipairs((breakdown.time_table(spread) or { rows = {} }).rows) do
    local line, total, parts = table.concat(row.cells, " "), nil, 0
    for digits in line:gsub(",", ""):gmatch("([%d.]+) ms") do
      total, parts = total or tonumber(digits), parts + (total and tonumber(digits) or 0)
    end
    assert.near(total or 0, parts, 1e-9, line)
  end
end

local function check_widths(spread)
  for _, width in ipairs({ 40, 60, 80 }) do
    for _, render in ipairs({ breakdown.time, breakdown.messages }) do
      for _, line in ipairs(render(spread, { room = width - 2 })) do
        assert.is_true(format.columns(line) <= width - 2, line)
      end
    end
  end
end

describe("the parts of the time add up, and the types add up to all messages:", function()
  for i, program in ipairs(PROGRAMS) do
    it(program, function()
      local traced = 0
      for k, condition in ipairs(CONDITIONS) do
        local run = bench.run(program, options(10 * i + k, condition))
        check_counts(run)
        check_widths(run.results.spread)
        if not run.results.spread.untraced and run.results.spread["value-count"] > 0 then
          traced = traced + 1
          check_times(run)
        end
      end
      assert.equal(program:find("codec") == nil, traced > #CONDITIONS / 2)
    end)
  end
end)

-- Sends random values to random nodes, so it has every class of message.
local CHATTER = [[
local list, have = json.array(), {}
local function add(v) if not have[v] then have[v], list[#list + 1] = true, v end end
node.every(0.05, function()
  local values = json.array()
  for i = 1, list[1] and node.random(4) - 1 or 0 do values[i] = list[node.random(#list)] end
  node.send(node.peers[node.random(#node.peers)], { type = "news", values = values })
end)
node.on("news", function(msg) for _, v in ipairs(msg.body.values) do add(v) end end)
node.on("topology", function() return { type = "topology_ok" } end)
node.on("broadcast", function(msg) add(msg.body.message) return { type = "broadcast_ok" } end)
node.on("read", function() return { type = "read_ok", messages = list } end)
]]

-- Classifies CHATTER's messages from the journal, by the definitions of the manual.
local function classes_in(journal)
  local counts = { new = 0, resent = 0, ["sent-back"] = 0, duplicate = 0, ["without-values"] = 0 }
  local source, is_delivered, is_counted = {}, {}, {}
  for line in journal:gmatch("[^\n]+") do
    local event = json.decode(line)
    local src, dest, body = event.message.src, event.message.dest, event.message.body
    if event.event == "recv" and body.type == "broadcast" then
      source[dest .. " " .. body.message] = src
    elseif event.event == "recv" and body.type == "news" and not is_counted[event.id] then
      local has = {}
      for _, v in ipairs(body.values) do
        local copy = src .. " " .. dest .. " " .. v
        has[not source[dest .. " " .. v] and "new" or is_delivered[copy] and "resent"
          or source[src .. " " .. v] == dest and "sent-back" or "duplicate"] = true
        source[dest .. " " .. v], is_delivered[copy] = source[dest .. " " .. v] or src, true
      end
      local class = has.new and "new" or has.duplicate and "duplicate"
        or has["sent-back"] and "sent-back" or has.resent and "resent" or "without-values"
      counts[class], is_counted[event.id] = counts[class] + 1, true
    end
  end
  return counts
end

describe("measuring", function()
  for seed, condition in ipairs({ "", "--nemesis partition,loss,duplicate,reorder" }) do
    it("gives the classes that the journal gives " .. condition, function()
      local run = bench.run(CHATTER, options(seed, condition), function(world) world:journal() end)
      for class, count in pairs(classes_in(run.journal)) do
        assert.is_true(count > 0, class)
        assert.equal(count, run.results.spread["message-types"][1][class], class)
      end
    end)
  end

  it("does not change a run", function()
    local faults = "--nemesis partition,hold,pause"
    local run = bench.run("challenges/broadcast_3e.lua", options(1, faults))
    local unmeasured = assert(runs.make(run.opts, { without_spread = true }))
    assert.same({ run.fingerprint }, { unmeasured.fingerprint, unmeasured.spread })
  end)
end)
