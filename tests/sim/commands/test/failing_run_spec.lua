-- #slow
-- A failing run waits for its values, and its next command shows the same finding. Its screens are
-- in tests/sim/screens.

local finding = require "sim.verdict.finding"
local json = require "hearsay.json"
local next_steps = dofile("tests/helpers/next_steps.lua")
local shell = dofile("tests/helpers/shell.lua")

local KEY = "verdict-record"

-- A broadcast node that sends nothing by itself. Line 6 is for its timers.
local NODE = [[local node, values = require "hearsay", require("hearsay.seen").new()
node.on("topology", function() return { type = "topology_ok" } end)
node.on("read", function() return { type = "read_ok", messages = values } end)
node.on("broadcast", function(m) values:add(m.body.message) return { type = "broadcast_ok" } end)
node.on("news", function(m) values:merge(m.body.values) end) ]]
  .. [[local function tell(news) for _, id in ipairs(node.peers) do ]]
  .. [[node.send(id, { type = "news", values = news }) end end
]]
local LATE = NODE .. "node.every(40, function() tell(values) end) "
local SMALL = " --node-count 3 --time-limit 5"

local sh = shell.open(teardown)
os.execute(("ln -s %s/sim %s"):format(sh.root, sh.folder))

local function run(command)
  local ran = sh:run(command, { cwd = sh.folder })
  ran.text = ran.out:gsub("%s+", " ")
  return ran
end

local function sim(command, script, options)
  sh:write("mine.lua", script)
  return run(("./sim %s mine.lua %s"):format(command, options or SMALL))
end

-- The last 23 rows of a terminal of 80 columns, from the last mark on.
local function ending_of(out)
  local rows, lines = 0, shell.lines(out)
  for at = #lines, 1, -1 do
    rows = rows + math.max(1, math.ceil(utf8.len(lines[at]) / 80))
    local sign = lines[at]:match("^ ?(%S+) ")
    if rows <= 23 and (sign == "✔" or sign == "✘" or sign == "!" or sign == "?") then
      return table.concat(lines, "\n", at) .. "\n"
    end
  end
  error("no mark on the last screen of:\n" .. out)
end

describe("the wait for late values", function()
  local follow_up = require "sim.run.follow_up"
  local options = require "sim.options"
  local runner = require "sim.run.runner"

  -- Returns the run with its follow-up, the work of its world, and the number of further runs.
  local function follow(script, ...)
    local opts = options.describe({ sh:write("mine.lua", script), "--node-count", "3",
      "--time-limit", "5", ... })
    local first = assert(runner.run(opts, { tells_late = true }))
    local world <close> = first.world
    local work, real, repeats = world:work(), runner.run, 0
    local _ <close> = setmetatable({}, { __close = function() runner.run = real end })
    function runner.run(...)
      repeats = repeats + 1
      return real(...)
    end
    local followed = follow_up.of(first)
    return followed, work, repeats
  end

  it("needs one more run for values that have come, and none for the others", function()
    assert.same({ 1, 0 }, { select(3, follow(LATE)), (select(3, follow(NODE))) })
  end)

  -- It passes its values on only when a client reads, long after the load.
  local ON_READ = NODE:gsub('"read", function%(%)', "%0 on_read()")
    .. "local began = node.now() function on_read() local _ = node.now() > began + 12 "
    .. "and tell(values) end "
  ON_READ = "local on_read " .. ON_READ

  it("calls values lost that only a read sets off, and advises no longer wait", function()
    local ran = sim("test", ON_READ)
    assert.matches("INVALID %d+ values lost.*silent until a client came", ran.text)
    assert.not_matches("quiet%-time", ran.text)
  end)

  it("calls no nodes silent that go on sending", function()
    local lost, _, repeats = follow(ON_READ .. "node.every(5, function() tell({}) end)")
    assert.same({ "history", true, 2 },
      { lost.decision.cause.code, lost.wait.needs_reads, repeats })
    assert.is_nil(lost.wait.is_silent)
  end)

  it("advises the wait that passes, if the values take longer without the reads", function()
    local script = ON_READ .. "node.every(5, function() tell({}) end) "
      .. "node.every(100, function() tell(values) end)"
    local quiet = follow(script).wait.options["quiet-time"]
    assert.equal(0, sim("test", script, SMALL .. " --quiet-time " .. quiet).status)
  end)

  it("advises no wait in which a node would fail", function()
    local lost = follow("local idle " .. LATE:gsub('"read", function%(%)', "%0 idle = 0")
      .. "idle = 0 node.every(1, function() idle = idle + 1 if idle > 70 then os.exit(3) end end)")
    assert.same({ "history" }, { lost.decision.cause.code, lost.wait.delay })
  end)

  it("does not follow endless retries", function()
    local lost = follow(NODE .. [[node.after(1, function()
      repeat until require("hearsay.kv").lin:read("missing")
    end)]])
    assert.truthy(finding.first(lost.findings, "endless retries"))
    assert.same({ "history" }, { lost.decision.cause.code, lost.wait })
  end)

  it("is part of the same run, and leaves its record as it is", function()
    local late = follow(LATE)
    assert.equal("late", late.decision.cause.code)
    local plain = assert(runner.run(late.opts))
    local _ <close> = plain.world
    assert.same({ plain.fingerprint, #plain.history, plain.counts },
      { late.fingerprint, #late.history, late.counts })
  end)

  it("lasts until a quick timer has served each peer in turn", function()
    local late = follow(NODE .. [[local turn = 0 node.every(10, function()
      turn = turn % #node.peers + 1
      node.send(node.peers[turn], { type = "news", values = values })
    end)]], "--node-count", "15")
    assert.equal("late", late.decision.cause.code)
  end)

  it("names a wait that passes, although the nodes are busy", function()
    local script = LATE .. "node.every(3000, print) node.every(0.02, node.now)"
    local late = follow(script)
    local quiet = late.wait.options["quiet-time"]
    assert.same({ "late", true }, { late.decision.cause.code, quiet < 1000 })
    assert.equal(0, sim("test", script, SMALL .. " --quiet-time " .. quiet).status)
  end)

  it("counts bytes as work", function()
    local lost, work = follow(NODE .. [[local pad = ("x"):rep(100000)
      node.on("pad", function() end)
      node.every(0.5, function() node.send(node.peers[1], { type = "pad", pad = pad }) end)]])
    assert.same({ "history", true }, { lost.decision.cause.code, lost.wait.busy.messages > 0 })
    assert.is_true(work < 3.1 * lost.work)
  end)

  it("ends in the middle of a burst", function()
    local lost, work = follow(NODE .. "node.after(40, function() node.every(1e-6, node.now) end)")
    assert.same({ "history", true }, { lost.decision.cause.code, lost.wait.busy.turns > 10000 })
    assert.is_true(work < 100000)
  end)

  it("leaves the first verdict if a node exits", function()
    local lost = follow(NODE .. "node.after(40, function() os.exit(3) end)")
    assert.equal("history", lost.decision.cause.code)
    assert.is_string(lost.wait.crash)
  end)

  it("leaves the first verdict to be stored at an interrupt", function()
    sh:write("mine.lua", NODE .. [[node.after(30, function()
      node.every(0.001, function() for _ = 1, 1e6 do end end) end)]])
    local ran = sh:interrupt("./sim test mine.lua --strict" .. SMALL,
      { cwd = sh.folder, after = 1 })
    assert.equal(1, ran.status)
    assert.matches("values lost.*may be late.*interrupted", sh:read("store/latest/screen.txt"))
  end)

  it("does not follow a script error", function()
    assert.is_nil(follow(LATE .. "node.after(1, function() error('oh') end)").wait)
  end)

  it("does not follow a value that nobody sent, and says so", function()
    local INVENTS = LATE .. "node.after(1, function() values:add(-7) end)"
    for _, words in ipairs({ {}, { "--recovery", "60" } }) do
      local lost, _, repeats = follow(INVENTS, table.unpack(words))
      assert.same({ "INVALID", "invented values", false, "proven", 0 }, { lost.decision.mark,
        lost.decision.cause.location, lost.decision.checker_valid, lost.wait.gap, repeats })
    end
    local text = sim("test", INVENTS).text:gsub("%s+", " ")
    assert.matches("INVALID 1 value was read that nobody sent, %d+ values missing in the final "
      .. "reads .*Sent by no client: %-7 .*did not wait for the missing values", text)
    assert.not_matches("values? lost", text)
    assert.not_matches("quiet%-time", text)
    assert.equal("late", follow(INVENTS, "--no-strict").decision.cause.code)
  end)

  it("also follows a user's fault", function()
    -- Any path counts as a user's file. A temporary one would give the fault other random numbers.
    local late = follow(LATE, "--nemesis", "lua/sim/nemesis/faults/pause.lua")
    assert.equal("late", late.decision.cause.code)
  end)
end)

describe("a failing run", function()
  it("names three kinds of anomaly at most", function()
    local anomalies = require "sim.diagnosis.anomalies"
    assert.equal("a, b, c", anomalies({ "a", "b", "c" }))
    assert.equal("a, b and 1 more kind", anomalies({ "a", "b", "c" }, 1))
  end)

  it("of a spec says in each failure that no topology came", function()
    sh:write("two_spec.lua", ([[it("fails", function()
      require("hearsay.testing").start("challenges/broadcast_3a.lua", { nodes = 2 })
      assert(false)
    end) ]]):rep(2))
    local ran = run("./sim test two_spec.lua")
    assert.equal(2, select(2, ran.out:gsub('\nnote: The nodes got no "topology" message; ', "")))
    assert.equal("", ran.err)
  end)

  it("shows one lost value, and its report has more", function()
    assert.equal(1, select(2, sim("test", NODE).text:gsub("acknowledges the value", "")))
    assert.matches("All of them", sh:read("store/latest/report.html"))
  end)
end)

describe("the next command shows the same finding #full", function()
  local function cause_of(verdict)
    local found = finding.first(verdict.findings, verdict.kind) or { code = verdict.kind }
    return finding.refutes_history(found) and "history" or found.code
  end

  local function verdict_of(command)
    local ran = run(command:gsub(" test ", " test --json --no-report ", 1))
    return assert(json.decode(ran.out), ran.err)[KEY]
  end

  -- A run that fails: that of its challenge, or else one that a search finds.
  local function failing_command(node)
    local command = ("./sim test %s --rate 30 --time-limit 10"):format(node.arguments)
    if verdict_of(command).mark ~= "VALID" then
      return command
    end
    local found = json.decode(run(("./sim explore %s --seeds 30 --no-shrink --json --threads 1")
      :format(node.arguments)).out)
    return found.failures[1] and found.failures[1].command or command
  end

  for _, node in ipairs(dofile("tests/helpers/broken_nodes.lua")(sh.root)) do
    it("for " .. node.file, function()
      local command = failing_command(node)
      local verdict = verdict_of(command)
      local ending = ending_of(run(command .. " --no-report").out)
      local step = next_steps.find(ending)[1]
      if step:find("^./sim watch") then
        assert.matches("%.lua:%d+ |", ending)
      elseif step:find("^./sim shrink") then
        local commands = next_steps.find(run(step).out)
        assert.equal(cause_of(verdict), cause_of(verdict_of(commands[#commands])), step)
      else
        assert.equal(0, run((assert(step:match("^./sim report .*")):gsub(" %-%-open", ""))).status)
        assert.matches(('"kind":"%s"'):format(verdict.kind), sh:read("store/latest/report.html"))
      end
    end)
  end
end)
