-- #slow
-- ./sim replay: every operation, fault and message of a run, in the order of time.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local OPTIONS = "challenges/broadcast_3b.lua --topology line --rate 20 --latency 100 --seed 2 "
  .. "--node-count 3 --time-limit 5 --nemesis partition,kill --nemesis-interval 1 "

describe("./sim replay", function()
  local sh = shell.open(teardown)
  local lines

  setup(function() lines = shell.lines(sh:run("./sim replay --full " .. OPTIONS).out) end)

  local function count(pattern, list)
    local n = 0
    for _, line in ipairs(list or lines) do
      n = n + (line:find(pattern) and 1 or 0)
    end
    return n
  end

  it("prints them in order, and answers after their questions", function()
    local last, open = -math.huge, {}
    for _, line in ipairs(lines) do
      local time = tonumber(line:match("^ *(-?%d+%.%d%d%d%d%d%d)  %S"))
      assert(time and time >= last, line)
      last = time
      local client, verb = line:match("client (%d+) (%l+)")
      if client then
        assert.equal(verb == "gets", open[client] or false, line)
        open[client] = verb == "asks"
      end
    end
  end)

  it("prints as many as ./sim test counts", function()
    local results = json.decode(sh:run("./sim test --json " .. OPTIONS .. "--store "
      .. shell.quote(sh:path("store"))).out)
    for pattern, expected in pairs({
      ["  client %d+ asks n%d: %l+"] = results.stats.count,
      ["  client %d+ gets ok: %l+"] = results.stats["ok-count"],
      ["  client %d+ gets info: %l+"] = results.stats["info-count"],
      ["  n%d +%-[>x] n%d +flood +{"] = results.net.servers["send-count"],
      ["  n%d +%-> n%d +flood +{"] = results.net.servers["recv-count"],
      ["  n%d +<%- n%d +flood +{"] = results.net.servers["recv-count"],
      ["  [cn]%d+ +%S+ c%d+ "] = 0, -- these are operations
      ["  fault %d+, [%a-]+: .+ begins$"] = count("  fault %d+, [%a-]+: .+ ends$"),
    }) do
      assert.equal(expected, count(pattern), pattern)
    end
    assert.is_true(count("partition:") > 0 and count("kill:") > 0)
  end)

  it("begins a cut read of a large set as the whole one begins", function()
    local run = "challenges/broadcast_3a.lua --node-count 1 --rate 1000 --time-limit 3"
    local function last_read(options)
      local out = sh:run("./sim replay " .. run .. options).out
      return out:sub(-20000):match(".*gets ok: read ([^\n]*)")
    end
    local cut, whole = last_read(""), last_read(" --full")
    assert.is_true(#json.decode(whole) > require("sim.base.reads").LONG and #cut > 60)
    assert.equal(whole:sub(1, #cut - 2) .. "..", cut)
  end)

  it("cuts lines to 120 columns without a terminal, unless --full is given", function()
    local cut = sh:run("./sim replay --color always --fault-windows 2 " .. OPTIONS).out
    assert.matches("\27%[1mclient", cut)
    cut = shell.lines((cut:gsub("\27%[[%d;]*m", "")))
    assert.equal(1, count("fault 2, .* begins$", cut))
    assert.equal(1, count("begins$", cut))
    local longest = 0
    for _, line in ipairs(cut) do
      longest = math.max(longest, utf8.len(line))
    end
    assert.equal(120, longest)
    assert.is_true(count(("."):rep(121)) > 0)
  end)
end)
