-- #slow
-- Beside the real Maelstrom: the commands that it can start, and the pages of its runs.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local sh = shell.open(teardown)

local function sim(arguments)
  return sh:run(sh.root .. "/sim " .. arguments, { cwd = sh.folder })
end

describe("a script that Maelstrom could not start", function()
  local ECHO = shell.read("challenges/echo_1.lua")
  local BODY = ECHO:match("\n(.*)")
  -- Starts a node as Maelstrom does: one path, in another folder.
  local MOCK = [[maelstrom() { bin=$5; while [ "$1" != -- ]; do shift; done; shift
    cd away && "$bin" "$@" <init; }; ]]

  local function test(arguments)
    return sim("test -w echo --time-limit 1 --no-report --store echoes " .. arguments).out
  end

  setup(function()
    sh:run("mkdir away", { cwd = sh.folder })
    sh:write("away/init", '{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,'
      .. '"node_id":"n0","node_ids":["n0"]}}\n')
    sh:write("own.lua", BODY)
    sh:write("copy.lua", ECHO)
    sh:write("plain.lua", "#!/usr/bin/env -S hearsay node\n" .. BODY)
  end)

  for _, case in ipairs({
    { "--bin own.lua", "no #! line" }, { "--bin plain.lua", "not executable" },
    { "--bin copy.lua", "works only in" }, { "--bin './node own.lua'", "path of one file" },
    { "--bin ROOT/node -- own.lua", "another working folder" },
  }) do
    it("gets a command that works in place of " .. case[1], function()
      local out = test((case[1]:gsub("ROOT", sh.root)))
      assert.matches(case[2], (out:gsub("%s+", " ")), 1, true)
      local command = out:match("  (maelstrom test .-)\n\n")
      local ran = sh:run("sh " .. sh:write("start.sh", MOCK .. command), { cwd = sh.folder })
      assert.matches("init_ok", ran.out .. ran.err)
    end)
  end

  it("gets a command that works for a script inside the executable", function()
    local executable = sh.root .. "/" .. dofile("tests/helpers/built.lua").executable
    local out = sh:run(executable .. " test -w echo --time-limit 1 --no-report --store echoes "
      .. "--bin './node challenges/echo_1.lua'", { cwd = sh.folder }).out
    local command = out:match("  (maelstrom test .-)\n\n")
    local ran = sh:run("sh " .. sh:write("start.sh", MOCK .. command), { cwd = sh.folder })
    assert.matches("init_ok", ran.out .. ran.err)
  end)

  it("gets no note if the command works, or is not for Maelstrom", function()
    for _, arguments in ipairs({ "own.lua", "--bin own.lua --strict",
      "--bin own.lua --nemesis pause", ("--bin %s/challenges/echo_1.lua"):format(sh.root),
      ("--bin %s/node -- %s"):format(sh.root, sh:path("own.lua")) }) do
      local out = test(arguments)
      assert.matches("VALID", out)
      assert.not_matches("maelstrom test", out)
    end
  end)
end)

describe("a run that Maelstrom stored", function()
  local RUN = "store/broadcast/20260101T120000.000Z/"

  local function data_of(path)
    return json.decode(sh:read(path):match('id="data">(.-)</script>'))
  end

  before_each(function()
    sh:run(("rm -rf store && mkdir -p %s && cp %s/tests/sim/pages/maelstrom/* %s && ln -s ../%s %s")
      :format(RUN, sh.root, RUN, RUN, "store/latest"), { cwd = sh.folder })
    sh:write(RUN .. "jepsen.log", "INFO jepsen.core: Command line:\n"
      .. "lein run test -w broadcast --bin ./node --time-limit 4 -- mine.lua\n")
  end)

  it("gets a page with its figures and partitions", function()
    assert.same({ status = 0, out = "store/latest/report.html\n", err = "The page shows "
      .. "Maelstrom's run broadcast/20260101T120000.000Z of ./node mine.lua\n" }, sim("report"))
    local data = data_of(RUN .. "report.html")
    assert.same({ "VALID", 2, 3 }, { data.verdict.mark, data.figures.servers, #data.operations })
    assert.same({ 1, 500000, 3000000 },
      { #data.faults, data.faults[1].from_us, data.faults[1].to_us })
  end)

  it("shows its kills and pauses, which may overlap", function()
    local lines = { sh:read(RUN .. "history.edn") }
    for i, op in ipairs({ ":pause, :value :all", ':pause, :value {"n0" :paused}',
      ":kill, :value nil", ':kill, :value {"n2" :killed, "n1" :killed, "n0" :not-running}',
      ":resume, :value :all", ':resume, :value {"n0" :resumed}', ":start, :value :all" }) do
      table.insert(lines, ("{:type :info, :f %s, :time %d, :process :nemesis}")
        :format(op, 3100000000 + i * 1000))
    end
    sh:write(RUN .. "history.edn", table.concat(lines, "\n"))
    sim("report")
    local shown = {}
    for i, fault in ipairs(data_of(RUN .. "report.html").faults) do
      shown[i] = ("%s: %s, %d us"):format(fault.fault, fault.text, fault.to_us - fault.from_us)
    end
    assert.same({ "pause: n0 paused, 4 us", "kill: n1 n2 killed, 4 us" },
      { table.unpack(shown, 2) })
  end)

  it("is not shown as valid unless Maelstrom agrees", function()
    for results, mark in pairs({ ["{:valid? false}"] = "INVALID", [""] = "UNKNOWN" }) do
      sh:write(RUN .. "results.edn", results)
      sim("report")
      local data = data_of(RUN .. "report.html")
      assert.equal(mark, data.verdict.mark)
      assert.is_nil(data.figures.servers)
    end
  end)

  it("gets its page from serve", function()
    sim("serve --no-open")
    local run = data_of("store/index.html").runs[1]
    assert.same({ true, "./node mine.lua", 2 }, { run.has_report, run.script, run.figures.servers })
    assert.equal("VALID", data_of(RUN .. "report.html").verdict.mark)
  end)

  it("is listed with its lost values", function()
    sh:write(RUN .. "results.edn", "{:workload {:lost-count 12}, :valid? false}")
    sim("serve --no-open")
    assert.matches("12 values lost", data_of("store/index.html").runs[1].text)
  end)

  it("is named by the commands that cannot use it", function()
    assert.matches("run of Maelstrom", sim("topology store/latest").err)
    assert.matches("run of Maelstrom", sim("replay store/latest").err)
  end)

  it("may lack its history, or be missing", function()
    os.remove(sh:path(RUN .. "history.edn"))
    assert.matches("stored no history", sim("report").err)
    assert.equal(0, sim("serve --no-open").status)
    os.remove(sh:path("store/latest"))
    assert.matches("no run in store/latest; ./sim test", sim("report").err, 1, true)
  end)
end)

describe("a command of Maelstrom's without an option that it needs", function()
  local CARD = '--bin "./node challenges/broadcast_3e.lua"'
  local RUN = "store/lin-kv/20260101T120000.000Z/"
  local CRASH = "Caused by: java.lang.AssertionError: Assert failed: With 5 worker threads, this "
    .. "jepsen.concurrent/concurrent-generator cannot run a key with 10 threads concurrently. "
    .. "Consider raising your test's :concurrency to at least 10.\n"

  local function test(arguments)
    local ran = sh:run(("./sim test --time-limit 9 --no-report --store %s %s")
      :format(sh:path("tests"), arguments))
    assert.equal(0, ran.status)
    return (ran.out:gsub("[%s\\]+", " "))
  end

  local function store(arguments, log)
    sh:run(("rm -rf store && mkdir -p %snode-logs && ln -s ../%s store/latest"):format(RUN, RUN),
      { cwd = sh.folder })
    sh:write(RUN .. "jepsen.log", ("Command line:\nlein run test %s\n%s"):format(arguments, log))
  end

  local function assert_both_say(...)
    for _, command in ipairs({ "report", "check" }) do
      local ran = sim(command)
      assert.not_equal(0, ran.status)
      for _, text in ipairs({ ... }) do
        assert.matches(text, ran.err, 1, true)
      end
    end
  end

  it("runs in the simulator, which prints the command with -w", function()
    local out = test(CARD)
    assert.matches("Maelstrom needs -w broadcast", out, 1, true)
    assert.matches("maelstrom test -w broadcast " .. CARD .. " --time-limit 9 ", out, 1, true)
    assert.not_matches("Maelstrom needs", test("-w broadcast " .. CARD))
    assert.not_matches("Maelstrom needs", test("challenges/broadcast_3e.lua"))
  end)

  it("is not suggested with a value that Maelstrom refuses", function()
    for _, options in ipairs({ "--topology ring", "--latency 0.5", "--latency-dist exponential",
      "--latency-dist uniform", "--latency-dist exact" }) do
      local out = test("--bin challenges/broadcast_3b.lua " .. options)
      assert.matches("Maelstrom cannot run " .. options .. ": ", out, 1, true)
      assert.not_matches("maelstrom test", out, 1, true)
    end
    assert.matches("maelstrom test -w broadcast", test("--bin challenges/broadcast_3b.lua "
      .. "--topology tree4 --latency 5 --latency-dist exponential"), 1, true)
    assert.matches("it reads the list as one name", test("-w txn-list-append --bin "
      .. "challenges/txn_list_append.lua --consistency-models read-committed,serializable"))
  end)

  it("gets the clients that lin-kv needs", function()
    assert.matches("maelstrom test %-w lin%-kv %S+ %S+ %-%-node%-count 1 %-%-concurrency 2n",
      test("--bin challenges/lin_kv.lua --node-count 1"))
    assert.not_matches("Maelstrom needs",
      test("--bin challenges/lin_kv.lua --node-count 1 --concurrency 4n"))
  end)

  it("gets the number of nodes in the script's graph file", function()
    local edges = sh:write("three.txt", "n0 n1\nn1 n2\n")
    local script = "challenges/broadcast_3e.lua topology=" .. edges
    assert.matches("Maelstrom needs --node-count 3", test(script), 1, true)
    assert.not_matches("Maelstrom needs", test(script .. " --node-count 3"))
  end)

  it("gets the names in the script's graph file, quoted for a shell", function()
    local edges = sh:write("cities.csv", "Chicago,New York\n")
    assert.matches('Maelstrom needs --nodes "Chicago,New York"',
      test("challenges/broadcast_3e.lua topology=" .. edges), 1, true)
  end)

  it("is named by report and check if Maelstrom stored nothing", function()
    sh:run("rm -rf store", { cwd = sh.folder })
    assert_both_say("It needs -w, as in -w broadcast")
  end)

  it("is named by report and check if Maelstrom crashed before its first request", function()
    store(CARD, CRASH)
    assert_both_say("lin-kv, its default, and the node has no handler for its cas and write",
      "jepsen.log: With 5 worker threads", "\n  maelstrom test -w broadcast " .. CARD .. "\n")
    store("--bin ./mine", CRASH)
    assert_both_say("needs --concurrency 2n", "-w broadcast")
  end)

  it("is named by report and check if Maelstrom could not start --bin", function()
    store('-w echo --bin "./node mine.lua"', 'java.io.IOException: Cannot run program "/a/node '
      .. 'mine.lua" (in directory "/tmp"): error=2, No such file or directory\n')
    assert_both_say('could not start "/a/node mine.lua": No such file', "put arguments after --")
  end)

  it("is named by report and check from the node's log", function()
    local refusal = 'no handler for message type "write"; this script handles: add, read'
    store("-w lin-kv --bin gone.lua --concurrency 10", "")
    sh:write(RUN .. "node-logs/n1.log", "    2.043 n1 line 6, from c14: " .. refusal .. "\n")
    sh:write(RUN .. "history.edn", "{:type :invoke, :process 0, :f :cas, :value [0 [1 2]]}\n"
      .. "{:type :fail, :process 0, :f :cas, :value [0 [1 2]]}\n")
    assert_both_say("node-logs/n1.log: " .. refusal, "use -w g-set, g-counter or pn-counter",
      "maelstrom test -w g-counter --bin gone.lua --concurrency 10\n")
  end)
end)
