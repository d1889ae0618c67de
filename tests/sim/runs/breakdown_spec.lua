-- #slow
-- Where the time and the messages of a broadcast go, for programs whose mistakes are known.

local bench = dofile("tests/helpers/bench.lua")
local breakdown = require "sim.show.breakdown"
local lists = require "sim.base.lists"
local shell = dofile("tests/helpers/shell.lua")

local CHALLENGE = "-w broadcast --node-count 25 --rate 100 --time-limit 20 --latency 100 --seed 1"
local SHORT = "-w broadcast --node-count 25 --rate 30 --time-limit 4 --latency 100 --seed 1"

local function spread_of(script, options)
  return bench.run("tests/sim/costly/" .. script, options or SHORT).results.spread
end

local function type_of(spread, name)
  return lists.find(spread["message-types"], function(row) return row.type == name end)
end

local function shares(row)
  return { new = row.new / row.sent, resent = row.resent / row.sent,
    back = row["sent-back"] / row.sent }
end

local function text(render, spread)
  return table.concat(render(spread, {}), "\n")
end

describe("long names of types", function()
  it("stay distinct if they differ only at their ends", function()
    for _, name in ipairs({ "broadcast_batch", ("very_long_"):rep(4), ("é"):rep(40) }) do
      local rows = lists.map({ name, name .. "_ok" }, function(type)
        return { type = type, sent = 10000, new = 2000, resent = 2000, ["sent-back"] = 1000,
          duplicate = 2000, ["without-values"] = 2000, undelivered = 1000 }
      end)
      local lines = breakdown.messages({ ["message-types"] = rows }, {})
      assert.not_equal(lines[2], lines[3])
      assert.matches("^  %S+%.%.%S*_ok ", lines[3])
      assert.is_true(utf8.len(lines[3]) <= 78)
    end
  end)
end)

describe("the time of a value", function()
  local function slowest_under(fault)
    return spread_of("echoes.lua", SHORT .. " --faults " .. fault)["time-breakdown"].slowest
  end

  it("goes to the network in a deep graph", function()
    local spread = spread_of("deep_graph.lua", CHALLENGE)
    local typical = spread["time-breakdown"].typical
    assert.same({ 6, 600, 0 }, { typical.hops, typical["network-ms"], typical["dropped-ms"] })
    assert.matches("a typical value +770 ms +6 +600 ms +170 ms", text(breakdown.time, spread))
    local function under(limits)
      return table.concat(breakdown.time(spread, {}, limits), "\n")
    end
    assert.matches("The 600 ms in the network alone exceed the limit of 400 ms",
      under({ median = 400, most = 600 }))
    assert.matches("The 800 ms in the network alone exceed the limit of 700 ms",
      under({ median = 700, most = 700 }))
    assert.not_matches("alone", under({ median = 700 }))
  end)

  it("goes to waiting under a slow timer", function()
    local spread = spread_of("slow_timer.lua", CHALLENGE)
    assert.matches("a typical value +1,583 ms +2 +200 ms +1,383 ms", text(breakdown.time, spread))
    assert.not_matches("drops", text(breakdown.time, spread))
  end)

  it("is waiting while its message waits for a paused node", function()
    local slowest = slowest_under("pause:n3@1-3")
    assert.same({ "n3", 100 * slowest.hops, 0 },
      { slowest["last-node"], slowest["network-ms"], slowest["dropped-ms"] })
    assert.is_true(slowest["waiting-ms"] > 1500)
  end)

  it("is in the network while a fault holds its message back", function()
    local slowest = slowest_under("hold:n12/n3@1-1.8")
    assert.is_true(slowest["network-ms"] > 700)
    assert.equal(0, slowest["waiting-ms"])
  end)
end)

describe("time that a partition costs is not passed off as waiting:", function()
  -- The longest that a value can wait for the timers on one hop, in milliseconds.
  for script, timer in pairs({ ["slow_timer.lua"] = 1000, ["deep_graph.lua"] = 60,
    ["pull.lua"] = 400, ["early_retry.lua"] = 0, ["echoes.lua"] = 0, ["ack_each.lua"] = 100,
    ["endless_resend.lua"] = 300, ["attempt.lua"] = 0 }) do
    it(script, function()
      local spread = spread_of(script, "-w broadcast --node-count 13 --rate 10 --time-limit 8 "
        .. "--latency 100 --seed 1 --faults partition:n1+n2+n5@1-7")
      local slowest = spread["time-breakdown"].slowest
      assert.is_true(slowest["dropped-ms"] > 4000)
      assert.is_true(slowest["waiting-ms"] <= timer * slowest.hops)
      assert.matches("after drops", text(breakdown.time, spread))
      assert.is_true(spread["message-types"][1].undelivered > 0)
    end)
  end

  it("a value that never crosses it has no breakdown", function()
    local spread = spread_of("one_up_many_down.lua", SHORT .. " --faults partition:n1+n2@0-4")
    assert.matches("a typical value +never +it missed 2 nodes", text(breakdown.time, spread))
  end)
end)

describe("the messages of", function()
  for _, script in ipairs({ "early_retry.lua", "attempt.lua" }) do
    it(script .. " are half resent", function()
      local spread = spread_of(script)
      assert.same({ new = 0.5, resent = 0.5, back = 0 }, shares(type_of(spread, "push")))
      assert.matches("push_ok +[%d,]+ +replies without values\nResent: ",
        text(breakdown.messages, spread))
    end)
  end

  it("early_retry.lua are resent before a reply can come", function()
    assert.matches("resend came after 150 ms, and the mean round trip is 200 ms",
      text(breakdown.messages, spread_of("early_retry.lua")))
  end)

  it("echoes.lua are too many, in words that fit the table of saves", function()
    local run = bench.run("tests/sim/costly/echoes.lua", SHORT)
    run = require("sim.run.results").for_challenge(run, "3e")
    assert.equal("too many", require("sim.report.overview").save(run, "3e").outcome)
  end)

  it("echoes.lua are half sent back", function()
    local spread = spread_of("echoes.lua")
    assert.same({ new = 0.5, resent = 0, back = 0.5 }, shares(type_of(spread, "broadcast")))
    assert.matches("\nSent back: ", text(breakdown.messages, spread))
  end)

  it("ack_each.lua are mostly acknowledgements, which bring nothing new", function()
    local spread = spread_of("ack_each.lua", SHORT .. " --rate 100")
    assert.equal("ack", spread["message-types"][1].type)
    assert.is_true(type_of(spread, "ack").sent > 2 * type_of(spread, "batch").sent)
    assert.matches("ack +[%d,]+ +messages without new values", text(breakdown.messages, spread))
    assert.matches("No message of type ack brought a new value", text(breakdown.messages, spread))
  end)

  it("a node whose replies list the values that they confirm are not resent", function()
    local spread = bench.valid([[
local values = require("hearsay.seen").new()
local function learn(value, from)
  if not values:add(value) then return end
  for _, peer in ipairs(node.peers) do
    if peer ~= from then
      node.after(peer == "n1" and 0.25 or 0, function()
        node.rpc(peer, { type = "push", values = { value } })
      end)
    end
  end
end
node.on("topology", function() return { type = "topology_ok" } end)
node.on("broadcast", function(msg) learn(msg.body.message) return { type = "broadcast_ok" } end)
node.on("push", function(msg)
  learn(msg.body.values[1], msg.src)
  return { type = "push_ok", confirmed = msg.body.values }
end)
node.on("read", function() return { type = "read_ok", messages = values } end)
]], SHORT .. " --node-count 4").results.spread
    assert.equal(0, type_of(spread, "push").resent)
    assert.is_true(type_of(spread, "push").duplicate > 0)
    assert.matches("push_ok +[%d,]+ +replies without new values", text(breakdown.messages, spread))
  end)

  it("endless_resend.lua are mostly resent, although their numbers look like values", function()
    local spread = spread_of("endless_resend.lua")
    assert.is_true(shares(type_of(spread, "batch")).resent > 0.85)
    assert.same({ 0, 0 }, { type_of(spread, "ack").new, type_of(spread, "ack").resent })
  end)

  it("pull.lua have values only in replies, and its requests are not resent", function()
    local spread = spread_of("pull.lua")
    local pull = type_of(spread, "pull")
    assert.same({ 0, pull.sent - pull.undelivered }, { pull.resent, pull["without-values"] })
    assert.is_true(type_of(spread, "pull_ok").new > 0)
  end)

  it("a run whose journal overflows are all counted #full", function()
    local run = bench.run("challenges/variants/broadcast_rumor.lua", CHALLENGE, function(world)
      world:journal()
    end)
    local _, journaled = run.journal:gsub('"event":"send"', "")
    local spread = run.results.spread
    local sent = type_of(spread, "rumor").sent + type_of(spread, "rumor_ok").sent
    assert.equal(run.results.net.servers["msg-count"], sent)
    assert.is_true(journaled < sent)
  end)
end)

describe("a type with one value on the way up and a list on the way down", function()
  for _, parameter in ipairs({ "up=news", "zeroes=true" }) do
    it("is traced as if it were two types, with " .. parameter, function()
      local two = spread_of("one_up_many_down.lua up=up")
      local one = spread_of("one_up_many_down.lua " .. parameter)
      assert.equal(2, two["time-breakdown"].slowest.hops)
      assert.same(two["time-breakdown"], one["time-breakdown"])
      assert.same(two["all-ms"], one["all-ms"])
    end)
  end
end)

describe("values that cannot be traced get a reason, and their types are counted:", function()
  for parameters, reason in pairs({ ["codec=string"] = "values-not-found",
    ["codec=bitmap"] = "values-not-found", ["codec=ranges"] = "reads-disagree",
    ["window=0.05 apply=1"] = "reads-disagree" }) do
    it(parameters, function()
      local run = bench.valid("tests/sim/costly/codec.lua " .. parameters, SHORT .. " --rate 100")
      local spread = run.results.spread
      assert.same({ reason }, { spread.untraced, spread["time-breakdown"] })
      assert.same({ { type = "gossip", route = "nodes", undelivered = 0,
        sent = run.results.net.servers["msg-count"] } }, spread["message-types"])
      assert.matches("^Values could not be traced: ", text(breakdown.time, spread))
      assert.not_matches("%%", text(breakdown.messages, spread))
    end)
  end

  it("values in a service", function()
    local spread = bench.valid([[
node.on("topology", function() return { type = "topology_ok" } end)
local function stored()
  local reply = node.rpc("lin-kv", { type = "read", key = "all" })
  return reply and reply.value or json.array()
end
node.on("broadcast", function(msg)
  repeat
    local from = stored()
    local to = table.move(from, 1, #from, 2, { msg.body.message })
  until node.rpc("lin-kv", { type = "cas", key = "all", from = from, to = to,
    create_if_not_exists = true })
  return { type = "broadcast_ok" }
end)
node.on("read", function() return { type = "read_ok", messages = stored() } end)
]], "-w broadcast --time-limit 3 --rate 10").results.spread
    assert.equal("through-services", spread.untraced)
    assert.matches("cas +%d+ +to or from a service", text(breakdown.messages, spread))
  end)
end)

describe("a Go program whose tick is a multiple of the latency #full", function()
  if not os.execute("command -v go >/dev/null") then
    return pending("go is not installed")
  end
  local sh = shell.open(teardown)

  it("catches the round at which a value arrives, which the manual states as a limit", function()
    local ran = sh:run(("./sim test tests/sim/costly/tick_tie.go %s --json --no-report --store %s")
      :format(SHORT, sh.folder))
    local spread = assert(require("hearsay.json").decode(ran.out), ran.err).spread
    local slowest = spread["time-breakdown"].slowest
    assert.same({ 2, 200 }, { slowest.hops, slowest["network-ms"] })
    assert.is_true(slowest["waiting-ms"] <= 200)
    assert.is_true(type_of(spread, "copy").new > 0)
    assert.matches("period is a multiple of the latency", shell.read("lua/docs/limits.md"))
  end)
end)
