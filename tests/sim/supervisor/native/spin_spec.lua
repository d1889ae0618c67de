-- #full
-- A thread that computes without a system call, while another one could run.

local lab = dofile("tests/sim/supervisor/native/lab.lua")

describe("a busy thread", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)
  assert(lab.can(("cc -O0 -pthread -o %s %s"):format(sh:path("spin"), sh:path("spin.c"))))

  local function run(how)
    return sh.test(("-w echo --node-count 1 --time-limit 1 --bin './spin %s %s quirks.py'")
      :format(how, lab.python))
  end

  it("gives way if it spins until another thread has run, and the run repeats", function()
    local results, log = run("wait")
    assert.is_true(results["valid?"])
    assert.is_true(tonumber(log) >= 10000 and tonumber(log) < 30000, log)
    local again, log_again = run("wait")
    assert.same({ results.fingerprint, log }, { again.fingerprint, log_again })
  end)

  it("of a server also if it counts its tries, and the count repeats", function()
    local arguments = ("sockets/once.lua python=%s 'command=echo once; sleep 1; %s tries true' "
      .. "--time-limit 1"):format(lab.python, sh:path("spin"))
    local results, log = sh.test(arguments)
    assert.is_true(results["valid?"])
    assert.matches("^once\n%d+\n[1-9]%d+ tries\n$", log)
    local again, log_again = sh.test(arguments)
    assert.same({ results.fingerprint, log }, { again.fingerprint, log_again })
  end)

  it("does not give way if it makes progress in memory only", function()
    assert.is_true(tonumber((select(2, run("count")))) < 100)
  end)

  it("is not judged if it spins for ever", function()
    assert.matches("ran for 4 s without a system call", run("for_ever")["cannot-judge"])
  end)
end)
