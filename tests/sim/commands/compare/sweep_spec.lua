-- #full
-- ./sim compare sweeps parameters, and marks the cheapest setting that stays within limits.

local failure = require "sim.base.failure"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local shell = dofile("tests/helpers/shell.lua")
local sweep = require "sim.compare.sweep"

local quote = shell.quote

describe("a parameter", function()
  local function values(word, steps)
    return table.concat(lists.map(sweep.expand({ word }, 1, steps or 12), function(setting)
      return setting[1] and setting[1]:match("=(.*)")
    end), " ")
  end

  it("is a list, or a range with equal gaps or equal ratios", function()
    assert.equal("hub direct", values("policy=hub,direct,hub"))
    assert.equal("2 3 4 5 6 7 8 9 10", values("fanout=2..10"))
    assert.equal("1 10 100 1000", values("n=1..1000", 4))
    assert.equal("0.1 0.3 1 3 10", values("window=0.1..10", 5))
    assert.equal("0 0.25 0.5 0.75 1", values("jitter=0..1.0", 5))
    assert.equal("1 2 3 9", values("k=1..3,9"))
  end)

  it("stays as it is if it has one value, or comes after --", function()
    assert.same({ { {} }, { "a=1", "path=../x", "b=1,2" } },
      { sweep.expand({ "a=1", "path=../x", "b=1,2" }, 2, 12) })
  end)

  it("is refused if it is malformed, or makes too many settings", function()
    for _, word in ipairs({ "a=3..1", "a=1..", "a=..2", "a=1...3", "a=1,,2", "a=1..1e999" }) do
      assert.matches(word .. ": expected", (select(2, failure.catch(values, word))), 1, true)
    end
    assert.matches("settings",
      (select(2, failure.catch(sweep.expand, { "a=0.1..2", "b=0.1..2" }, 2, 1000))))
  end)
end)

describe("./sim compare", function()
  local sh = shell.open(teardown)
  local HUB = "challenges/broadcast_3e.lua --node-count 5 --rate 20 --time-limit 6 --latency 20 "

  local function compare(arguments)
    local seeds = arguments:find("%-%-merge") and "" or "--seeds 1 "
    local ran = sh:run("./sim compare " .. seeds .. arguments)
    assert.equal("", ran.err)
    return ran.out, ran.status
  end

  local function marks(text)
    local by_window = {}
    for _, row in ipairs(json.decode(text)) do
      by_window[row.script:match("window=(%S+)")] =
        table.concat({ row.standing, table.unpack(row.missed) }, " ")
    end
    return by_window
  end

  it("has a row for each combination of parameters and topologies, with true figures", function()
    local rows = json.decode((compare("challenges/broadcast_3c.lua timeout=0.5,1 cap=1,2 --json "
      .. "--topology line --topology star --time-limit 3 --latency 10")))
    local hops = {}
    for _, row in ipairs(rows) do
      hops[row.script:match(" (.*)") .. " " .. row.spread.graph] = row.spread.hops
    end
    assert.same({ 8, 4, 2 },
      { #rows, hops["timeout=1 cap=2 line"], hops["timeout=0.5 cap=1 star"] })
  end)

  it("marks the cheapest row within limits, also after a merge", function()
    local arguments = HUB .. "window=0.1,0.5,3 --limits max=1200 "
    local expected = { ["0.1"] = "within", ["0.5"] = "cheapest", ["3"] = "missed max" }
    for seed = 1, 2 do
      local text, status = compare(arguments .. "--json --seed " .. seed)
      assert.same({ expected, 0 }, { marks(text), status })
      sh:write(seed .. ".json", text)
    end
    local merge = ("--merge %s %s "):format(quote(sh:path("1.json")), quote(sh:path("2.json")))
    assert.same(expected, marks((compare(merge .. "--limits max=1200 --json"))))
    assert.matches("window=0.1 is the cheapest within the limits.\n",
      compare(merge .. "--limits all=400"), 1, true)
    local text, status = compare(merge .. "--limits bytes=1")
    assert.same({ 1, "No choice stays within the limits." }, { status, text:match("No [^\n]*") })
  end)

  it("takes the options and the limits of a challenge, and draws them", function()
    local page = sh:path("page.html")
    local text = compare("challenges/broadcast_3e.lua window=1,4 --challenge 3e --time-limit 5 "
      .. "--json --page " .. quote(page))
    assert.same({ ["1"] = "cheapest", ["4"] = "missed median max" }, marks(text))
    assert.matches('"25 nodes","star","100 operations/s for 5 s","100 ms latency"',
      shell.read(page), 1, true)
    assert.matches('"standing":"cheapest"', shell.read(page), 1, true)
  end)

  it("says that it sweeps a string, and how to pass it whole", function()
    local script = sh:write("peers.lua", [[
      local node = require "hearsay"
      local p = node.parameters({ peers = "a" }, ...)
      node.on("echo", function(m)
        return { type = "echo_ok", echo = p.peers:find(",") and m.body.echo }
      end)]]) .. " --time-limit 1 "
    for _, word in ipairs({ "peers=a,b", "peers=1,2" }) do
      assert.matches(word .. " is read as a list.* %-%- " .. word .. "\n$",
        sh:run("./sim compare " .. script .. word).err)
    end
    assert.equal(0, select(2, compare(script .. "-- peers=a,b")))
    local bin = "./sim compare --time-limit 1 --bin \"" .. sh:path("peers.lua") .. " peers=%s\""
    assert.matches("put it in quotes of its own inside %-%-bin", sh:run(bin:format("a,b")).err)
    assert.equal(0, sh:run(bin:format("'a,b'")).status)
  end)

  it("sweeps a number in a script that runs as a process", function()
    local script = sh:write("mine.lua", [[
      local node = require "hearsay"
      node.parameters({ window = 1 }, ...)
      node.on("echo", function(m) return { type = "echo_ok", echo = m.body.echo } end)]])
    local ran = sh:run(("./sim compare %s window=0.2,0.4 --node-count 2 --time-limit 1 --seeds 1 "
      .. "--no-sandbox --json"):format(script))
    assert.same({ 0, 2 }, { ran.status, #(json.decode(ran.out) or {}) }, ran.err)
  end)

  it("refuses a limit that it does not know", function()
    local ran = sh:run("./sim compare " .. HUB .. "--limits mesages=3")
    assert.equal(254, ran.status)
    assert.matches("did you mean messages?", ran.err, 1, true)
  end)
end)
