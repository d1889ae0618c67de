-- #full
-- A result without a failure says what was tried, and no check or fault turns itself off in
-- silence.

local desk = dofile("tests/sim/findings/verdicts/workspace.lua")
local json = require "hearsay.json"

local FILES = {
  -- It tells its peers once, and never again.
  ["once.lua"] = [[local node = require "hearsay"
    local values = require("hearsay.seen").new()
    node.on("topology", function() return { type = "topology_ok" } end)
    node.on("put", function(msg) values:add(msg.body.value) end)
    node.on("read", function() return { type = "read_ok", messages = values } end)
    node.on("broadcast", function(msg)
      values:add(msg.body.message)
      for _, peer in ipairs(node.peers) do
        node.send(peer, { type = "put", value = msg.body.message })
      end
      return { type = "broadcast_ok" }
    end)]],
  -- From 20 s on, n0 needs until 75 s to answer, and n1 refuses while n0 is being asked.
  ["starved.lua"] = [[local node, errors = require "hearsay", require "hearsay.errors"
    local busy_until, start = 30, node.now()
    node.on("busy", function() busy_until = node.now() - start + 9 end)
    node.on("add", function() return { type = "add_ok" } end)
    node.on("read", function()
      local now = node.now() - start
      if node.id == "n0" and now > 20 then
        node.send("n1", { type = "busy" })
      end
      if now > 20 and now < (node.id == "n0" and 75 or busy_until) then
        return nil, errors.new(11)
      end
      return { type = "read_ok", value = 0 }
    end)]],
  ["far.lua"] = "return { latency = 100 }",
  -- Each node serves so many requests. Then it hangs, or refuses.
  ["tired.lua"] = [[local node, errors = require "hearsay", require "hearsay.errors"
    local options, count = node.parameters({ serves = 5, hangs = true }, ...), 0
    node.on("generate", function()
      count = count + 1
      if count <= options.serves then
        return { type = "generate_ok", id = node.id .. " " .. count }
      elseif not options.hangs then
        return nil, errors.new(11)
      end
    end)]],
  -- A counter on one node that answers nothing for a while after 5 s.
  ["away.lua"] = [[local node = require "hearsay"
    local options, sum, is_away = node.parameters({ from = 5, to = 1000 }, ...), 0, false
    node.on_init(function()
      node.after(options.from, function() is_away = true end)
      node.after(options.to, function() is_away = false end)
      node.every(0.1, node.wall_time) -- so that skew has an effect
    end)
    node.on("add", function(msg) sum = sum + msg.body.delta return { type = "add_ok" } end)
    node.on("read", function() return not is_away and { type = "read_ok", value = sum } or nil end)
  ]],
}

describe("what was tried", function()
  local at = desk.open(teardown)
  for name, text in pairs(FILES) do
    at.sh:write(name, text)
  end

  local function sim(arguments)
    return at:run("./sim " .. arguments)
  end

  local function record()
    return at:stored("results.json")["verdict-record"]
  end

  it("counts the messages that an adversary has lost, also on a slow network", function()
    local ran = sim("test once.lua --node-count 3 --time-limit 5 --adversary drop --no-report "
      .. "--network far.lua")
    local net, drop = at:stored("results.json").net.servers, record().faults[1]
    assert.same({ 1, "INVALID", "history" }, { ran.status, record().mark, record().kind })
    assert.same({ "drop", net["send-count"] - net["recv-count"] }, { drop.fault, drop.effects })
    assert.matches(("Faults: drop lost %d messages"):format(drop.effects), ran.text)
  end)

  it("names every idle fault, and marks its windows", function()
    local ran = sim("test challenges/echo_1.lua --time-limit 2 --adversary delay --no-report "
      .. "--faults partition:n1@0-1 --verbose")
    assert.matches("Idle faults: 2, starting with partition: no effect.* Also without effect: "
      .. "delay", ran.text)
    assert.matches("n1 | n2 n3 n4 n5 (no effect)", ran.text, 1, true)
  end)

  it("doubts a run in which no final read succeeds", function()
    local ran = sim("test away.lua -w g-counter --node-count 1 --time-limit 2 --no-report")
    assert.same({ 0, "DOUBT", "no final read" }, { ran.status, record().mark, record().kind })
    assert.matches("! WARNING VALID in Maelstrom, but no final read succeeded", ran.text)
    assert.matches("! WARNING +VALID in Maelstrom, but", sim("check").out)
    local search = sim("explore away.lua -w g-counter --node-count 1 --time-limit 2 --seeds 3 "
      .. "--nemesis skew from=5 to=90")
    assert.equal(2, search.status)
    assert.matches("Not judged 3 seeds, such as seed 1: no final read", search.text)
    assert.not_matches("stopped answering", search.text) -- it answers again under --recovery
    local again = sim(search.out:gsub("\\\n", ""):match("To repeat seed 1:%s+%S+ ([^\n]+)")
      .. " --no-report")
    assert.matches("no final read succeeded", again.text)
  end)

  it("waits with --converge for a node that catches up", function()
    local ran = sim("test away.lua from=20 to=50 -w g-counter --node-count 1 --time-limit 2 "
      .. "--converge --no-report")
    assert.same({ 0, "VALID" }, { ran.status, record().mark })
    assert.equal(1, sim("test away.lua from=20 -w g-counter --node-count 1 --time-limit 2 "
      .. "--converge --no-report").status)
  end)

  it("asks a node alone with --converge if the questions to the others starve it", function()
    local ran = sim("test starved.lua -w g-counter --node-count 2 --time-limit 2 --converge "
      .. "--no-report --load '[[0,0,\"add\",0]]'")
    assert.same({ 0, "VALID" }, { ran.status, record().mark })
  end)

  it("says that --recovery is off without a majority", function()
    local ran = sim("test challenges/echo_1.lua --node-count 2 --faults crash:n1@1-2 --recovery 5 "
      .. "--time-limit 2 --no-report")
    assert.matches("Checks off: %-%-recovery: no node has to answer", ran.text)
    assert.equal("--recovery", record()["checks-off"][1].name)
  end)

  it("ends a search with the faults that struck, and those that it left out", function()
    local line = "explore challenges/broadcast_3c.lua durable=false --seeds 32 --without skew "
      .. "--verbose "
    local ran, totals = sim(line .. "--junit j.xml"), json.decode(sim(line .. "--json").out)
    for _, text in ipairs({ ran.text, at.sh:read("j.xml") }) do
      assert.matches("Faults with an effect: [^.]*partition in %d+", text)
      assert.matches("Not tried:? kill, slow%-disk %(the nodes saved nothing on a disk; ", text)
      assert.matches(" skew, stutter %(excluded by %-%-without%)", text)
    end
    assert.same({ "VALID", "kill" },
      { totals["verdict-record"].mark, totals.tried["left-out"][1].name })
  end)

  it("checks for stuck nodes when the first run hangs", function()
    local ran = sim("explore tired.lua --seeds 10 --no-shrink")
    assert.equal(1, ran.status)
    assert.matches("is stuck", ran.text)
  end)

  it("checks for them when one kind of operation is only unlucky in it", function()
    at.sh:write("unlucky.lua", [[local node, errors = require "hearsay", require "hearsay.errors"
      local values, is_awake = {}, false
      node.on_init(function() node.after(2.5, function() is_awake = true end) end)
      for _, name in ipairs({ "read", "write", "cas" }) do
        node.on(name, function(msg)
          local body = msg.body
          if name == "cas" and not is_awake then return nil, errors.new(11) end
          if name ~= "write" and not values[body.key] then return nil, errors.new(20) end
          if name == "cas" and values[body.key] ~= body.from then return nil, errors.new(22) end
          values[body.key] = body.value or body.to or values[body.key]
          return { type = name .. "_ok", value = name == "read" and values[body.key] or nil }
        end)
      end]])
    local totals = json.decode(sim("explore unlucky.lua --node-count 1 --seeds 2 --json").out)
    assert.same({}, totals.tried["checks-off"])
  end)

  it("keeps that check on for a program that never serves", function()
    local ran = sim("explore tired.lua serves=0 hangs=false --seeds 3 --no-shrink")
    assert.equal(1, ran.status)
    assert.matches("is stuck: no generate succeeds", ran.text)
  end)

  it("doubts a search of mostly unknown seeds", function()
    local line = "explore challenges/broadcast_3c.lua --rate 0 --seeds 3"
    assert.matches("Not judged 3 seeds, such as seed 1: ", sim(line).text)
    at.sh:write("unknown.json", sim(line .. " --json").out)
    local totals = json.decode(at.sh:read("unknown.json"))
    totals["valid-count"], totals["unknown-count"] = 1, 2
    at.sh:write("unknown.json", json.encode(totals))
    local merged = sim("explore --merge unknown.json --markdown m.md")
    assert.matches("! WARNING No failure, but 2 of 3 seeds could not be judged", merged.text)
    assert.matches("! passed, with warnings", at.sh:read("m.md"))
  end)

  it("merges a part that stands before --merge, whatever files the parts wrote", function()
    at.sh:write("good.json", sim("explore once.lua --seeds 1 --seed 9000 --without partition "
      .. "--nemesis skew --json --junit a.xml").out)
    local good = json.decode(at.sh:read("good.json"))
    good["seed-ranges"], good["valid-count"], good["invalid-count"] = { { 1, 1 } }, 0, 1
    table.insert(good.options, "--markdown b.md") -- as 0.4.0 wrote it
    at.sh:write("bad.json", json.encode(good))
    assert.equal(0, sim("explore --merge good.json").status)
    local merged = sim("explore bad.json --merge good.json --verbose")
    assert.same({ 1, "" }, { merged.status, merged.err })
    assert.matches("2 seeds: 1 valid, 1 invalid", merged.out)
    assert.matches("once.lua does not run", sim("explore once.lua --merge good.json").err)
  end)

  it("judges a merged row by the faults of its adversary", function()
    local line = "compare once.lua --adversary drop --time-limit 3 --limits messages=100"
    at.sh:write("rows.json", sim(line .. " --json").out)
    local merged = sim("compare --merge rows.json --limits messages=100")
    assert.same({ 1, 1 }, { sim(line).status, merged.status })
    assert.matches("valid and within the limits only without faults", merged.text)
  end)

  it("says why a row of compare is unknown", function()
    assert.matches("Unknown: challenges/broadcast_3b.lua: seed 1: %l",
      sim("compare challenges/broadcast_3b.lua --rate 0 --time-limit 1").text)
  end)

  it("gives a challenge its faults, and JUnit an error if it is interrupted or cannot run",
    function()
      assert.matches("Faults with an effect: partition lost %d+ messages in 1 seed",
        sim("challenge 3c challenges/broadcast_3c.lua --seeds 1").text)
      local ran = at.sh:interrupt(at.sh.root .. "/sim challenge 3c challenges/broadcast_3c.lua "
        .. "--seeds 10000 --junit j.xml", { cwd = at.sh.folder })
      assert.equal(2, ran.status)
      assert.matches('<%l+ message="interrupted', at.sh:read("j.xml"))
      at.sh:write("broken.lua", "node.on(")
      for _, command in ipairs({ "challenge 3", "explore" }) do
        at.sh:write("j.xml", "")
        assert.equal(255, sim(command .. " broken.lua --junit j.xml").status)
        assert.matches('<error message="[^"]*broken.lua:1', at.sh:read("j.xml"))
      end
    end)

  it("leaves no older result in the files of a command that is killed", function()
    local program = " challenges/broadcast_3c.lua --junit k.xml --markdown k.md --seeds "
    for _, command in ipairs({ "challenge 3c", "explore" }) do
      assert.equal(0, sim(command .. program .. 1).status)
      at.sh:interrupt(at.sh.root .. "/sim " .. command .. program .. 10000,
        { cwd = at.sh.folder, signal = "KILL" })
      assert.matches('<error message="[^"]*did not finish', at.sh:read("k.xml"))
      assert.not_matches("✔", at.sh:read("k.md"))
    end
    local piped = sim("explore challenges/echo_1.lua --seeds 1 --junit /dev/stdout")
    assert.equal(1, select(2, piped.out:gsub("<testsuites>", "")))
  end)
end)
