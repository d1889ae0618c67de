-- #slow
-- What the user edited is what runs, and what a page or a failing spec shows.

local bench = dofile("tests/helpers/bench.lua")
local built = dofile("tests/helpers/built.lua")
local shell = dofile("tests/helpers/shell.lua")

local SOLUTION = shell.read("challenges/broadcast_3e.lua")
local INIT = '{"src":"c1","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1",'
  .. '"node_ids":["n1","n2"]}}\n'

describe("after an edit,", function()
  local sh = shell.open(teardown)

  local function run(command)
    return sh:run(command, { cwd = sh.folder })
  end

  local function sim(arguments)
    return run(("env XDG_CACHE_HOME=%s %s/sim %s"):format(sh:path("cache"), sh.root, arguments))
  end

  local function choose(topology)
    sh:write("mine.lua", (SOLUTION:gsub('topology = "star"', ("topology = %q"):format(topology))))
  end

  -- Returns the page, and what the command said.
  local function report()
    local ran = sim("report")
    assert.equal(0, ran.status, ran.err)
    return run("cat " .. ran.out:match("[^\n]*")).out, ran.err
  end

  local function graph_of(page)
    return page:match('"chosen%-graph":"(%w+)"')
  end

  before_each(function()
    run("rm -rf store cache")
    choose("star")
  end)

  for _, command in ipairs({ "challenge 3b", "explore --node-count 5" }) do
    it("report shows the run of " .. command .. ", until a later test", function()
      sim("test mine.lua --time-limit 2")
      local latest = run("readlink store/latest").out
      choose("ring")
      sim(command .. " mine.lua --seeds 1")
      assert.equal(latest, run("readlink store/latest").out)
      assert.equal("ring", graph_of(report()))
      assert.equal(latest, run("readlink store/latest").out)
      sim(command .. " mine.lua --seeds 1")
      sim("test mine.lua topology=line --time-limit 2")
      assert.equal("line", graph_of(report()))
    end)
  end

  it("report shows the shrunk finding of a search", function()
    sim("explore challenges/broadcast_3b.lua")
    assert.matches('<title>INVALID.*"story":', (report()))
  end)

  it("report says that a file has changed, also on the page", function()
    sim("challenge 3b mine.lua --seeds 1")
    choose("ring")
    for _, text in ipairs({ report() }) do
      assert.matches("mine.lua changed after challenge ran", text)
    end
  end)

  it("report says that a stored run is from before the edit", function()
    sim("test mine.lua --time-limit 2")
    assert.not_matches("changed", select(2, report()))
    choose("ring")
    for _, text in ipairs({ report() }) do
      assert.matches("mine.lua changed after test ran", text)
    end
  end)

  it("report does not repeat a run with another library", function()
    run(("%s/%s challenge 3b mine.lua --seeds 1"):format(sh.root, built.executable))
    assert.matches("cannot be repeated.*use hearsay report", (report()))
  end)

  it("report says that a run cannot be repeated, and shows no older one", function()
    sim("test mine.lua --time-limit 2")
    sim("challenge 3b mine.lua --seeds 1")
    sh:write("mine.lua", "x = = 1")
    for _, text in ipairs({ report() }) do
      assert.matches("The last run of challenge cannot be repeated.*mine.lua:1:", text)
    end
  end)

  it("report takes store/latest if the memory of the last run is damaged", function()
    sim("test mine.lua --time-limit 2")
    for _, text in ipairs({ "", "[1]", '{"format":1,"by":7', '{"format":2}' }) do
      sh:write("store/last-run.json", text)
      assert.equal("star", graph_of(report()))
    end
  end)

  it("report works where no store can be made", function()
    sh:write("store", "")
    assert.equal(0, sim("challenge 3b mine.lua --seeds 1").status)
    assert.equal("star", graph_of(report()))
  end)

  it("the installed command names a module that differs in the clone", function()
    run("mkdir -p clone/core/main clone/lua/hearsay/gossip")
    sh:write("clone/core/main/hearsay.c", "")
    local function installed(command)
      return sh:run(("%s/%s %s ../mine.lua"):format(sh.root, built.executable, command),
        { cwd = sh:path("clone") })
    end
    sh:write("clone/lua/hearsay/gossip/hub.lua", shell.read("lua/hearsay/gossip/hub.lua"))
    sh:write("clone/lua/hearsay/swim.lua", "error 'not loaded'")
    local same = installed("test")
    assert.not_matches("clone's", same.out .. same.err)
    sh:write("clone/lua/hearsay/gossip/hub.lua", "error 'edited'")
    for _, command in ipairs({ "test", "test --json", "shrink", "challenge 3b --seeds 1",
      "explore --seeds 2", "compare --seeds 1" }) do
      local ran = installed(command)
      assert.equal(0, ran.status, ran.err)
      assert.matches("lua/hearsay/gossip/hub.lua did not run.*%./sim", ran.out .. ran.err)
    end
    sh:write("clone/lua/hearsay/gossip/hub.lua", "error 'edited again'")
    assert.matches("hub.lua changed.*hub.lua did not run",
      sh:run(("%s/%s report"):format(sh.root, built.executable), { cwd = sh:path("clone") }).err)
  end)

  it("the policy that 3e recommends is within its limits", function()
    local file = sim(SOLUTION:match("hearsay (new policy[^\n]*)")).out:match("Wrote (%S+)")
    assert.matches("within the limits of 3e",
      sim("test mine.lua --no-report --challenge 3e policy=./" .. file).out)
  end)

  it("a graph function that returns one list is told what to return", function()
    sh:write("graph.lua", "return function(ids) return { ids[2] } end")
    assert.matches("a table from each id to its neighbours",
      sim("test mine.lua topology=./graph.lua --node-count 3").err)
  end)

  it("a client's request without msg_id gets one line in the log", function()
    local function log_for(src)
      sh:write("typed",
        INIT .. ('{"src":%q,"dest":"n1","body":{"type":"read"}}\n'):format(src):rep(2))
      return run(("sh -c '%s/node challenges/broadcast_3a.lua <typed'"):format(sh.root)).err
    end
    assert.matches('^[^\n]*has no "msg_id"\n$', log_for("c1"))
    assert.equal("", log_for("n2"))
    assert.matches('"type":"init"', sh:run("./node --help").out)
  end)

  it("report and check name the errors and crashes in Maelstrom's logs", function()
    sh:run(("cp -R tests/sim/pages/maelstrom %s"):format(sh:path("theirs")))
    run("mkdir theirs/node-logs")
    local status = sim("check theirs").status
    sh:write("raises.lua", 'require("hearsay").on("read", function() error("boom") end)')
    sh:write("typed", INIT .. '{"src":"c1","dest":"n1","body":{"type":"read","msg_id":2}}\n')
    sh:write("theirs/node-logs/n1.log",
      run(("sh -c '%s/node raises.lua <typed'"):format(sh.root)).err)
    sh:write("theirs/node-logs/n0.log", "giving up\n")
    sh:write("theirs/jepsen.log", "clojure.lang.ExceptionInfo: Node n0 crashed with exit status 3.")
    local checked = sim("check theirs")
    assert.equal(status, checked.status)
    sim("report theirs")
    assert.not_matches('"mark":"VALID"', sh:read("theirs/report.html"))
    for _, text in ipairs({ checked.out, sh:read("theirs/report.html") }) do
      assert.matches("n0 crashed with exit status 3; it logged: giving up", text)
      assert.matches("n1 logged an error: raises.lua:1: boom", text)
    end
    run("rm theirs/history.edn")
    sh:write("theirs/node-logs/n0.log", sh:run("./node " .. sh:write("typo.lua", "x x")).err)
    assert.matches("n0 crashed.*typo.lua:1: syntax error", sim("report theirs").err)
    assert.matches("n0 crashed", sim("check theirs").err)
  end)

  it("the spec of a broken solution shows the headline and the line", function()
    local path = sh:write("broken.lua", (SOLUTION:gsub("body.message%)", "body.mesage)")))
    assert.matches("^INVALID: .*broken.lua:%d+%); no broadcast succeeded.*:%d+ | spread:add",
      select(2, pcall(bench.valid, path, "--time-limit 2")))
  end)

  it("plain busted in a clone runs the specs in spec/", function()
    run("mkdir -p copy/spec copy/scripts")
    sh:write("copy/.busted", shell.read(".busted"))
    run("chmod +x " .. sh:write("copy/scripts/specs", "#!/bin/sh\necho ours_spec.lua"))
    sh:write("copy/ours_spec.lua", 'it("ours", function() end)')
    sh:write("copy/spec/mine_spec.lua", 'it("mine", function() end)')
    assert.matches("2 successes", sh:run(("%s/node --lua %s/scripts/busted.lua")
      :format(sh.root, sh.root), { cwd = sh:path("copy") }).out)
  end)
end)
