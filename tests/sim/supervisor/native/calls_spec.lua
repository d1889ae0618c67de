-- #full
-- What a native program sees in virtual time: its files, its clocks, its ways to wait.

local lab = dofile("tests/sim/supervisor/native/lab.lua")

describe("a native program in virtual time", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)

  local function run(names, options, before)
    return sh.test(lab.quirks(names, options), before)
  end

  local function ending(results)
    return (results.exceptions.exceptions[1] or {}).text
  end

  it("gets the answers that it gets in real time", function()
    local build = "cc -D_GNU_SOURCE -pthread -o probes probes.c -lrt"
    assert.equal(0, sh:run(build, { cwd = sh.folder }).status)
    local probes = ("%s ../quirks.py probes"):format(lab.python)
    local function in_folder(name, command)
      return sh:run(("mkdir %s && cd %s && for i in 1 2 3 4; do echo old >real-$i.txt; done && %s")
        :format(name, name, command), { cwd = sh.folder })
    end
    local real = in_folder("real-probes", probes).err
    assert.matches("^queued_signal: .*\nworker_processes [^\n]*\n$", real)
    assert.is_nil(real:find("Traceback") or real:find("status [^0]"), real)
    local screen = in_folder("probed", ("%s/sim test --virtual-time -w echo --node-count 1 "
      .. "--time-limit 1 --bin '%s'"):format(sh.root, probes)).out
    assert.equal(real, sh:read("probed/store/latest/node-logs/n0.log"))
    assert.not_matches("refused", screen)
  end)

  describe("has files", function()
    local FILL = "mkdir -p kept && echo old >old.txt && echo other >other.txt && "
      .. "echo inner >kept/inner.txt && ln -sfn kept to-kept"
    local LIST = "find . -path ./store -prune -o ! -name '.*' -printf '%p %m %s %T@\\n' | sort"

    it("that behave as real ones, and changes no real file", function()
      local function in_copy(name, command)
        local place = ("mkdir -p %s && cd %s && "):format(name, name)
        return sh:run(place .. command, { cwd = sh.folder })
      end
      local quirks = ("%s %s files"):format(lab.python, sh:path("quirks.py"))
      local real = in_copy("real", FILL .. " && " .. quirks)
      assert.matches("\n1 old\n and more\n", real.err, 1, true)
      local before = in_copy("virtual", FILL .. " && " .. LIST).out
      in_copy("virtual", ("%s/sim test --virtual-time -w echo --node-count 1 --time-limit 1 "
        .. "--bin '%s'"):format(sh.root, quirks))
      assert.equal(real.err, sh:read("virtual/store/latest/node-logs/n0.log"))
      assert.equal(before, in_copy("virtual", LIST).out)
    end)

    it("and is refused what would reach real ones", function()
      sh:run(FILL, { cwd = sh.folder })
      assert.equal("mknod EPERM\nsetxattr ENOTSUP\nrename EXDEV\nreopen 3\n",
        select(2, run("refused_files")))
      assert.equal("old\n", sh:read("old.txt"))
    end)

    it("that survive a kill, and not the run", function()
      for _ = 1, 2 do
        assert.equal("starts: 0\nstarts: 0 1\nstarts: 0 1 2\n",
          select(2, run("starts", "--faults kill@0.1-0.2,kill@0.5-0.6")))
      end
    end)

    it("and does not see a cache that a run in real time wrote", function()
      sh:write("helper.py", ("print(end='')\n"):rep(50))
      local first, first_log = run("helper entropy")
      assert.is_nil(sh:read("__pycache__"))
      sh:run(lab.python .. " -m py_compile helper.py && ls __pycache__/*", { cwd = sh.folder })
      local second, second_log = run("helper entropy")
      assert.same({ first.fingerprint, first_log }, { second.fingerprint, second_log })
    end)
  end)

  it("waits in virtual time, in every way", function()
    assert.equal("sleep 1.0\nselect 1.0\npoll 1.0\nepoll 1.0\nfutex 1.0\n", select(2, run("waits")))
    assert.equal("alarm 1.0\nsigwait 1.0\nspin 1.0\nwrote 300000\n300000\nlong_write 1.0\n"
      .. "child -15\nkill 1.0\nticks 3 1\ntimerfd 1.0\n", select(2, run("harder_waits")))
  end)

  it("gets the same from calls that need no stop", function()
    local expected = { "1", ("4"):rep(3000), ("4"):rep(3000), ("2"):rep(5000), "1",
      "read to a file", "read to another", "2 True", "" }
    assert.equal(table.concat(expected, "\n"), select(2, run("shortcuts")))
  end)

  it("sees time pass when it measures its own speed", function()
    assert.equal("2\n", select(2, run("calibrate")))
  end)

  it("may leave orphans", function()
    local results, log = run("orphans")
    assert.same({ true, "child 7\n" }, { results["valid?"], log })
  end)

  it("has random bits, addresses and ids from the seed alone", function()
    local _, first = run("entropy")
    assert.matches("^%x+ %x+ ", first)
    assert.equal(first, select(2, run("entropy", "", "SHLVL=17 TERM=other-terminal OLDPWD=/")))
    assert.not_equal(first:match("%x+"), select(2, run("entropy", "--seed 2")):match("%x+"))
  end)

  it("has a wall clock that a skew moves, and a monotonic one that stays", function()
    local offsets = {}
    for offset in select(2, run("clocks", "--faults skew@0.2-0.9")):gmatch("offset (%d+)") do
      offsets[#offsets + 1] = offset ~= offsets[#offsets] and offset or nil
    end
    assert.same({ 3, offsets[1] }, { #offsets, offsets[3] })
  end)

  it("counts the readings of a wrong clock", function()
    for _, fault in ipairs({ "skew", "drift" }) do
      local results = run("clocks", "--faults " .. fault .. "@0.2-0.9")
      assert.is_true(results["verdict-record"].faults[1].effects > 0)
    end
  end)

  it("starts at another nanosecond than a node that restarts with it", function()
    run("start_time", "--node-count 2 --faults kill:n0+n1@0.2-0.4")
    local function nanoseconds(id)
      return sh:read("store/latest/node-logs/" .. id .. ".log"):match(".*started at %d+(%d%d%d)\n")
    end
    assert.not_equal(nanoseconds("n0"), nanoseconds("n1"))
  end)

  it("has no socket that leads out of its node", function()
    sh:run(lab.python .. [[ -c 'import socket; socket.socket(socket.AF_UNIX).bind("outside")']],
      { cwd = sh.folder })
    assert.equal("bind ENETDOWN\nconnect ENETDOWN\nsendto ENETDOWN\nbind None\n",
      select(2, run("loopback connect")))
    assert.is_false(lab.can("test -e " .. sh:path("socket")))
  end)

  it("is warned with the name of a call that is refused", function()
    for names, deed in pairs({
      loopback = "called bind on a network socket", vmsplice = "called vmsplice",
      hidden_file = "called open for /proc/self/io", refused_files = "called mknod for a device",
      ["io_uring leave"] = "made the system call io_uring_setup",
    }) do
      assert.matches("it " .. deed .. ", which is refused",
        run("after_input " .. names).warnings[1].text, 1, true)
    end
  end)

  it("is not warned if it does without a call that runtimes only try", function()
    assert.same({}, run("io_uring").warnings)
  end)

  it("may state rules on its stderr", function()
    local ran = sh.sim("test --virtual-time --strict " .. lab.quirks("rule"))
    assert.equal(1, ran.status)
    assert.matches("the sum is even", ran.out)
  end)

  it("ends the run if it blocks in a call that has no virtual time", function()
    local results = run("message_queue")
    assert.matches("^n0 blocked in the system call mq_timedreceive", ending(results))
    assert.equal("unknown", results["valid?"])
  end)

  it("ends the run if it exits or crashes, with its last words", function()
    assert.matches("^n0 exited with status 3", ending(run("leave")))
    assert.matches("^n0 was killed by signal 11 .*last words", ending(run("crash")))
    assert.matches("^n0 could not be started.*no%-such%-program .*No such file",
      ending(sh.test("-w echo --node-count 1 --bin no-such-program")))
  end)

  it("is told that its line has no newline", function()
    assert.matches("without a newline", ending(run("no_newline")))
  end)
end)
