-- The page of a run: the data in it, and that nothing in a run can become HTML.

local data = require "sim.report.data"
local history = dofile("tests/sim/units/checkers/history.lua")
local json = require "hearsay.json"
local kafka = dofile("tests/sim/units/checkers/kafka_history.lua")
local kinds = require "sim.base.kinds"
local parser = require "sim.options.parser"
local report = require "sim.report"
local results = require "sim.run.results"

-- A judged run of some operations. Changes: options (text), script, faults, journal, problems.
local function run_of(workload, ops, changes)
  changes = changes or {}
  local args = kinds.command_words(("-w %s x.lua %s"):format(workload, changes.options or ""))
  local counts = { sent = 6, received = 5 }
  local run = {
    opts = assert(parser.parse_run(args)), workload = workload, script = changes.script or "x.lua",
    faults = changes.faults or {}, duration_us = 9000000, history = ops,
    journal = changes.journal or "", counts = { clients = counts, servers = counts },
    warnings = {}, problems = changes.problems or {}, start_us = 1000000,
  }
  run.results, run.details = results.build(run)
  return run
end

local function build(...)
  return data.build(run_of(...))
end

local function event(time_us, kind, id, src, dest, body)
  return ('{"time":%d,"event":"%s","id":%d,"message":{"src":%s,"dest":%s,"body":%s}}\n')
    :format(time_us, kind, id, json.encode(src), json.encode(dest), body)
end

-- Value 7 is lost at n2; value 8 is everywhere after 19 ms.
local function lossy()
  local h = history.new()
  h:did(10, "n1", "broadcast", 7)
  h:did(20, "n1", "broadcast", 8)
  h:did(40, "n2", "read", nil, {})
  h:did(60, "n2", "read", nil, { 8 })
  h:did(100, "n2", "read", nil, { 8 })
  return h.ops
end

describe("the page", function()
  it("is one file that loads nothing, in which texts of a run are never HTML", function()
    local evil = '</script><!-- <script>alert(1)</script>{{title}}'
    local h = history.new()
    h:did(1, "n1", "echo", evil, evil .. "!")
    local text = assert(report.render(run_of("echo", h.ops, { script = evil,
      problems = { { node = evil, time = 0, text = evil } },
      journal = event(1000000, "send", 0, evil, "n1", json.encode({ type = evil })) })))
    for _, unwanted in ipairs({ "<script>alert", "<!--", "<script src", "@import", "url(" }) do
      assert.is_nil(text:find(unwanted, 1, true), unwanted)
    end
    assert.equal(3, select(2, text:gsub("</script", "")))
    assert.matches("<title>INVALID: echo &lt;/script&gt;", text, 1, true)
  end)

  it("has a line for each message: when it was sent, from whom, to whom, and received", function()
    local long = "[" .. ("123456,"):rep(40) .. "7]"
    local text = event(1000100, "send", 4, "n1", "n2", '{"type":"a","list":' .. long .. "}")
      .. event(1000200, "send", 5, "n2", "c1", '{"type":"b","list":' .. long .. "}")
      .. event(1000300, "recv", 4, "n1", "n2", "{}") .. event(1000400, "recv", 4, "n1", "n2", "{}")
    local messages = json.decode(data.messages(text, 1000000))
    assert.same({ 100, "n1", "n2", { type = "a", list = json.decode(long) }, 300, 400 },
      messages[1])
    assert.same({ 200, "n2", "c1" }, { table.unpack(messages[2], 1, 3) })
    local cut = messages[2][4].list -- a client's reply shows the beginning of a long list
    assert.same({ 123456, "…", nil }, { cut[1], cut[#cut], messages[2][5] })
    assert(#cut < 20)
    -- One copy of the first message arrives all the same.
    local drop = '{"time":1000250,"id":%d,"reason":"partition"}\n'
    messages = json.decode(data.messages(text, 1000000, drop:format(4) .. drop:format(5)))
    assert.same({ 300, "partition" }, { messages[1][5], messages[2][5] })
    assert.equal("messages.jsonl, line 5: expected time, event, id and message in this order",
      select(2, data.messages(text .. "{}\n", 0)))
  end)
end)

describe("the data of the page", function()
  it("has operations, with the values that they give and that reads are first to show", function()
    local ops = build("broadcast", lossy()).operations
    assert.same({ process = 1, node = "n1", f = "broadcast", invoke_us = 10000,
      complete_us = 11000, outcome = "ok", gives = 7, given = "7", answered = "" }, ops[1])
    assert.same({ {}, { 8 }, {} }, { ops[3].shows, ops[4].shows, ops[5].shows })
  end)

  it("has the texts of operations only if the run has failed", function()
    local h = history.new()
    h:did(1, "n1", "echo", "a", "a")
    assert.is_nil(build("echo", h.ops).operations[1].given)
    h:did(5, "n1", "echo", { to = 2, key = false }, { ("x"):rep(30):byte(1, -1) })
    local op = build("echo", h.ops).operations[2]
    assert.same({ "key false, to 2", "30 values" }, { op.given, op.answered })
  end)

  it("has Raft's gauges apart, unless their samples name no node", function()
    local run, dots = run_of("broadcast", lossy()), { { 0, 1 }, { 1000000, 3 } }
    local steps = { n0 = { { 0, 1000000, 3 } } }
    run.results.measures = { ["raft term"] = { min = 1, max = 3, last = { n0 = 3 } },
      ["raft role"] = { min = 1, max = 3 } }
    run.measure_pictures = { ["raft term"] = { dots = dots, steps = steps },
      ["raft role"] = { dots = dots } }
    local built = data.build(run)
    assert.same({ { name = "raft term", last = "3", min = 1, max = 3, steps = steps } },
      built.gauges)
    assert.same({ { name = "raft role", measure = { min = 1, max = 3 },
      picture = { dots = dots } } }, built.measures)
  end)

  it("has the limits and published figures of the challenge that was run, if any", function()
    local conditions = "--node-count 25 --rate 100 --latency 100 --time-limit 5"
    local built = build("broadcast", lossy(), { options = conditions })
    local figures, challenge = built.figures, built.challenge
    assert.same({ "3d", 600, "3e", 2000 }, { challenge.limits[1].name, challenge.limits[1].most,
      challenge.limits[2].name, challenge.limits[2].most })
    assert.same({ 13, 1.2, 19 }, { #challenge.published, figures.servers, figures.most })
    assert.is_nil(build("broadcast", lossy(), { options = conditions .. " --node-count 24" })
      .challenge)
  end)

  it("has the latency of values or polls where the checker knows it", function()
    assert.same({ latency = { 19 }, known = { 21000 } }, build("broadcast", lossy()).waits)
    assert.same({ latency = { 19, 0 }, known = { 21000, 61000 } },
      build("kafka", kafka.parse("n2 assign a\nn1 send a 1 @0\nn2 poll\nn2 poll\nn2 poll a 0:1\n"
        .. "n1 send a 2 @1\nn2 poll a 1:2")).waits)
  end)
end)

describe("anomalies", function()
  it("come with the operations that prove them", function()
    local found = build("broadcast", lossy()).anomalies
    assert.equal(1, #found)
    assert.equal("Lost", found[1].label)
    assert.matches("^value 7 is missing at n2. At 0.011 s, n1 acknowledges the value. At 0.100 s, "
      .. "a read at n2 does not have it; no read ever showed it.$", found[1].texts[1])
    assert.same({
      { op = 0, given = "7", answered = "", role = "confirms the value" },
      { op = 4, given = "", answered = "[8]", role = "misses the value", wrong = true },
    }, found[1].proofs)
  end)

  it("find operations by their times where the checker gives no index", function()
    local h = history.new()
    for i, id in ipairs({ 5, 6, 5 }) do
      h:did(10 * i, "n" .. i, "generate", nil, id)
    end
    local proofs = build("unique-ids", h.ops).anomalies[1].proofs
    assert.same({ 0, 2, nil }, { proofs[1].op, proofs[2].op, proofs[3] })
  end)

  it("show only the key that a case is about, and of two polls the later as wrong", function()
    local back
    for _, case in ipairs(build("kafka", kafka.parse("n1 send a 1 @0\nn1 send a 2 @1\n"
      .. "n1 send b 9 @0\nn2 poll a 0:1 1:2\nn2 poll a 0:1 b 0:9")).anomalies) do
      back = case.label == "Out of order" and case or back
    end
    assert.same({ { op = 3, given = "", answered = "[[0,1],[1,2]]" },
      { op = 4, given = "", answered = "[[0,1]]", wrong = true } }, back.proofs)
  end)

  it("name transactions as the explanation does", function()
    local h = history.new()
    h:did(10, "n1", "txn", { { "w", 1, 1 } }, { { "w", 1, 1 } })
    for v = 2, 3 do
      h:did(10 * v, "n" .. v, "txn", json.decode(('[["r",1,null],["w",1,%d]]'):format(v)),
        json.decode(('[["r",1,1],["w",1,%d]]'):format(v)))
    end
    local found
    for _, case in ipairs(build("txn-rw-register", h.ops).anomalies) do
      found = case.texts[1]:find("^lost%-update") and case or found
    end
    assert.same({ { op = 0, given = "w 1=1", answered = "" },
      { op = 1, given = "r 1=1, w 1=2", answered = "", role = "T1" },
      { op = 2, given = "r 1=1, w 1=3", answered = "", role = "T2" } }, found.proofs)
  end)

  it("include errors of nodes and odd reads, but no figures", function()
    assert.same({ { label = "Nodes", texts = { "n1 at 2.500 s: wrote no JSON" }, proofs = {} } },
      build("echo", {}, { problems = { { node = "n1", time = 2500000000,
        text = "wrote no JSON" } } }).anomalies)
    local h = history.new()
    h:did(10, "n1", "broadcast", 7)
    h:did(20, "n1", "read", nil, { 7, 9 })
    assert.same({ { label = "Sent by no client", texts = { "9" }, proofs = {} } },
      build("broadcast", h.ops).anomalies)
    assert.same({}, build("kafka", kafka.parse("n1 send a 1 @0\nn2 poll a 0:1")).anomalies)
  end)
end)
