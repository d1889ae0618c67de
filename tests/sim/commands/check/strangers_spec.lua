-- ./sim check on files that say less than our own, or say it in another way.

local shell = dofile("tests/helpers/shell.lua")

describe("./sim check", function()
  local sh = shell.open(teardown)
  setup(function() sh:run("mkdir lone logged crashed", { cwd = sh:path(".") }) end)

  local function check(text, options)
    return sh:run(("./sim check %s %s"):format(sh:write("lone/history.edn", text), options or ""))
  end

  local function operation(f, asked, answered)
    return ("{:type :invoke, :f :%s, :value %s, :process 0}\n"):format(f, asked)
      .. ("{:type :ok, :f :%s, :value %s, :process 0}\n"):format(f, answered or asked)
  end

  for _, case in ipairs({ { ":a", '"a"', 1 }, { "a", ":a", 1 }, { [[\a]], '"a"', 1 },
    { ":a", ":a", 0 }, { "0", "-0", 0 }, { "0.0", "-0.0", 0 }, { "0", "0.0", 1 },
    { [[\A]], [[\u0041]], 0 }, { [[\newline]], [[\o12]], 0 } }) do
    it(("compares %s and %s as Clojure does"):format(case[1], case[2]), function()
      local ran = check(operation("write", case[1]) .. operation("read", "nil", case[2]))
      assert.equal(case[3], ran.status, ran.out .. ran.err)
    end)
  end

  it("takes :r for a step, although a key is called r", function()
    local ran = check(operation("txn", '[[:w "r" 1]]')
      .. operation("txn", '[[:r "r" nil]]', '[[:r "r" 1]]'))
    assert.equal(0, ran.status, ran.out .. ran.err)
  end)

  it("names --initial-value only if that would help", function()
    local history = operation("read", "nil", "0") .. operation("write", "3")
    assert.matches("add %-%-initial%-value 0", check(history).out)
    assert.matches("VALID +2 operations", check(history, "--initial-value 0").out)
    assert.equal(1, check(history, "--initial-value 1").status)
    assert.not_matches("initial", check(history .. operation("read", "nil", "0")).out)
  end)

  describe("of a stale read in a transaction", function()
    local STALE = operation("txn", "[[:append 1 1]]")
      .. operation("txn", "[[:r 1 nil]]", "[[:r 1 []]]")
      .. operation("txn", "[[:r 1 nil]]", "[[:r 1 [1]]]")

    it("names --consistency-models if nothing says what was promised", function()
      assert.matches("add %-%-consistency%-models", check(STALE).out)
      assert.not_matches("add %-%-", check(STALE, "--consistency-models strict-serializable").out)
    end)

    it("reads a quoted list of models in jepsen.log", function()
      sh:write("logged/jepsen.log", "Command line:\nlein run test -w txn-list-append --bin a "
        .. '--consistency-models "read-committed,read-uncommitted"\n')
      assert.equal(0, sh:run("./sim check " .. sh:write("logged/history.edn", STALE)).status)
    end)
  end)

  for log, cause in pairs({
    ["Test crashed!\nclojure.lang.ExceptionInfo: Expected node n0 to respond.\n"] =
      "test crashed: Expected node n0 to respond.",
    ['Cannot run program "a" (in directory "/tmp"): Exec failed, error: 2 (No such file)\n'] =
      'could not start "a": No such file\n',
  }) do
    it("says why Maelstrom has stored no history: " .. log:sub(1, 12), function()
      sh:write("crashed/jepsen.log", "Command line:\nlein run test -w echo --bin a\n" .. log)
      assert.matches(cause, sh:run("./sim check " .. sh:path("crashed")).err, 1, true)
    end)
  end
end)
