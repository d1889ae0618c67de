-- #full
-- The instructions of arm64 that tell the time or give random bits.

local lab = dofile("tests/sim/supervisor/native/lab.lua")
local shell = dofile("tests/helpers/shell.lua")

describe("on arm64", function()
  if not lab.is_arm64 or lab.obstacle() then
    pending(lab.obstacle() or "skipped: make test-arm64 runs this")
    return
  end
  local sh = lab.open(teardown)
  lab.build(sh, { build = 'cc -o instructions "$root/tests/sim/supervisor/arm64/instructions.c"' })

  -- Returns what the program says, and the simulator's own stderr.
  local function run()
    local ran = sh.sim("test --virtual-time -w echo --node-count 1 --no-report "
      .. "--bin ./instructions")
    return assert(sh:read("store/latest/node-logs/n0.log"), ran.err), ran.err
  end

  local major, minor = shell.output("uname -r"):match("^(%d+)%.(%d+)")
  if major * 100 + minor >= 612 then
    it("the counter has virtual time, and repeats", function()
      local log, notes = run()
      assert.matches("^counter 100%d+, slept 250 ms\n", log)
      assert.equal(log, (run()))
      assert.not_matches("may not repeat", notes)
    end)
  else
    it("the counter cannot be trapped, so a program and a server get a warning", function()
      local WARNING = "warning: a run may not repeat: this kernel cannot trap the processor's"
      assert.matches(WARNING, (select(2, run())))
      assert.matches(WARNING, sh.sim("test sockets/once.lua --time-limit 1 --no-report").err)
    end)
  end

  it("random bits of the processor are hidden", function()
    local FEATURES = "rndr ?, in /proc ?, id registers ?, signed pointers ?"
    assert.matches(FEATURES:gsub("%?", "0"), (run()))
    if not sh:run(sh:path("instructions")).err:find((FEATURES:gsub("%?", "1"))) then
      pending("skipped: this processor does not have all of those features")
    end
  end)
end)
