-- sim.show.screen, for histories and styles that no small run has. Whole screens are in
-- tests/sim/screens.

local copy_of = require "sim.base.copy"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local verdicts = require "sim.show.verdict"
local history = dofile("tests/sim/units/checkers/history.lua")
local parser = require "sim.options.parser"
local printer = require "sim.options.printer"
local results = require "sim.run.results"
local screen = require "sim.show.screen"

-- Renders a run of some operations, as ./sim test --verbose would.
local function render(ops, changes, style)
  changes = changes or {}
  local args = changes.args or { "-w", "broadcast", "--bin", "./node challenges/broadcast_3e.lua",
    "--node-count", "25", "--rate", "100", "--time-limit", "20", "--latency", "100", "--seed", "7" }
  local opts = assert(parser.parse_run(args))
  local run = {
    history = ops, opts = opts, workload = changes.workload or "broadcast",
    counts = { clients = { sent = 4000, received = 3999 },
      servers = changes.servers or { sent = 1234, received = 1233 } },
    problems = changes.problems or {}, warnings = changes.warnings or {},
    faults = changes.faults or {}, journal = "",
    duration_us = 30000000, start_us = 0, fingerprint = "9f86d081884c7d65",
    script = "./node challenges/broadcast_3e.lua", store = "store/broadcast/1",
    command = printer.command(opts),
  }
  run.results, run.details = results.build(run)
  return screen.render(run, copy_of(style or {}, { is_verbose = true })), run
end

-- Returns the evidence of a run in sentences, as the report and --json have it.
local function sentences(ops)
  local _, run = render(ops)
  return table.concat(lists.map(verdicts.of(run).rows, function(row) return row.text end), " ")
end

-- Everything on one line, one space wide, to look for sentences that may be broken anywhere.
local function flat(text)
  return (text:gsub("%s+", " "))
end

local function has(text, expected)
  assert.matches(expected, flat(text), 1, true)
end

-- Values that are everywhere after 0 to 1,700 ms.
local function good_run()
  local h = history.new()
  for v = 0, 34 do
    h:did(v, "n1", "broadcast", v)
  end
  for t = 0, 34 do
    local shown = {}
    for v = 0, t - 1 do
      shown[#shown + 1] = v
    end
    h:did(50 * t + 50, "n2", "read", nil, shown)
  end
  local all = {}
  for v = 0, 34 do
    all[v + 1] = v
  end
  h:did(29000, "n2", "read", nil, all)
  return h.ops
end

describe("the screen", function()
  it("keeps numbers of eight digits apart", function()
    has(render(good_run(), { servers = { sent = 15000050, received = 15000049 } }),
      " 15000050 15000049 ")
  end)

  it("keeps within a terminal that is narrower than 80 columns, and uses no more", function()
    local changes = { faults = { { fault = "partition", from_us = 0, to_us = 9000000,
      text = "a fault that takes many words to tell of, and then some more" } } }
    local plain = render(good_run(), changes)
    assert.equal(plain, render(good_run(), changes, { width = 80 }))
    assert.equal(plain, render(good_run(), changes, { width = 200 }))
    for width = 50, 79 do
      local text = render(good_run(), changes, { width = width })
      for line in text:gmatch("[^\n]+") do
        assert.is_true(format.columns(line) <= width, line)
      end
      assert.equal(width >= 70, text:find(" p99 +max") ~= nil)
    end
    assert.equal(render(good_run(), changes, { width = 40 }),
      render(good_run(), changes, { width = 20 }))
  end)

  it("tells the events of a lost value in order, also if they overlap", function()
    local h = history.new()
    h:ok(h:invoke(10, "n1", "broadcast", 1), 150)
    h:ok(h:invoke(20, "n2", "broadcast", 2), 101)
    h:ok(h:invoke(100, "n3", "read"), 105, { 1, 2 })
    h:did(200, "n4", "read", nil, {})
    local text = sentences(history.number(h.ops))
    local rest = " the value. At 0.200 s, a read at n4 does not have it."
    has(text, "value 2 is missing at n4. At 0.101 s, n2 acknowledges" .. rest)
    h.ops[#h.ops].result = { 2 }
    has(sentences(history.number(h.ops)), "At 0.105 s, a read at n3 shows" .. rest)
  end)

  it("says what else is wrong", function()
    local h = history.new()
    h:did(10, "n1", "broadcast", 1)
    h:did(20, "n1", "read", nil, { 1 })
    h:fail(h:invoke(30, "n1", "cas"), 31)
    h:fail(h:invoke(32, "n1", "cas"), 33, "abort")
    local text = render(h.ops, {
      args = { "--bin", "x", "--availability", "0.9" },
      problems = { { node = "n3", time = 1250000000, text = "not JSON: \27[31moops" } },
    })
    has(text, "INVALID 1 problem in the nodes Nodes") -- the rest follows from that
    has(render(h.ops, { args = { "--bin", "x", "--availability", "0.9" } }),
      "INVALID no cas succeeded, availability 0.5000 is below the required 0.9")
    has(text, "Nodes: n3 at 1.250 s: not JSON: ?[31moops")
    has(text, "Errors: abort 1 · temporarily_unavailable 1")
    has(text, "0.5000 · 2 of 4 operations ok")
  end)

  it("says why a run is unknown", function()
    has(render({}), "? UNKNOWN cannot judge: no value was read in the end")
    local h = history.new()
    for t = 1, 2 do
      h:did(t, "n1", "txn", { { "w", 1, 1 } }, { { "w", 1, 1 } })
    end
    assert.matches("UNKNOWN the workload's checker failed: 1 is written to key 1 twice",
      flat(render(h.ops, { workload = "txn-rw-register" })))
  end)

  it("shows warnings, however the run ended", function()
    local text = render(good_run(), { warnings = {
      { kind = "malformed replies", count = 1, node = "n2", time = 1500000000,
        text = "it has no echo" },
      { kind = "script errors", count = 1200, node = "n3", text = "mine.lua:7: oops" },
    } })
    has(text, "Script errors: 1,200, starting with n3: mine.lua:7: oops "
      .. "(store/broadcast/1/node-logs/n3.log) Malformed replies: n2 at 1.500 s: it has no echo")
  end)

  it("draws how stable latencies are distributed", function()
    local h = history.new()
    -- Known at 1 ms, missed by the last read at 1 + latency: 48 of 0, 24 of 1, 1 of 2, 12 of 3 ms.
    local latencies = { [0] = 48, 24, 1, 12 }
    local elements = {}
    for latency = 0, 3 do
      for _ = 1, latencies[latency] do
        elements[#elements + 1] = latency
        h:did(0, "n1", "broadcast", #elements)
      end
    end
    for ms = 1, 4 do
      local shown = {}
      for element, latency in ipairs(elements) do
        if latency < ms then
          shown[#shown + 1] = element
        end
      end
      h:did(ms + 1, "n1", "read", nil, shown)
    end
    local text = render(h.ops)
    assert.matches("\n Stable latency     █\n" .. (" "):rep(20) .. "█▄\n" .. (" "):rep(20)
      .. "██▁▆\n milliseconds       0   4\n", text, 1, true)
  end)

  it("keeps to 80 columns", function()
    local h = history.new()
    for v = 1, 100 do
      h:did(v, "n1", "broadcast", ("value %d "):format(v):rep(9))
    end
    h:did(200, "n2", "read", nil, { 5, 5 })
    local faults = {
      { fault = "partition", from_us = 0, to_us = 30000000, text = ("n1 n2 n3 "):rep(30) },
    }
    for _, style in ipairs({ {}, { ascii = true } }) do
      for line in render(h.ops, { faults = faults }, style):gmatch("[^\n]+") do
        assert(format.columns(line) <= 80, line)
      end
    end
  end)

  it("uses only ASCII when asked", function()
    local faults = { { fault = "partition", from_us = 0, to_us = 15000000,
      text = "one node alone: n3" } }
    local text = render(good_run(), { faults = faults }, { ascii = true })
    assert.not_matches("[\128-\255]", text)
    has(text, "* VALID")
    has(text, "#######")
    assert.matches("[\128-\255]", render(good_run()))
  end)

  it("uses colours only when asked, and they change nothing else", function()
    local plain = render(good_run())
    local colored = render(good_run(), nil, { color = true })
    assert.not_matches("\27", plain)
    assert.matches("\27[1;32m✔ VALID", colored, 1, true)
    assert.equal(plain, (colored:gsub("\27%[[%d;]*m", "")))
    local h = history.new()
    h:did(10, "n1", "broadcast", 1)
    h:did(20, "n1", "read", nil, {})
    assert.matches("\27[1;31m✘ INVALID", render(h.ops, nil, { color = true }), 1, true)
    assert.matches("\27[1;33m? UNKNOWN", render({}, nil, { color = true }), 1, true)
  end)
end)
