-- #full
-- ./sim check on histories that come without their run.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

describe("./sim check", function()
  local sh = shell.open(teardown)

  local function verdict_of(ran)
    local record = assert(json.decode(ran.out), ran.err)["verdict-record"]
    return record.mark .. " " .. record.headline
  end

  local function check(text, options)
    sh:write("history.edn", text)
    return sh:run(("./sim check %s %s"):format(sh:path("history.edn"), options or ""))
  end

  for _, case in ipairs({
    { "echo_1" }, { "unique_ids_2" }, { "broadcast_3c" }, { "g_set -w g-set" }, { "lin_kv" },
    { "pn_counter -w pn-counter" }, { "kafka_5b" }, { "txn_list_append -w txn-list-append" },
    { "broadcast_3b --faults partition:n0@0-4", 1 },
    { "txn_6b -w txn-rw-register --latency 200", 1 },
    { "../tests/sim/broken/lin_kv_apart", 1 }, { "../tests/sim/broken/kafka_apart", 1 },
  }) do
    it("gives both histories of " .. case[1] .. " the verdict of their run", function()
      local store = sh:path("store")
      assert.equal(case[2] or 0, sh:run(("./sim test challenges/%s --node-count 3 --rate 30 "
        .. "--time-limit 4 --no-report --store %s"):format(case[1]:gsub("^%S+", "%0.lua"), store))
        .status)
      local whole = verdict_of(sh:run("./sim check --json " .. store))
      for _, name in ipairs({ "history.edn", "history.jsonl" }) do
        local ran = sh:run(("./sim check --json %s/latest/%s"):format(store, name))
        assert.same({ whole, case[2] or 0 }, { verdict_of(ran), ran.status }, ran.err)
      end
    end)
  end

  it("reads Jepsen's events as JSON, in lines or in an array", function()
    local events = { '{"type":"invoke","f":"write","value":1,"process":0}',
      '{"type":"ok","f":"write","value":1,"process":0}',
      '{"type":"invoke","f":"read","value":null,"process":1}',
      '{"type":"ok","f":"read","value":%d,"process":1}' }
    for _, text in ipairs({ table.concat(events, "\n"),
      "[" .. table.concat(events, ",\n") .. "]" }) do
      local ran = check(text:format(1))
      assert.equal(0, ran.status, ran.err)
      assert.matches("it has no times, so each line counts as 1 ms", ran.err)
      assert.matches("INVALID +1 key is not linearizable", check(text:format(2)).out)
    end
    assert.matches("line 3: ", check(events[1] .. "\n\n{oops\n").err)
    assert.matches('line 1: :type is "call"', check((events[1]:gsub("invoke", "call"))).err)
    assert.matches("line 1: :type is missing", check((events[1]:gsub("type", "kind"))).err)
  end)

  it("reads a register of Knossos, in a list, with comments, tags and the nemesis", function()
    local text = [[
      ; a comment
      ({:type :invoke, :f :write, :value 3, :process 0} #_{:type :ok}
       {:type :info, :f :start, :process :nemesis, :value #{"n1" \a 1/2 1.5M 7N}}
       #jepsen.history.Op{:type :ok, :f :write, :value 3, :process 0, :error "a \"b\""}
       {:type :invoke, :f :cas, :value [4 5], :process 1} {:type :fail, :process 1}
       {:type :invoke, :f :read, :process 2} {:type :ok, :f :read, :value %d, :process 2})]]
    local ran = check(text:format(3))
    assert.equal(0, ran.status, ran.err)
    assert.matches("No success: no cas", ran.out)
    assert.matches("INVALID +1 key is not linearizable", check(text:format(4)).out)
  end)

  it("takes the consistency models from the option, or from Maelstrom's log", function()
    local stale = [=[
      {:type :invoke :value [[:append :x 1]]} {:type :ok :value [[:append :x 1]]}
      {:type :invoke :process 1 :value [[:r :x nil]]} {:type :ok :process 1 :value [[:r :x []]]}
      {:type :invoke :value [[:r :x nil]]} {:type :ok :value [[:r :x [1]]]}]=]
    assert.matches("INVALID +G%-single%-realtime", check(stale).out)
    assert.equal(0, check(stale, "--consistency-models serializable").status)
    assert.matches("\n Not checked: .* 1SR%s+forbids",
      check(stale, "--consistency-models 1SR").out)
    sh:write("jepsen.log", "INFO Command line:\nlein run test --consistency-models serializable\n")
    local ran = sh:run("./sim check " .. sh:path(""))
    os.remove(sh:path("jepsen.log"))
    assert.equal(0, ran.status)
    assert.matches("3 operations of txn-list-append, judged as serializable", ran.err, 1, true)
  end)

  -- Each operation is "PROCESS F VALUE | TYPE VALUE", and ends before the next one begins.
  local function edn(...)
    return (table.concat({ ... }, "\n"):gsub("(%S+) (%S+) ([^|]*)| (%S+) ([^\n]*)",
      "{:process %1 :f :%2 :type :invoke :value %3}\n{:process %1 :type :%4 :value %5}"))
  end

  it("compares sets in any order, and takes no set for a key with its value", function()
    assert.equal(0, check(edn("0 write #{1 2 3} | ok #{1 2 3}", "1 read nil | ok #{3 1 2}")).status)
    assert.equal(1, check(edn("0 write #{1 2} | ok #{1 2}", "0 write #{3 4} | ok #{3 4}",
      "1 read nil | ok #{1 2}")).status)
  end)

  it("needs a success of each kind only in a history that Maelstrom wrote", function()
    finally(function() os.remove(sh:path("jepsen.log")) end)
    for options, status in pairs({ [""] = 0, ["-w lin-kv --bin mine"] = 1 }) do
      sh:write("jepsen.log", "Command line:\nlein run test " .. options)
      assert.equal(status, check(edn("0 write 1 | ok 1", "0 cas [2 3] | fail [2 3]")).status)
    end
  end)

  describe("in which every operation timed out", function()
    local function check_logged(options)
      sh:write("jepsen.log", "Command line:\nlein run test --bin mine " .. options .. "\n")
      local ran = check(edn("0 add 1 | info 1", "1 read nil | info nil"))
      os.remove(sh:path("jepsen.log"))
      return ran
    end

    it("takes the workload from jepsen.log", function()
      for _, option in ipairs({ "-w g-counter", "--workload g-counter" }) do
        local ran = check_logged(option)
        assert.equal(2, ran.status)
        assert.matches("no operation succeeded", ran.err)
      end
      assert.matches("cannot tell the workload", check_logged("-w unknown").err)
    end)

    it("is invalid if jepsen.log requires availability", function()
      local ran = check_logged("-w g-counter --availability total")
      assert.equal(1, ran.status, ran.err)
      assert.matches("2 operations of g%-counter", ran.err)
      assert.matches("INVALID +.*availability", ran.out)
    end)
  end)

  it("takes integers as the keys of an assign", function()
    assert.equal(0, check(edn('0 send [[:send "0" 1]] | ok [[:send "0" [0 1]]]',
      "1 assign [0] | ok [0]", '1 poll [[:poll]] | ok [[:poll {"0" [[0 1]]}]]')).status)
  end)

  it("fails a defect, and only marks it with --no-strict", function()
    for _, text in ipairs({
      edn("0 txn [[:w 1 1]] | ok [[:w 1 1]]", "0 txn [[:w 1 2]] | ok [[:w 1 2]]",
        "1 txn [[:r 1 nil]] | ok [[:r 1 1]]"),
      edn("1 read nil | ok 500", "0 add 1 | ok 1", "1 read nil | ok 1"),
      edn("0 add 1 | ok 1", "0 add 2 | fail 2", "1 read nil | ok #{1 2}"),
    }) do
      local lenient = check(text, "--no-strict")
      assert.matches("\n ! WARNING", lenient.out)
      assert.same({ 0, 1, 1 },
        { lenient.status, check(text).status, check(text, "--strict").status })
    end
  end)

  it("doubts a counter that nobody read in the end", function()
    assert.matches("\n ! WARNING", check(edn("1 read nil | ok 0", "0 add 1 | ok 1")).out)
  end)

  it("judges processes that have names", function()
    assert.equal(1,
      check(edn("0 write 1 | ok 1", '"a" write 2 | ok 2', ":b read nil | ok 1")).status)
  end)

  it("shows the read that used up a cas of unknown outcome", function()
    assert.matches("lead to this%s+contradiction:.*process%s+2's%s+read%s+of%s+3",
      check(edn("1 cas [4 3] | info [4 3]", "0 write 4 | ok 4", "2 read nil | ok 3",
        "0 write 4 | ok 4", "3 read nil | ok 3")).out)
  end)

  it("quotes only the beginning of a long word in an error", function()
    local long = ("x"):rep(100000)
    for _, case in ipairs({
      { "{:time 1LONG}" }, { "LONG" }, { "{:type :LONG}" }, { "{:type :ok :process :LONG}" },
      { "{:type :invoke :process :LONG} {:type :invoke :process :LONG}" },
      { "{:type :invoke :f :LONG} {:type :ok :f :LONG2}" }, { "{:type :invoke :f :LONG}" },
      { "{:type :invoke :f :LONG}", "-w echo" }, { "{:type :invoke :f :txn :value [[:w LONG]]}" },
    }) do
      local ran = check(case[1]:gsub("LONG", long), case[2])
      assert.equal(255, ran.status, case[1])
      assert.is_true(#ran.err < 400, case[1])
    end
  end)

  it("names the line and the cause of a damage", function()
    local write = "{:type :invoke :f :write :value 1}\n"
    for text, cause in pairs({
      [write .. "{:type :ok :f :write :val"] = "line 2: this { is never closed",
      [write .. "{:type :ok :value [1}"] = "line 2: expected ] for the [ of line 2, got }",
      [write .. "{:type :ok :value}"] = "line 2: this map has a key without a value",
      [write .. '\n{:error "x}'] = "line 3: this string is never closed",
      [write .. "{:time 12x}"] = "line 2: 12x is not a number",
      [write .. "\xff"] = "line 2: it is not UTF-8",
      [write .. ("["):rep(500)] = "line 2: values are nested more than 100 deep",
      [write .. ("{"):rep(60) .. '"a"' .. (" 1}"):rep(60)] = "line 2: keys are nested more than 8",
      [write .. "7"] = "line 2: expected an operation",
      [write .. "{:type :done}"] = 'line 2: :type is "done"',
      [write .. write] = "line 2: process 0 begins an operation, but its operation from line 1 "
        .. "has not ended",
      [write .. "{:type :ok :process 4}"] = "line 2: process 4 ends an operation that it has not",
      [write .. "{:type :ok :f :read}"] = "line 2: process 0 ends a read, but began a write",
      [write .. "{:type :invoke :f :cas :value 1 :process 1}"] = "line 2: expected the value of a",
      ["{:type :invoke :f :acquire}"] = "from its operations (acquire); name it with -w",
      ['{"f":"echo"}\n'] = "history.edn: line 1: ",
    }) do
      local ran = check(text)
      assert.equal(255, ran.status, text)
      assert.matches(cause, ran.err, 1, true)
    end
    assert.matches("line 1: this is not a valid operation of echo", check(write, "-w echo").err)
    assert.same({ 2, 2 }, { check("").status, check(write).status })
  end)

  it("is where analyze leads", function()
    assert.matches("./sim check PATH", sh:run("./sim analyze").err, 1, true)
  end)
end)
