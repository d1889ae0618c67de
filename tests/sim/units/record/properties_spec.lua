-- #slow
-- What holds for the verdict of any record. The records are drawn from seeds, and no node runs.

local checklist = require "sim.explore.checklist"
local schedule = require "sim.explore.schedule"
local description = require "sim.options.description"
local exit_warnings = require "sim.run.exit_warnings"
local faults = require "sim.nemesis.faults"
local finding = require "sim.verdict.finding"
local histories = require "sim.record.history"
local history = dofile("tests/sim/units/checkers/history.lua")
local incidents = require "sim.record.incidents"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local marks = require "sim.verdict.marks"
local options = require "sim.options"
local pick = require("sim.nemesis.targets").pick
local plans = require "sim.explore.plan"
local promises = require "sim.explore.promises"
local randoms = require "hearsay.random"
local records = require "sim.record"
local results = require "sim.run.results"
local store = require "sim.store"
local totals = require "sim.explore.totals"
local traits = require "sim.calibration.traits"
local variations = require "sim.explore.checklist.variations"
local verdicts = require "sim.show.verdict"

local SEEDS, NEVER_ADDED = 150, 999999
local OPTS = options.describe({ "challenges/echo_1.lua", "--node-count", "1" })

-- A load on a set or a counter. The node may fail from some time on, and its values may be late.
local function draw_history(random, workload)
  local h, added = history.new(), {}
  local function read(ms, count)
    local shown = table.move(added, 1, count, 1, json.array())
    return h:did(ms, "n0", "read", nil, workload == "g-set" and shown or count)
  end
  local fails_from = pick(random, { 4, 18, math.huge, math.huge })
  for i = 1, 20 do
    if i >= fails_from then
      h:info(h:invoke(i * 100, "n0", "read"), i * 100 + 1).error.cause =
        { kind = "silent", text = "" }
    elseif i % 2 == 0 then
      read(i * 100, #added)
    else
      table.insert(added, h:did(i * 100, "n0", "add", workload == "g-set" and i or 1, true).value)
    end
  end
  local rounds = random:upto(4) - 1
  for round = 1, rounds do
    local is_whole = round == rounds and random:unit() < 0.9
    local op = read(round * 10000, is_whole and #added or #added - 1)
    op.final, op.round = true, round > 1 and round or nil
  end
  return h.ops
end

local function draw_events(random)
  local events = { { kind = "set up", node = "n0", time_us = 0 } }
  for i = 2, random:upto(4) do
    events[i] = { node = "n0", time_us = i * 400000, how = "exited",
      kind = pick(random, { "exited", "exited", "signalled", "started", "disk failed" }),
      is_restarted = random:unit() < 0.7, signal = pick(random, { 6, 11, 15, 15, 15 }) }
  end
  return events
end

local function add_fault(run, random, effects)
  local from_us = random:upto(2000000)
  table.insert(run.faults, { number = #run.faults + 1, fault = pick(random, faults.all), text = "",
    from_us = from_us, to_us = from_us + 100000, struck = { "n0" }, effects = effects })
  table.sort(run.faults, function(a, b) return a.from_us < b.from_us end)
end

local function draw_run(seed)
  local random, none = randoms.stream(seed, "record"), { sent = 0, received = 0 }
  local workload = pick(random, { "g-set", "g-counter" })
  local run = { opts = OPTS, script = "drawn", workload = workload, policy = "hearsay",
    history = draw_history(random, workload), events = draw_events(random), faults = {},
    problems = json.array(), warnings = json.array(), incidents = json.array(), start_us = 0,
    duration_us = 40000000,
    counts = { clients = none, servers = none }, journal = "" }
  if random:unit() < 0.4 then
    add_fault(run, random, 1)
  end
  if random:unit() < 0.1 then
    incidents.add(run, { kind = "second reply", node = "n0", text = "" })
  end
  return run, random
end

local function judged(run)
  exit_warnings.collect(run)
  local record = records.freeze(run)
  record.results, record.details = results.build(record)
  return record
end

describe("a record", function()
  it("is frozen", function()
    local record = judged((draw_run(1)))
    assert.error_matches(function() record.history = {} end, "frozen")
    assert.error_matches(function() record.has_recovered = true end, "frozen")
  end)

  it("has operations that cannot change", function()
    local record = judged((draw_run(1)))
    local before = json.encode(record.history, true)
    assert.error_matches(function() table.remove(record.history) end, "frozen")
    assert.error_matches(function() table.insert(record.history, {}) end, "frozen")
    assert.error_matches(function() record.history[1].outcome = "fail" end, "frozen")
    histories.copy(record.history)[1].outcome = "fail"
    assert.equal(before, json.encode(record.history, true))
  end)

  it("is not changed by its judges, who read none of its warnings", function()
    for seed = 1, SEEDS do
      local run, bare = draw_run(seed), draw_run(seed)
      exit_warnings.collect(run)
      local before = json.encode({ run.history, run.events, run.incidents, run.warnings }, true)
      local record = records.freeze(run)
      results.build(record)
      assert.equal(before, json.encode({ run.history, record.events, record.incidents,
        record.warnings }, true))
      bare.warnings = { { kind = "script errors", count = 1, node = "n0", text = "" } }
      results.build(bare)
      assert.same(lists.map(record.findings, finding.outline),
        lists.map(bare.findings, finding.outline))
    end
  end)

  it("has the same verdict with the warnings that 0.8.0 stored for its incidents", function()
    local count = 0
    for seed = 1, SEEDS do
      local live = judged((draw_run(seed)))
      local old = json.decode(store.encode(live))
      old.incidents, count = nil, count + #old.incidents
      local stored = assert(store.meta(json.encode(old)))
      stored.history, stored.journal = histories.copy(live.history), ""
      stored.results, stored.details = results.build(stored)
      assert.same(verdicts.plain(verdicts.of(live)), verdicts.plain(verdicts.of(stored)))
    end
    assert.is_true(count > 5)
  end)

  it("never gets a better mark by an idle fault", function()
    local codes = {}
    for seed = 1, SEEDS do
      local before, run, random = judged((draw_run(seed))).decision, draw_run(seed)
      for _ = 1, 8 do
        add_fault(run, random, 0)
      end
      assert.is_false(marks.is_worse(before.mark, judged(run).decision.mark), "seed " .. seed)
      codes[before.cause and before.cause.code or "valid"] = true
    end
    for _, code in ipairs({ "valid", "exited", "restarted", "hung", "mostly fails", "defect" }) do
      assert.is_true(codes[code], "no record has the cause " .. code)
    end
  end)

  it("is invalid with a value that nobody wrote in any read", function()
    local repeated = 0
    for seed = 1, SEEDS // 2 do
      local record = judged((draw_run(seed)))
      for at, op in ipairs(record.history) do
        if record.decision.mark == "VALID" and op.f == "read" and op.outcome == "ok" then
          local run = draw_run(seed)
          run.history[at].result = run.workload == "g-set"
            and lists.append({ NEVER_ADDED }, op.result) or NEVER_ADDED
          assert.equal("INVALID", judged(run).decision.mark, "seed " .. seed)
          repeated = repeated + (op.final and at < #run.history and 1 or 0)
        end
      end
    end
    assert.is_true(repeated > 5)
  end)

  it("has the same verdict once it is stored", function()
    for seed = 1, SEEDS do
      local live = judged((draw_run(seed)))
      local stored = assert(store.meta(store.encode(live)))
      stored.history = assert(store.history(
        table.concat(lists.map(live.history, json.encode), "\n"), live.workload))
      stored.journal = ""
      stored.results, stored.details = results.build(stored)
      assert.same(verdicts.plain(verdicts.of(live)), verdicts.plain(verdicts.of(stored)))
    end
  end)

  it("opens with the empty list of nodes that 0.6.0 stored", function()
    local run, random = draw_run(1)
    add_fault(run, random, 0)
    local text, count = store.encode(judged(run)):gsub('"struck":%b[]', '"struck":{}')
    assert.is_true(count > 0)
    assert.same({}, assert(store.meta(text)).faults[1].struck)
  end)
end)

describe("a search of runs that all pass", function()
  local ECHO = options.describe({ "challenges/echo_1.lua" })
  local PASSED = { verdict = verdicts.new("VALID", "valid", ""), operations = 9, messages = 9,
    aftermath = { effective_faults = { "kill", "partition", "pause", "skew" }, load = 9,
      successes = 9 } }

  local function plan_of(changes, has_disk)
    local opts = description.vary(ECHO, changes)
    local plan = plans.new(opts, { also = {}, without = {} })
    plan.traits = traits.blank(plans.for_calibration(plan, opts))
    plan.traits.has_disk = has_disk
    return plan, opts
  end

  it("gets no ✔ for less than the whole checklist, with any budget and first seed #slow", function()
    local counts = { VALID = 0, DOUBT = 0 }
    for seed = 1, 60 do
      local random = randoms.stream(seed, "budget")
      local first, has_disk = pick(random, { 0, 1, 1, 2, 5, 500 }), random:unit() < 0.5
      local plan, opts = plan_of({ seed = first,
        ["time-limit"] = pick(random, { 1, 2, 8, 30, 50, 50 }) }, has_disk)
      local sum, is_tried = totals.new({}, promises(plan, opts)), {}
      for number = first, first + pick(random, { 0, 2, 5, 29, 40, 40 }) do
        local assignment = schedule.assignment(plan, number)
        local item = assignment.strategy.item and assignment.strategy.item(plan, assignment.index)
        totals.add(sum, number, PASSED, { style = assignment.strategy.name, item = item })
        if item then
          is_tried[item.column .. tostring(item.variation or item.is_long)] = true
        end
      end
      local free = plan_of({}, has_disk)
      local items = lists.append(checklist.all_items(free), variations.required(plan))
      assert.equal(#variations.required(free), #variations.required(plan))
      local is_named = lists.find(promises(plan, opts).left_out, function(of)
        return of.name == "long outage in some variations" or of.name == "variations"
      end)
      for at, whole in ipairs(variations.required(free)) do
        assert(is_named or whole.variation == variations.required(plan)[at].variation)
      end
      local missed = lists.find(items, function(item)
        return not is_tried[item.column .. tostring(item.variation or item.is_long)]
      end)
      local mark = totals.verdict(sum).mark
      assert.equal(missed and "DOUBT" or "VALID", mark, "seed " .. seed)
      counts[mark] = counts[mark] + 1
    end
    assert.is_true(counts.VALID > 2 and counts.DOUBT > 2)
  end)
end)
