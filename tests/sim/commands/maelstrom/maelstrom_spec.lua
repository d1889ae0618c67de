-- #slow
-- Command lines and scripts that were written for Maelstrom.

local edn = require "sim.store.edn"
local json = require "hearsay.json"
local parser = require "sim.options.parser"
local printer = require "sim.options.printer"
local shell = dofile("tests/helpers/shell.lua")

describe("Maelstrom's command line", function()
  local sh = shell.open(teardown)

  local function parse(...)
    return parser.parse({ "--bin", "x.lua", ... }, parser.RUN)
  end

  it("names nodes in three ways, which add up", function()
    local file = sh:write("nodes", "\xEF\xBB\xBFa\r\n\r\n b")
    assert.same({ "n1" }, parse("-n", "n1").run.nodes)
    local opts = assert(parse("--node", "d", "--nodes", "c", "-n", "e", "--nodes-file", file))
    assert.same({ "a", "b", "c", "d", "e" }, opts.run.nodes)
    assert.equal("./sim test x.lua --nodes a,b,c,d,e --seed 1", printer.command(opts.run))
    assert.same({ "n0" }, parse("-n", "a", "--node-count", "1").run.nodes)
    assert.matches("a is there twice", select(2, parse("-n", "a", "-n", "a")))
    assert.matches("No such file", select(2, parse("--nodes-file", sh:path("none"))))
    assert.matches("it is empty", select(2, parse("--nodes-file", sh:write("empty", "\n"))))
  end)

  it("hands other words to the program, wherever they stand", function()
    local opts = assert(parser.parse({ "first", "--bin", "x.lua", "-wecho", "b.txt", "--", "-c" },
      parser.RUN))
    assert.same({ "first", "b.txt", "-c" }, opts.args)
    assert.same({ "echo", "passing first to the program" }, { opts.run.workload, opts.notes[1] })
  end)

  it("may have options that mean nothing here", function()
    local opts = assert(parse("--password", "secret", "--no-ssh", "--max-writes-per-key=10000000"))
    assert.matches("^%-%-password is ignored: ", opts.notes[1])
    assert.matches("^%-%-no%-ssh is ignored: ", opts.notes[2])
    assert.equal("./sim test x.lua --max-writes-per-key 10000000 --seed 1",
      printer.command(opts.run))
    assert.matches("unknown option %-%-no%-shh", select(2, parse("--no-shh")))
  end)

  it("is refused with a typographic character, which is named", function()
    for word, said in pairs({
      ["–-nemesis"] = "a typographic dash (U+2013), as copied text often does; type --nemesis",
      ["—rate=5"] = "a typographic dash (U+2014), as copied text often does; type --rate",
      ["--node‑count"] = "(U+2011), as copied text often does; type --node-count",
      ["−w"] = "(U+2212), as copied text often does; type -w",
      ["--rate\u{A0}5"] = "a no-break space (U+00A0), as copied text often does; type --rate 5",
    }) do
      assert.matches(said, select(2, parse(word)), 1, true)
    end
    assert.same({ "a–b", "name=–" }, parse("a–b", "name=–").args)
  end)
end)

describe("Maelstrom's files", function()
  local sh = shell.open(teardown)

  local function sim(arguments)
    return sh:run(sh.root .. "/sim " .. arguments, { cwd = sh.folder })
  end
  local function test(script, arguments)
    return sim(("test %s/%s.lua --no-report %s"):format(sh.root, script, arguments))
  end

  it("have the figures where scripts look for them", function()
    test("challenges/broadcast_3c", "--time-limit 2 --latency 50 --nemesis partition")
    local text, results = sh:read("store/current/results.edn"), sh:read("store/latest/results.json")
    assert.equal(text, sh:read("store/broadcast/latest/results.edn"))
    results = json.decode(results)
    assert.equal(results.net.servers["msgs-per-op"], tonumber(text:match(":servers {:send%-count "
      .. "%d+,\n +:recv%-count %d+,\n +:msg%-count %d+,\n +:msgs%-per%-op ([%d.]+)")))
    assert.equal(math.floor(results.workload["stable-latencies"]["1"]),
      tonumber(text:match(":stable%-latencies {0 %d+, 0.5 %d+, 0.95 %d+, 0.99 %d+, 1 (%d+)}")))
    assert.matches("^%b{}\n$", text)
    assert.equal(2, select(2, text:gsub(":msgs%-per%-op", "")))
    assert.matches(":lost (),", text, 1, true)
    assert.matches("\n :valid%? true}\n\n\nEverything looks good! [^\n]*\n$",
      sh:read("store/latest/jepsen.log"))
    local history = sh:read("store/latest/history.edn")
    assert.matches("^{:index 0, :time 0, :type :info, :process :nemesis, :f :start%-partition, "
      .. ':value :[%l-]+}\n{:index 1,[^\n]* :value %[:isolated {"n%d" #{"n%d"', history)
    assert.matches(":f :stop%-partition, :value nil}\n[^\n]* :value :network%-healed}", history)
    assert.equal(results.stats.count, select(2, history:gsub(":type :invoke", "")))
  end)

  it("end with the verdict of an invalid run", function()
    test("tests/sim/broken/txn_forgets", "-w txn-list-append --time-limit 2 --rate 50")
    assert.matches("\n :valid%? false}\n\n\nAnalysis invalid! [^\n]*\n$",
      sh:read("store/latest/jepsen.log"))
    assert.matches(":anomaly%-types %(:%a", sh:read("store/latest/results.edn"))
    assert.matches("\n%d+\t:ok\t:txn\t%[%[:append %d+ %d+%]", sh:read("store/latest/history.txt"))
  end)

  it("have every read of a challenge's history, which report writes again", function()
    test("challenges/broadcast_3e", "--node-count 25 --time-limit 10 --rate 100 --latency 100")
    local expected, text = {}, sh:read("store/latest/history.txt")
    for _, line in ipairs(shell.lines(sh:read("store/latest/history.jsonl"))) do
      local op = json.decode(line)
      expected[op.complete_index] = op.f == "read" and edn.encode(op.result) or tostring(op.value)
    end
    for index, line in ipairs(shell.lines(text)) do
      assert.equal(expected[index], line:match("^%d+\t:ok\t:%l+\t(.*)"))
    end
    os.remove(sh:path("store/latest/history.txt"))
    assert.equal(0, sim("report --edn").status)
    assert.equal(text, sh:read("store/latest/history.txt"))
  end)

  it("have Maelstrom's keys for lin-kv, its empty errors, and Jepsen's kills", function()
    test("challenges/lin_kv", "--time-limit 3 --node-count 3 --faults kill:n1@1-2")
    assert.matches(":results {0 {", sh:read("store/latest/results.edn"), 1, true)
    assert.matches(':kill\t{"n1" :killed}\n.*\t:start\t:all\n', sh:read("store/latest/history.txt"))
    test("challenges/g_counter_4", "-w g-counter --time-limit 1")
    assert.matches(":errors nil", sh:read("store/latest/results.edn"))
    test("challenges/txn_6a", "-w txn-rw-register --node-count 1 --time-limit 1")
    assert.matches(":anomalies nil", sh:read("store/latest/results.edn"))
  end)

  it("keep strings and wide numbers as they are", function()
    local v = json.decode('{"a b":["\\"\\n",null,true,1.5,18446744073709551616,{}]}', false, true)
    assert.equal('{"a b" ["\\"\\n" nil true 1.5 18446744073709551616 {}]}', edn.encode(v))
    for _, text in ipairs({ json.encode(v), '{"a":[1,null,"null"],"b":{"c":"x y"},"d":[]}', "null",
      '["a,b","c:null"]' }) do
      assert.equal(edn.encode(json.decode(text, false, true)), edn.from_json(text))
    end
    assert.equal('"a b"', edn.encode(edn.keyword("a b")))
  end)

  it("are listed by serve, the newest first, also if damaged or Maelstrom's own", function()
    assert.matches("there are no runs in listed", sim("serve listed --no-open").err)
    test("challenges/echo_1", "--time-limit 1 --store listed")
    sh:run("mkdir -p listed/kafka/20010101T000000.000Z 'listed/<b>/20020101T000000'",
      { cwd = sh.folder })
    sh:write("listed/kafka/20010101T000000.000Z/results.edn",
      "{:a {:valid? true},\n :valid? false}\n")
    sh:write("listed/<b>/20020101T000000/run.json", "{")
    local ran = sim("serve listed --no-open --port 8080")
    assert.equal("listed/index.html lists 3 runs\n", ran.out)
    assert.matches("--port is ignored", ran.err, 1, true)
    local runs = json.decode(sh:read("listed/index.html"):match('id="data">(.-)</script>')).runs
    assert.same({ "VALID", "every echo came back as it was sent", 1 },
      { runs[1].verdict, runs[1].text, runs[1].figures.ok })
    assert.same({ "<b>", "its results cannot be read" }, { runs[2].workload, runs[2].text })
    assert.equal("INVALID", runs[3].verdict)
  end)

  it("are read again as an editor saves them", function()
    test("challenges/echo_1", "--time-limit 1")
    for _, name in ipairs({ "history.jsonl", "messages.jsonl", "run.json", "results.json" }) do
      local text = sh:read("store/latest/" .. name):gsub("\n", "\r\n\r\n"):gsub("%s+$", "")
      sh:write("store/latest/" .. name, "\xEF\xBB\xBF" .. text)
    end
    assert.matches("\n ✔ VALID .*has the same results\n$", sim("check").out)
    assert.equal(0, sim("report").status)
  end)
end)
