-- #slow
-- Every command gives a run the same finding, and so does each command that they print.

local challenges = require "sim.options.challenges"
local json = require "hearsay.json"
local list_runs = require "sim.store.list"
local shell = dofile("tests/helpers/shell.lua")

local KEY = "verdict-record"

-- A broadcast node. The gaps: what it does with a new value from a client, and its timers.
local BROADCAST = [[local node, values = require "hearsay", require("hearsay.seen").new()
  local function tell(id, news) node.send(id, { type = "news", values = news }) end
  node.on("topology", function() return { type = "topology_ok" } end)
  node.on("read", function() return { type = "read_ok", messages = values } end)
  node.on("news", function(msg) values:merge(msg.body.values) end)
  node.on("broadcast", function(msg)
    local value = msg.body.message
    values:add(value)
    for _, id in ipairs(node.peers) do %s end
    return { type = "broadcast_ok" }
  end)
  %s]]
local ONCE = BROADCAST:format("tell(id, { value })", "")
local LATE = BROADCAST:format("",
  "node.every(200, function() for _, id in ipairs(node.peers) do tell(id, values) end end)")

describe("one judge:", function()
  local sh = shell.open(teardown)

  local function sim(words)
    return sh:run(shell.quote(sh.root) .. "/sim " .. words, { cwd = sh.folder })
  end

  local function data_of(command, options)
    local ran = sim(command .. " --json " .. options)
    return assert(json.decode(ran.out), ran.err), ran.status
  end

  local function options_of(command)
    return (assert(command:match("^%S+ test (.*)")))
  end

  local function kind_of(command)
    return data_of("test --no-report", options_of(command))[KEY].kind
  end

  local function watch_once(options)
    sh:write("watched", "")
    sim("watch " .. options .. [[ >watched & pid=$!
      while kill -0 $pid && ! grep -q 'Press Ctrl-C to stop' watched; do sleep 0.05; done
      kill -INT $pid; wait $pid]])
    return sh:read("watched")
  end

  local function expect_everywhere(kind, command)
    local options = options_of(command)
    local verdict = data_of("test --no-report", options)[KEY]
    local row = data_of("compare --seeds 1", options)[1]
    local compared = row[(verdict.faults[1] and "fault_" or "") .. KEY]
    assert.same({ kind, kind }, { verdict.kind, compared.kind }, command)
    -- The table of `watch` has the figures that follow a colon in the headline.
    assert.matches(verdict.headline:match("^[^:]*"), shell.flat(watch_once(options)), 1, true)
    local listed = list_runs(sh:path("store"))[1]
    local lead = verdict.valid == true and verdict.mark ~= "VALID" and "Valid " or ""
    assert.same({ verdict.mark, lead .. verdict.headline }, { listed.verdict, listed.text })
    local page = sim("report").out:match("store/%S+/report.html")
    assert.matches(('"kind":"%s"'):format(kind), sh:read(page), 1, true)
    assert.matches("results.json has the same", sim("check").out)
  end

  local function challenge(name, path, args)
    local data, status = data_of("challenge --seeds 1",
      ("%s %s %s"):format(name, shell.quote(path), args or ""))
    local grade = data.challenges[1]
    expect_everywhere(grade.runs[1][KEY].kind, grade.runs[1].command)
    for _, doubt in ipairs(grade.doubts) do
      assert.equal(doubt.kind, doubt.kind and kind_of(doubt.command), doubt.command)
    end
    return grade, status
  end

  local function explore(path, options)
    local found = data_of("explore --threads 1", shell.quote(path) .. " " .. options)
    local failed = found.failures[1]
    for _, one in ipairs({ failed, failed and failed.shrunk }) do
      assert.equal(one[KEY].kind, kind_of(one.command), one.command)
    end
    for _, doubt in ipairs(found.doubts) do
      if doubt.kind ~= "challenge" then -- `challenge` above checks those
        assert.equal(doubt.kind, kind_of(doubt.command), doubt.command)
      end
    end
    return found
  end

  it("late values come with the pending timers", function()
    local path = sh:write("late.lua", LATE)
    local grade, status = challenge("3c", path)
    assert.same({ "late", 1 }, { grade[KEY].kind, status })
    assert.matches("late.lua:12: a timer every 200 s", table.concat(grade.runs[1].notes))
    assert.equal("late", explore(path, "--seeds 1").failures[1].shrunk[KEY].kind)
  end)

  it("challenge and check name a command that has the option of their remedy", function()
    sh:write("late.lua", LATE)
    sh:run(("ln -sf %s/sim ."):format(shell.quote(sh.root)), { cwd = sh.folder })
    for _, words in ipairs({ "challenge 3b late.lua --seeds 1",
      "test late.lua --challenge 3b >/dev/null; ./sim check" }) do
      local out = sh:run("./sim " .. words, { cwd = sh.folder }).out:gsub("\\\n", "")
      local option = shell.flat(out):match("add (%-%-quiet%-time %d+)")
      local command = out:match("Try that with this command:%s+([^\n]*)")
      assert.matches(option, command, 1, true)
      assert.equal(0, sh:run(command, { cwd = sh.folder }).status, command)
    end
  end)

  it("shrink --json has the smallest run, or only a verdict if nothing fails", function()
    local found, status = data_of("shrink", sh:write("once.lua", ONCE) .. " --challenge 3c")
    assert.same({ 1, 2, found[KEY].kind }, { status, found.nodes, kind_of(found.command) })
    found, status = data_of("shrink", "once.lua --time-limit 2")
    assert.same({ 0, "VALID" }, { status, found[KEY].mark })
    assert.is_nil(found.story)
  end)

  it("of a back-off, the wait at the final read is listed", function()
    sh:write("grows.lua", BROADCAST:format("", [[node.on_init(function() node.spawn(function()
      for round = 1, 3 do
        node.sleep(20 * round)
        for _, id in ipairs(node.peers) do tell(id, values) end
      end end) end)]]))
    assert.matches("values arrived only.*grows.lua:14: a task waiting up to 7.%d+ s more",
      shell.flat(sim("test --no-report grows.lua --time-limit 2").out))
  end)

  it("the keys of a late run stay Maelstrom's", function()
    local results = data_of("test --no-report", sh:write("late.lua", LATE) .. " --challenge 3b")
    assert.same({ false, false }, { results["valid?"], results.workload["valid?"] })
    assert.is_true(results.workload["lost-count"] > 0)
  end)

  it("lost values are not late", function()
    local grade = challenge("3c", sh:write("once.lua", ONCE))
    assert.equal("history", grade[KEY].kind)
    assert.matches("Waited: The values were still missing 3%d%d s after", sim("check").out)
  end)

  it("a counter is late on many nodes #full", function()
    expect_everywhere("late", ("sim test %s/challenges/g_counter_4.lua -w g-counter "
      .. "--node-count 50 --rate 20 --time-limit 15"):format(shell.quote(sh.root)))
  end)

  it("a missed limit leads, and fails test too", function()
    local grade, status = challenge("3e", sh.root .. "/challenges/broadcast_3e.lua", "window=5")
    local run = grade.runs[1]
    assert.same({ 1, "over the limits", true, false },
      { status, run[KEY].kind, run["valid?"], run.passed })
    local ran = sim("test --no-report " .. options_of(run.command))
    assert.equal(1, ran.status)
    assert.matches("✘ INVALID +too slow for challenge 3e", ran.out)
  end)

  it("a loss comes before a limit #full", function()
    local path = sh:write("skips.lua",
      BROADCAST:format('if value ~= 7 or id ~= "n3" then tell(id, { value }) end', ""))
    local grade, status = challenge("3e", path)
    assert.same({ 1, "defect" }, { status, grade[KEY].kind })
    local screen = sim("challenge 3e --seeds 1 skips.lua").out
    assert.matches("n3 lacks value 7.* shrink skips.lua", screen)
    assert.not_matches("too slow", screen)
    assert.not_matches("ever showed", screen)
  end)

  for name, tag in pairs({ ["3d"] = "", ["3e"] = " #full" }) do
    it(name .. " fails a node that loses values in a partition" .. tag, function()
      local data, status = data_of("challenge --seeds 1", name .. " " .. sh:write("once.lua", ONCE))
      local grade = data.challenges[1]
      assert.same({ 1, "INVALID", "history" }, { status, grade[KEY].mark, grade[KEY].kind })
      assert.matches("^with partitions, ", grade[KEY].headline)
      assert.equal("history", kind_of(grade.command))
    end)
  end

  it("a search fails that node, also in one seed #full", function()
    assert.truthy(explore(sh:write("once.lua", ONCE), "--challenge 3d --seeds 1").failures[1])
  end)

  it("an error is printed once", function()
    sh:write("raises.lua", BROADCAST:format('error("bad" .. "luck")', ""))
    for _, command in ipairs({ "test raises.lua", "check", "challenge 3b --seeds 1 raises.lua" }) do
      assert.equal(1, select(2, sim(command).out:gsub("badluck", "")), command)
    end
  end)

  -- A heavy challenge is quick only for a node that fails at a tenth of its load.
  local function is_quick(name, path)
    return challenges.describe(challenges.tasks[name]).rate < 1000 or sim(
      ("test --no-report --rate 100 --challenge %s %s"):format(name, shell.quote(path))).status == 1
  end

  for _, node in ipairs(dofile("tests/helpers/broken_nodes.lua")(sh.root)) do
    local name, path = node.challenge, node.path
    it(node.file .. " #full", function()
      local options = name and challenges.tasks[name].options .. " --rate 30 --time-limit 10"
        or ""
      if name and is_quick(name, path) then
        local run = data_of("challenge --seeds 1", name .. " " .. shell.quote(path))
          .challenges[1].runs[1]
        assert.equal(run[KEY].kind, kind_of(run.command), run.command)
      end
      local command = ("sim test %s %s"):format(shell.quote(path), options)
      local failed = explore(path, "--seeds 5 --no-shrink "
        .. (name and "--rate 30 --time-limit 10 --challenge " .. name or "")).failures[1]
      expect_everywhere(failed and failed[KEY].kind or kind_of(command),
        failed and failed.command or command)
    end)
  end
end)
