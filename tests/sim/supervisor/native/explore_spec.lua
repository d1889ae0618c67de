-- #full
-- explore, shrink and the other commands with native programs.

local json = require "hearsay.json"
local lab = dofile("tests/sim/supervisor/native/lab.lua")
local shell = dofile("tests/helpers/shell.lua")

local IS_FULL = os.getenv("LANGUAGES") == "all" -- as in make test-native

describe("a native program", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)
  local RACE = ("-w unique-ids --bin '%s race.py'"):format(lab.python)

  -- Runs a command that the simulator has printed.
  local function repeat_command(command)
    return json.decode(sh.sim(command:gsub("^%S+ ", "") .. " --json").out)
  end

  local function finds_race(program)
    local small = IS_FULL and "" or " --node-count 1 --rate 50 --time-limit 1"
    local ran = sh.sim("explore --json --seeds 100 " .. program .. small)
    assert.equal(1, ran.status, ran.err)
    local failed = json.decode(ran.out).failures[1]
    assert.is_nil(failed.parting)
    assert.same({ 1, { "stall" } }, { failed.shrunk.nodes, failed.shrunk.causes })
    assert.is_true(failed.shrunk.operations <= 20)
    local first = repeat_command(failed.shrunk.command)
    assert.is_false(first.workload["valid?"])
    assert.equal(assert(first.fingerprint), repeat_command(failed.shrunk.command).fingerprint)
  end

  if IS_FULL then
    it("has a race in Python that explore finds, shrinks and repeats", function()
      finds_race(RACE)
    end)
  end

  if lab.can("go version") then
    it("has a race in Go that explore finds, shrinks and repeats", function()
      finds_race("-w unique-ids ./race --native")
    end)
  else
    pending("skipped: Go is not installed")
  end

  it("shows its race only with stalls", function()
    local load = RACE .. " --node-count 1 --concurrency 4 --rate 100 --time-limit 2"
    assert.is_true(sh.test(load)["valid?"])
    assert.is_false(sh.test(load .. " --nemesis stall")["valid?"])
  end)

  -- Its ids are all the same in one run. They have the inode of a memfd, which is the kernel's,
  -- as core/sim/supervisor/tracee/node.h says.
  sh:write("leaky.py", "import os\nLEAK = os.memfd_create('leak')\n"
    .. (sh:read("race.py"):gsub('"%%s%-%%d" %% %b()', 'f"inode {os.fstat(LEAK).st_ino}"')))
  local LEAKY = ("-w unique-ids --node-count 1 --rate 20 --time-limit 1 --bin '%s leaky.py'")
    :format(lab.python)

  it("that does not repeat is named as such, and its failure is shown", function()
    local ran = sh.sim("explore --seeds 1 " .. LEAKY)
    assert.equal(1, ran.status)
    assert.matches("^ Seed 1 fails: .*\n +%S+ test .*%-%-virtual%-time.*\n This program is not "
      .. "deterministic", ran.out)
    local first, second = shell.flat(ran.out):match('first run: at [%d.]+ s n0 sends c%d+ .-"inode '
      .. '(%d+).*second run: at [%d.]+ s n0 sends c%d+ .-"inode (%d+)')
    assert.not_equal(assert(first, ran.out), second)
    assert.matches("is not deterministic", sh.sim("shrink --operations 2 " .. LEAKY).out)
  end)

  it("is replayed in virtual time, and tested in real time", function()
    local replayed = sh.sim("replay " .. lab.quirks("")).out
    assert.matches("client 0 gets ok: echo", replayed)
    assert.equal(replayed, sh.sim("replay " .. lab.quirks("")).out)
    local real = json.decode(sh.sim("test --json " .. lab.quirks("")).out)
    assert.same({ true }, { real["valid?"], real.fingerprint })
  end)

  it("may be judged and compared in virtual time", function()
    local program = ("--virtual-time --bin '%s quirks.py'"):format(lab.python)
    assert.equal(0, sh.sim("challenge 1 --seeds 1 " .. program).status)
    local hour = "compare -w echo --node-count 1 --seeds 1 --time-limit 3600 --rate 0.01 "
    local other = (" --bin '%s quirks.py entropy'"):format(lab.python)
    assert.equal(0, sh.sim(hour .. program .. other).status)
  end)

  it("is the only one that stalls, and only in virtual time", function()
    for arguments, message in pairs({
      [RACE] = "give %-%-virtual%-time",
      [sh.root .. "/challenges/echo_1.lua"] = "only for native programs",
      [RACE .. " --virtual-time --real-time"] = "cannot be combined",
    }) do
      local ran = sh.sim("test --nemesis stall " .. arguments)
      assert.equal(254, ran.status)
      assert.matches(message, ran.err)
    end
  end)

  describe("where the supervisor cannot run", function()
    setup(function()
      assert(lab.can(("cc -o %s %s"):format(sh:path("forbid"), sh:path("forbid.c"))))
    end)

    it("is refused with the reason, and with what would help", function()
      for _, name in ipairs({ "ptrace", "personality", "seccomp", "process_vm_readv",
        "pidfd_getfd" }) do
        local ran = sh.sim("test --virtual-time " .. RACE, -- LeakSanitizer needs ptrace, too
          "ASAN_OPTIONS=detect_leaks=0 ./forbid " .. lab.call_number(name))
        assert.matches("^[^\n]* virtual time here: this system [^\n]*" .. name
          .. "[^\n]*; [^\n]+\n$", ran.err)
      end
      assert.matches("seccomp=unconfined", sh.sim("shrink " .. RACE, "./forbid 438").err, 1, true)
    end)

    it("names a container on a Mac, and another machine elsewhere", function()
      local why_absent = require("sim.engines.supervised").why_absent
      assert.matches("this is macOS; run Hearsay in a Linux container .* help install",
        why_absent("Darwin arm64"))
      assert.matches("or arm64, and this is Linux on riscv64; use", why_absent("Linux riscv64"))
      assert.matches("type make", why_absent("Linux aarch64"))
    end)

    it("is explored in real time, and a finding is said not to repeat", function()
      local ran = sh.sim("explore --seeds 2 " .. LEAKY, "./forbid 438")
      assert.equal(1, ran.status)
      assert.matches("pidfd_getfd.*running in real time, so a finding may not repeat", ran.err)
      assert.matches("^ Seed 1 fails.*%-%-real%-time.*may not repeat", shell.flat(ran.out))
    end)
  end)
end)
