-- The table that judges exits, and the timeline that it reads. Nothing runs here.

local detect = require "sim.verdict.detect.exits"
local exit_warnings = require "sim.run.exit_warnings"
local exits = require "sim.verdict.exits"
local lists = require "sim.base.lists"
local migration = require "sim.store.run_migration"
local timeline = require "sim.record.timeline"

local START_US, EXIT_US = 1000, 1500
local ABRT, SEGV, TERM = 6, 11, 15

local function exit(fields)
  return { kind = "exited", node = "n0", time_us = fields.time_us or EXIT_US,
    signal = fields.signal, is_restarted = fields.restarts, is_clean = fields.is_clean,
    is_child = fields.is_child }
end

-- A run in which n0 has some events, and then exits.
local function run_of(case)
  local events = lists.map(case, function(kind)
    return { kind = kind, node = kind ~= "set up" and case.node or "n0", time_us = START_US }
  end)
  table.insert(events, exit(case))
  return { events = events, faults = { case.fault }, start_us = START_US,
    opts = { loss = case.loss } }
end

local STRUCK = { from_us = 0, effects = 1 }

describe("an exit", function()
  for name, case in pairs({
    ["without a fault"] = { "set up", restarts = true, code = "exited" },
    ["without restart"] = { "set up", fault = STRUCK, code = "exited", is_fatal = true },
    ["with status 0 and restart"] = { "set up", restarts = true, is_clean = true },
    ["with status 0 and restart, after a fault"] = { "set up", restarts = true, is_clean = true,
      fault = STRUCK },
    ["with status 0 and no restart"] = { "set up", is_clean = true, code = "exited",
      is_fatal = true },
    ["of a child by SIGSEGV"] = { "set up", is_child = true, signal = SEGV,
      code = "crashed child" },
    ["of a child by SIGABRT"] = { is_child = true, signal = ABRT, code = "crashed child" },
    ["of a child by SIGABRT after a disk error"] = { "set up", "disk failed", is_child = true,
      signal = ABRT },
    ["during the first start"] = { restarts = true },
    ["by SIGSEGV during the first start"] = { restarts = true, signal = SEGV, code = "exited" },
    ["after a fault"] = { "set up", restarts = true, fault = STRUCK, code = "restarted" },
    ["under --loss"] = { "set up", restarts = true, loss = 0.1, code = "restarted" },
    ["after an idle fault"] = { "set up", restarts = true, fault = { from_us = 0, effects = 0 },
      code = "exited" },
    ["before a fault"] = { "set up", restarts = true, fault = { from_us = 501, effects = 1 },
      code = "exited" },
    ["after a power failure that lost nothing"] = { "set up", "power lost", "started",
      restarts = true, fault = { from_us = 0, effects = 0, silenced = { "n0" } },
      code = "restarted" },
    ["after a stop at a disk call"] = { "set up", "power lost", "started", restarts = true,
      fault = { from_us = 0, effects = 0, struck = { "n0" }, absences = { { node = "n0" } } },
      code = "restarted" },
    ["by SIGSEGV after a fault"] = { "set up", restarts = true, fault = STRUCK, signal = SEGV,
      code = "exited" },
    ["after a disk error"] = { "set up", "disk failed", fault = STRUCK },
    ["after a disk error, with restart"] = { "set up", "disk failed", restarts = true,
      fault = STRUCK },
    ["after the disk error of another node"] = { "set up", "disk failed", node = "n1",
      restarts = true, fault = STRUCK, code = "restarted" },
    ["after a disk error and a new start"] = { "set up", "disk failed", "killed", "started",
      restarts = true, fault = STRUCK, code = "restarted" },
    ["after damage and a new start"] = { "set up", "disk damaged", "started", fault = STRUCK },
    ["by SIGSEGV after a disk error, with restart"] = { "set up", "disk failed", restarts = true,
      signal = SEGV, code = "exited" },
    ["with a restart, just as SIGTERM comes"] = { "set up", "signalled", restarts = true,
      fault = STRUCK, code = "restarted" },
    ["after SIGTERM"] = { "set up", "signalled", signal = TERM },
    ["by SIGABRT after SIGTERM"] = { "set up", "signalled", signal = ABRT,
      code = "unclean shutdown" },
    ["by SIGSEGV after SIGTERM"] = { "set up", "signalled", signal = SEGV, code = "exited" },
    ["after SIGTERM and a new start"] = { "set up", "signalled", "shut down", "started",
      code = "exited", is_fatal = true },
  }) do
    it(("%s is %s"):format(name, case.code or "expected"), function()
      local judged = exits.judge(run_of(case))[1]
      assert.same({ case.code, case.is_fatal == true }, { judged.code, judged.is_fatal })
    end)
  end

  it("after SIGTERM is a finding for each signal that dumps core", function()
    local signals = {}
    for signal = 1, 31 do
      local run = run_of({ "set up", "signalled", signal = signal })
      detect(run, function(code) lists.add(signals, code, signal) end)
    end
    assert.same({ exited = { 4, 7, 11 }, ["unclean shutdown"] = { 5, 6, 8, 31 } }, signals)
  end)

  it("counts once if a shell passes on the signal of its child", function()
    local run = run_of({ "set up", is_child = true, signal = SEGV })
    table.insert(run.events, exit({ restarts = true, signal = SEGV, time_us = EXIT_US + 50 }))
    assert.same({ "exited" }, lists.map(exits.judge(run), function(one) return one.code end))
  end)

  it("stands for the others if it is the first of the gravest", function()
    local run = run_of({ "set up", restarts = true, fault = STRUCK })
    for _, time_us in ipairs({ 2000, 3000 }) do
      table.insert(run.events, exit({ restarts = true, signal = SEGV, time_us = time_us }))
    end
    assert.equal(2000, exits.worst(exits.judge(run)).event.time_us)
  end)

  it("keeps the cause that 0.7.0 has stored", function()
    for _, cause in ipairs({ "start", "disk", "fault", "none", "memory" }) do
      local run = run_of({ fault = cause ~= "none" and STRUCK or nil })
      run.warnings = { { kind = "restarts", node = "n0", time = 5000, cause = cause,
        text = "a program exited with status 1, and was started again: no space" } }
      run.events, run.problems, run.arguments = nil, {}, {}
      migration.complete(run, ".")
      local found = exits.judge(run)[1]
      assert.equal(cause, found.cause)
      assert.matches("^n0 exited with status 1[%l ]*: no space$", exit_warnings.summary(run, found))
    end
  end)
end)

describe("a machine", function()
  it("stays on when its process is killed", function()
    local state, seen = timeline.FIRST, {}
    for i, kind in ipairs({ "killed", "power lost", "started" }) do
      state = timeline.after(state, { kind = kind })
      seen[i] = state.machine .. " " .. state.process
    end
    assert.same({ "on down", "off down", "on running" }, seen)
  end)
end)
