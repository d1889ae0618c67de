-- #full
-- Limits, memory that runs out, and output that cannot be written.

local checkers = require "sim.checkers"
local free_memory = require "sim.base.free_memory"
local shell = dofile("tests/helpers/shell.lua")

local ECHO = " challenges/echo_1.lua "

describe("./sim", function()
  local sh = shell.open(teardown)
  local store = " --store " .. sh:path("store")

  for _, case in ipairs({
    { "--time-limit 1e15", "expected seconds, from 0.001 to 10000000" },
    { "--rate 1e-12", "expected 0, or a number from 0.000001" },
    { "--node-count 1000 --concurrency 100000n", "100,000,000 clients .* limit is 200,000" },
    { "--rate 1e6 --time-limit 1000", "make 1,000,000,000 operations; the limit" },
    { "--nemesis loss --nemesis-interval 0.001 --time-limit 1e5", "start each fault" },
    { "--real-time --node-count 1001", "the limit is 1,000 for programs" },
    { "--seed 9223372036854775807 --test-count 2", "the last of 2 seeds" },
    { "--nodes ../../x", "without slashes" },
    { "--faults kill@1-99999999999", "expected times up to" },
    { "--nodes a,b --faults partition:a+b@1-2", "needs a node on the other side" },
    { "-- $(printf '\\377')", "\\xff is not valid UTF%-8" },
    { "--" .. (" x"):rep(70), "71 words; the limit is 64" },
  }) do
    it("refuses " .. case[1]:sub(1, 60), function()
      local ran = sh:run("./sim test" .. store .. ECHO .. case[1])
      assert.same({ 254, "" }, { ran.status, ran.out })
      assert.matches("^hearsay: [^\n]*" .. case[2] .. "[^\n]*\n$", ran.err)
    end)
  end

  it("warns of a fault after the time limit, and runs without it", function()
    for _, command in ipairs({ "test" .. store, "compare" }) do
      local ran = sh:run("./sim " .. command .. ECHO .. "--time-limit 2 --faults kill@2-80")
      assert.equal(0, ran.status)
      assert.matches("warning: --faults: kill at 2 s never begins", ran.err, 1, true)
      assert.not_matches("Idle", ran.out)
      assert.equal(command ~= "compare", ran.out:find("never begins") ~= nil)
    end
  end)

  it("fails when its output cannot be written, as ./node does", function()
    local short = ECHO .. "--time-limit 1"
    for _, command in ipairs({ "sim test --json" .. store .. short, "sim --version",
      "sim explore --seeds 1" .. short, "sim compare --csv" .. short, "sim replay" .. short,
      "sim watch" .. short, "sim help", "node --version", "node --help",
      "node --check" .. ECHO }) do
      for _, output in ipairs({ io.open("/dev/full") and ">/dev/full" or ">&-", ">&-" }) do
        local ran = sh:run(("./%s %s"):format(command, output))
        assert.equal(command:find("^sim") and 255 or 1, ran.status, command)
        local err = ran.err:gsub("%d+ of %d+ seeds[^\n]*\n", "") -- progress, on a slow machine
        assert.matches("^hearsay: cannot write to standard output[^\n]*\n$", err)
      end
    end
  end)

  it("ends without a traceback when only it, and not its compiler, gets an interrupt", function()
    sh:run("mkdir bin && echo 'int main(void) {}' >x.c", { cwd = sh.folder })
    sh:write("bin/clang", "#!/bin/sh\nkill -INT $(cat " .. sh:path("pid") .. ")\nsleep 0.1\n")
    local ran = sh:run(("chmod +x bin/clang; echo $$ >pid; PATH=$PWD/bin:$PATH exec %s/sim test "
      .. "./x.c --wasm -w echo"):format(shell.quote(sh.root)), { cwd = sh.folder })
    assert.same({ 2, "hearsay: interrupted\n" }, { ran.status, ran.err })
  end)

  it("stops starting a large cluster at an interrupt", function()
    local fault = sh:write("fault.lua", [[
      io.popen("kill -INT $PPID"):close()
      return { begin = function() end }]])
    local ran = sh:run(("./sim replay %s --node-count 10000 --nemesis %s"):format(ECHO, fault))
    assert.same({ out = "", err = "hearsay: interrupted\n", status = 2 }, ran)
  end)

  it("quotes only the ends of a huge input, and keeps the cause", function()
    local huge = " " .. ("é"):rep(20000) .. " "
    local failing = sh:write("huge.lua", 'error(("x"):rep(100000) .. " the cause")')
    for words, cause in pairs({
      ["test" .. ECHO .. "--rate" .. huge] = "expected 0, or a number",
      ["test" .. ECHO .. '--nodes "$(seq 10000)"'] = "expected node ids",
      ["topology" .. huge] = "or a file",
      ["topology " .. failing] = "the cause",
      ["topology ./" .. huge:sub(2)] = "cannot read it",
      [huge] = "expected one of",
    }) do
      local ran = sh:run("./sim " .. words)
      assert.equal(254, ran.status)
      assert.matches("bytes left out%) .*" .. cause, ran.err)
      assert.is_true(#ran.err < 1000 and utf8.len(ran.err) ~= nil, ran.err)
    end
  end)

  it("names the options that make a run large when an allocation fails", function()
    if sh:run("ulimit -v 50000 && ./sim --version").status ~= 0 then
      return pending("this build cannot run under ulimit -v")
    end
    local ran = sh:run("ulimit -v 50000; ./sim test --rate 1e5 --time-limit 100" .. store .. ECHO)
    assert.equal(255, ran.status)
    assert.matches("^hearsay: out of memory. The run has 10,000,000 operations %(%-%-rate", ran.err)
    assert.is_nil(ran.err:find("traceback"))
  end)

  it("ends before the system kills it for its size", function()
    if not free_memory.available() then
      return pending("needs Linux")
    end
    local ran = sh:run("./node --lua " .. sh:write("large.lua", [[
      local machine = require "hearsay.machine"
      machine.watch_memory(32 << 20, "too large\n")
      local large = ("x"):rep(40 << 20)
      machine.wait(50)
      print(#large)]]))
    assert.same({ status = 255, out = "", err = "too large\n" }, ran)
  end)
end)

describe("the count of processors", function()
  local sh = shell.open(teardown)

  it("follows the affinity of the process", function()
    local first = sh:run("taskset -cp $$").out:match(": (%d+)")
    if not first then
      return pending("needs taskset")
    end
    local count = "./node --lua "
      .. sh:write("count.lua", 'print(require("hearsay.machine").processors())')
    assert.equal("1\n", sh:run(("taskset -c %s %s"):format(first, count)).out)
    assert.equal(sh:run("env -u OMP_NUM_THREADS -u OMP_THREAD_LIMIT nproc").out, sh:run(count).out)
  end)
end)

describe("memory", function()
  it("is limited by the machine and by each control group around the program", function()
    local files = { ["/proc/meminfo"] = "MemAvailable:  4000000 kB\nSwapFree: 1000000 kB\n",
      ["/proc/self/cgroup"] = "0::/a/b\n", ["/sys/fs/cgroup/a/b/memory.max"] = "max\n" }
    local function read(path)
      return files[path]
    end
    assert.equal(5000000 * 1024, free_memory.available(read))
    files["/sys/fs/cgroup/a/memory.max"] = "100000000\n"
    assert.equal(100000000, free_memory.available(read))
    assert.is_nil(free_memory.available(function() end))
  end)

  it("that runs out in a checker leaves no valid verdict", function()
    -- Lua takes this message for a memory error.
    assert.error_matches(function()
      checkers.compose({ workload = function() error("not enough memory", 0) end }, {})
    end, "not enough memory")
  end)
end)
