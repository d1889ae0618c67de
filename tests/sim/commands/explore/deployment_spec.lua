-- #slow
-- --from: explore, test and shrink deploy a script over an old one.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

-- Hands out ids from a counter on its disk. `key` and `step` say where and how it counts.
local COUNTER = [[
local node, durable = require "hearsay", require "hearsay.durable"
local settings = node.parameters({ key = "last", step = 1, name = "counts" }, ...)
local counts = durable.keep(settings.name, require("hearsay.dict").new())
node.on("generate", function()
  local last = counts:get(settings.key) or 0
  counts:set(settings.key, last + settings.step)
  return { type = "generate_ok", id = node.id .. "-" .. last }
end)
]]

-- Goes on from COUNTER's count, but stores its own where COUNTER does not look.
local CONVERTS = COUNTER:gsub("counts:get%(settings.key%) or 0",
  'math.max(counts:get("next") or 0, counts:get("last") or 0)')
  :gsub("counts:set%(settings.key", 'counts:set("next"')

local FORGETS = [[
local node, last = require "hearsay", 0
node.on("generate", function()
  last = last + 1
  return { type = "generate_ok", id = node.id .. "-" .. last }
end)
]]

-- Hands out ids through Raft. `step` changes `apply`, and the version 1 cannot convert the state.
local RAFT = [[
local node, raft = require "hearsay", require "hearsay.raft"
local settings, state = node.parameters({ step = 1, version = 0 }, ...), { last = 0 }
local group = raft.start { version = settings.version > 0 and settings.version or nil,
  upgrade = settings.version > 0 and function() assert(state.last == 0) end or nil,
  save = function() return state end, load = function(saved) state = saved end,
  apply = function()
    state.last = state.last + settings.step
    return { type = "generate_ok", id = state.last }
  end }
node.on("generate", function() return group:change({}) end)
]]

describe("--from", function()
  local sh = shell.open(teardown)

  setup(function()
    sh:write("old.lua", COUNTER)
    sh:write("converts.lua", CONVERTS)
    sh:write("forgets.lua", FORGETS)
    sh:write("raft.lua", RAFT)
    sh:write("moved.lua", (COUNTER:gsub('key = "last"', 'key = "next"')))
  end)

  local function sim(words)
    return sh:run(sh.root .. "/sim " .. words, { cwd = sh.folder })
  end

  local function results_of(words)
    local ran = sim(words .. " --json")
    return assert(json.decode(ran.out), ran.err), ran.status
  end

  local function shrunk_by_search(words)
    local totals = results_of("explore --seeds 30 " .. words)
    return assert(totals.failures[1], "no seed has failed").shrunk
  end

  -- Runs a printed command, whose first word may be a relative path.
  local function repeated(command)
    return results_of((command:gsub("^%S+ ", "")))
  end

  local function stored_faults()
    return json.decode(sh:read("store/latest/run.json")).faults
  end

  local function texts_of_faults()
    local texts = {}
    for at, window in ipairs(stored_faults()) do
      texts[at] = window.fault .. ": " .. window.text
    end
    return texts
  end

  it("finds a changed parameter, and prints a command that repeats the failure", function()
    local found = shrunk_by_search("old.lua key=next --from key=last")
    assert.same({ old = "old.lua key=last", new = "old.lua key=next", cause = "change",
      ["needs-rollback"] = false }, found.deployment)
    local results, status = repeated(found.command)
    assert.same({ 1, found["verdict-record"].headline },
      { status, results["verdict-record"].headline })
  end)

  it("says that a failure needs the rollback, and leaves rollbacks out on request", function()
    local found = shrunk_by_search("converts.lua --from old.lua")
    assert.same({ "change", true }, { found.deployment.cause, found.deployment["needs-rollback"] })
    assert.equal(1, select(2, repeated(found.command)))
    local ran = sim("explore converts.lua --from old.lua --seeds 15 --without rollback")
    assert.equal(0, ran.status)
    assert.matches("rollback (excluded by --without)", shell.flat(ran.out), 1, true)
  end)

  it("does not blame the change for what one script does by itself", function()
    for words, expected in pairs({
      ["old.lua step=0 --from old.lua"] = { "script", "old.lua step=0" },
      ["old.lua --from step=0"] = { "script", "old.lua step=0" },
      ["forgets.lua --from forgets.lua"] = { "restart", "forgets.lua" },
    }) do
      local found = shrunk_by_search(words)
      assert.same(expected, { found.deployment.cause, found.deployment.culprit }, words)
      assert.equal(1, select(2, repeated(found.command)))
    end
  end)

  it("deploys in every seed, and sometimes rolls back or kills", function()
    local totals, status = results_of("explore old.lua --from old.lua --seeds 20 --nemesis kill")
    local seeds = {}
    for _, sum in ipairs(totals.tried.faults) do
      seeds[sum.fault] = sum.seeds
    end
    assert.same({ 0, 20 }, { status, seeds.deploy })
    assert.is_true(seeds.rollback > 0 and seeds.rollback < 15 and seeds.kill > 0)
  end)

  it("fails a cluster that never serves again, also in test", function()
    local results, status = results_of("test old.lua name=other --from name=counts --time-limit 5")
    assert.same({ 1, "stuck" }, { status, results["verdict-record"].kind })
  end)

  describe("with Raft", function()
    local RUN = "test raft.lua %s --from step=1 version=0 --node-count 3 --rate 20 --time-limit 8 "

    it("does not hold error 11 against a node that waits for the others", function()
      local results, status = results_of(RUN:format("step=2") .. "--faults deploy:n0@1-1.5")
      assert.matches('"invoke_us":7%d%d%d%d%d%d,"node":"n0","outcome":"fail"',
        sh:read("store/latest/history.jsonl"))
      assert.same({ 0, "VALID" }, { status, results["verdict-record"].mark })
    end)

    it("runs the old script once more if a crash has left entries for it", function()
      local results = results_of(RUN:format("step=2")
        .. "--faults deploy:n0@1-1.5,deploy:n1@3-3.5,kill:n2@5-5.5,deploy:n2@5-5.5")
      assert.equal("VALID", results["verdict-record"].mark)
      assert.matches("gets raft.lua step=1 version=0, deploy: n%d gets raft.lua step=2$",
        table.concat(texts_of_faults(), ", "))
    end)

    it("rolls back only until the data is converted", function()
      sh:write("converts_raft.lua", (RAFT:gsub("assert%(state.last == 0%)", "")))
      local run = RUN:gsub("raft.lua", "converts_raft.lua"):format("version=1")
      for faults, last in pairs({ ["deploy:n0@1-1.5,rollback:n0@3-3.5"] = "^rollback: n0",
        ["deploy:n0@1-1.5,deploy:n1@2-2.5,deploy:n2@3-3.5,rollback:n0@6-6.5"] = "^deploy: n2" }) do
        assert.equal(0, select(2, results_of(run .. "--faults " .. faults)))
        assert.matches(last, table.remove(texts_of_faults()))
      end
    end)

    it("fails a group that never serves again", function()
      local results, status = results_of(RUN:format("version=1"))
      assert.same({ 1, "stuck" }, { status, results["verdict-record"].kind })
    end)
  end)

  it("completes a deployment or a rollback after the load", function()
    local run = "test moved.lua --from old.lua --node-count 3 --time-limit 5 --faults "
    sim(run .. "deploy:n1@1-2")
    assert.same({ "deploy: n1 gets moved.lua", "deploy: n0 gets moved.lua",
      "deploy: n2 gets moved.lua" }, texts_of_faults())
    assert.is_true(stored_faults()[2].from_us > 5e6)
    sim(run .. "deploy:n0+n1@1-2,rollback:n1+n2@3-4")
    assert.same({ "deploy: n0 and n1 get moved.lua", "rollback: n1 gets old.lua",
      "rollback: n0 gets old.lua" }, texts_of_faults())
  end)

  it("gives the parameters that follow it to the old script", function()
    sim("test moved.lua step=2 --from old.lua step=3 key=next --time-limit 1 --node-count 1")
    assert.equal("moved.lua step=2 from old.lua step=3 key=next",
      json.decode(sh:read("store/latest/run.json")).script)
  end)

  it("lets each script load the modules beside it", function()
    for _, name in ipairs({ "last", "next" }) do
      assert(os.execute("mkdir " .. sh:path(name)))
      sh:write(name .. "/key.lua", ("return %q"):format(name))
      sh:write(name .. "/ids.lua", (COUNTER:gsub('key = "last"', 'key = require "key"')))
    end
    local run = "test last/ids.lua --time-limit 20 --node-count 1 --from "
    assert.same({ 0, 1 }, { sim(run .. "last/ids.lua").status, sim(run .. "next/ids.lua").status })
  end)

  it("stores a run that repeats, and that opens without its scripts", function()
    sh:write("a.lua", COUNTER)
    sh:write("b.lua", CONVERTS)
    local first = results_of("test b.lua --from a.lua --time-limit 9 --faults rollback@7-8")
    local replayed = sim("replay store/latest")
    assert.matches("rollback: .* a%.lua", replayed.out)
    assert.not_matches("differ", replayed.err)
    assert(os.remove(sh:path("a.lua")) and os.remove(sh:path("b.lua")))
    local checked, status = results_of("check store/latest")
    assert.same({ 1, first["verdict-record"].headline },
      { status, checked["verdict-record"].headline })
    assert.equal(0, sim("report store/latest").status)
  end)

  it("holds neither refusals nor a stopped node against the availability", function()
    local run = "test " .. sh.root .. "/challenges/echo_1.lua --node-count 2 --time-limit 30 "
      .. "--availability total --from " .. sh.root .. "/challenges/echo_1.lua"
    local results, status = results_of(run)
    assert.is_true(results.stats["by-error"].temporarily_unavailable > 0)
    assert.same({ 0, 1 }, { status, sim(run .. " --faults kill@25-28").status })
  end)

  it("refuses what cannot be deployed", function()
    sh:write("broken.lua", "local = 1")
    for words, expected in pairs({
      ["old.lua --from missing.lua"] = { 254, "--from: .*missing.lua" },
      ["old.lua --from ./program"] = { 254, "expected the old Lua script" },
      ["old.lua --from old.lua --real-time"] = { 254, "only a Lua script in the simulator's" },
      ["old.lua --from old.lua --mix n1:step=2"] = { 254, "cannot be combined" },
      ["old.lua --faults deploy@1-2"] = { 254, "name it with %-%-from" },
      ["old.lua --from old.lua --nemesis deploy"] = { 254, "%-%-nemesis deploy" },
      ["old.lua --from quota=3"] = { 255, "%-%-from: .*got quota=3" },
      ["broken.lua --from old.lua"] = { 255, "broken.lua:1:" },
    }) do
      local ran = sim("test -w unique-ids " .. words)
      assert.equal(expected[1], ran.status, words)
      assert.matches(expected[2], shell.flat(ran.err))
    end
  end)
end)
