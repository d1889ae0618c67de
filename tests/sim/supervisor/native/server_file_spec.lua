-- #full
-- Server files: their programs, their clients, and what a user hears of a mistake.

local json = require "hearsay.json"
local lab = dofile("tests/sim/supervisor/native/lab.lua")

describe("a server file", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)
  local ANSWERS = ("programs = { '%s %s/sockets/answers.py' }, "):format(lab.python, sh.folder)
    .. "ready = function(node) return node:http(80, 'GET', '/') end,"

  -- Its line 3 has the body of echo, and line 4 the fields that differ from the usual ones.
  local function write(echo, fields)
    sh:write("mine.lua", table.concat({ 'local server = require "sim.server"',
      "return { workload = 'echo', nodes = { 1, 2 }, programs = { 'sleep 1000' }, "
        .. "ready = function() return true end,",
      "operations = { echo = function(node, request, nodes) " .. echo .. " end },",
      fields or "", "}" }, "\n"))
  end

  local function test(echo, fields, options)
    write(echo, fields)
    return sh.test(("mine.lua %s %s"):format(options or "",
      (options or ""):find("time%-limit") and "" or "--time-limit 1"))
  end

  local function refusal(echo, fields, options)
    write(echo, fields)
    local ran = sh.sim("test mine.lua --time-limit 1 " .. (options or ""))
    assert.is_true(ran.status >= 254, ran.out)
    return ran.err
  end

  local function first_error(results)
    return results.stats["by-f"].echo["first-error"]
  end

  local ECHO = "return { echo = request.echo }"

  it("gives each node its files, its name and a fixed environment", function()
    local _, log = test(ECHO, [[files = { ["conf/a"] = "{id} {ip} {index} {other} 100%\0\n",
      run = "#!/bin/sh\ntr '\\0' 0 <conf/a; echo more >>conf/a; "
        .. "uname -n; pwd; echo $HOME $USER.\n" },
      programs = { "./run; exec sleep 1000" }]], "--faults power@0.2-0.3,kill@0.5-0.6")
    local start = "n0 127.1.0.1 1 {other} 100%%0\n[more\n]*n0\n/node\n/node .\n"
    assert.matches("^" .. start:rep(2) .. "n0 [^\n]*\nmore\n", log)
  end)

  it("is never root, and owns its files and its shared memory", function()
    local _, log = test(ECHO, ("programs = { '%s %s/sockets/owner.py' }"):format(lab.python,
      sh.folder), "--node-count 2 --time-limit 3 --faults kill:n0@1-1.1,power:n0@2-2.1")
    assert.equal("new 1 True\nkept 1 True\nnew 1 True\n", log)
    assert.not_matches("0x48454152", sh:run("ipcs -m").out)
  end)

  it("loses unsynced data in a power failure, but not after 35 s", function()
    local function kept(time)
      local _, log = test(ECHO, [[programs = { "[ -e 1 ] && cat ? | wc -l && exec sleep 1000; "
        .. "for f in 1 2 3 4 5 6 7 8 9; do : >$f; done; sync; "
        .. "for f in ?; do echo >>$f; done; exec sleep 1000" }]],
        ("--rate 0 --time-limit 40 --faults power@%d-39"):format(time))
      return tonumber(log)
    end
    assert.is_true(kept(29) < 9)
    assert.equal(9, kept(36))
  end)

  it("sets the cluster up once, and talks HTTP and UDP", function()
    local results = test([[local state, status, headers = node:http(80, "GET", "/")
      assert(status == 200 and headers.connection == "close" and state.peers == 2)
      local udp = nodes[nodes[2].ip]:udp(9)
      udp:send(request.echo .. "\0\255%41")
      return { echo = udp:receive():match("^(.*)\0\255%%41$") }]], ANSWERS .. [[
      setup = function(nodes)
        server.sleep(2)
        for _, node in ipairs(nodes) do node:http(80, "PUT", "/", { peers = #nodes }) end
      end]], "--node-count 2")
    assert.is_true(results["valid?"])
    assert.equal(results.stats.count, results.stats["ok-count"])
  end)

  it("says whether an operation that fails may have happened", function()
    for code, expected in pairs({
      ["node:connect(71)"] = { "fail", "n0:71: connection refused" },
      ["node:udp(71):send('x') node:udp(71):receive()"] = { "info", "n0:71: connection refused" },
      ["local c = node:connect(70) c:send('close\\n') c:line()"] = { "info", "connection closed" },
      ["local c = node:connect(70) c:send('reset\\n') c:rest()"] = { "info", "connection reset" },
      ["local c = node:connect(70) c:send('late\\n') c:line()"] = { "info", "no reply from n0" },
      ["node:resp(70, 'PING')"] = { "info", "the reply is not RESP" },
      ["server.fail('abort', 'not now')"] = { "fail", "not now" },
    }) do
      local results = test(code, ANSWERS)
      assert.equal(results.stats.count, results.stats[expected[1] .. "-count"], code)
      assert.matches(expected[2], json.encode(first_error(results)), 1, true)
    end
  end)

  it("names the leader for faults", function()
    local options = "--node-count 2 --faults kill:leader@0.5-0.6"
    for _, answer in ipairs({ "node.index == 2", "'n1'", "nodes[2]", "'127.1.0.2'" }) do
      test(ECHO, ("leader = function(node, nodes) return %s end"):format(answer), options)
      assert.same({ "n1" }, json.decode(sh:read("store/latest/run.json")).faults[1].silenced)
    end
    assert.matches("mine.lua:4: leader: expected true, a node",
      refusal(ECHO, "leader = function() return 'n7' end", options))
  end)

  it("delays requests by --client-latency, in their order", function()
    local echo = "local udp = node:udp(9) udp:send('a') udp:send('b') "
      .. "assert(udp:receive() .. udp:receive() == 'ab') " .. ECHO
    assert.is_true(test(echo, ANSWERS, "--rate 30").perf.latencies.echo.max < 1)
    assert.is_true(test(echo, ANSWERS, "--rate 30 --client-latency 9").perf.latencies.echo.max > 9)
  end)

  it("shows the end of the log when any of its programs exits", function()
    local results = test(ECHO, "programs = { 'sleep 1000', 'echo a; sleep 0.5; echo b; exit 3' }")
    assert.equal("n0 exited with status 3; its log ends: a | b",
      results.exceptions.exceptions[1].text)
  end)

  it("and when a node never gets ready, which has no verdict", function()
    assert.matches("n0 was not ready within 60 s: n0:1: connection refused\n"
      .. "Its log ends:\n  waiting", refusal(ECHO, "programs = { 'echo waiting; sleep 1000' }, "
      .. "ready = function(node) return node:connect(1) end"), 1, true)
  end)

  it("names the package of a missing program, and cannot judge without it", function()
    assert.matches("needs the program no%-such%-server, .* package some%-package",
      refusal(ECHO, "packages = { ['no-such-server'] = 'some-package' }"))
    assert.matches("no-such-server: not found",
      test(ECHO, "programs = { 'no-such-server' }")["cannot-judge"], 1, true)
  end)

  it("gives the line of a mistake", function()
    for _, case in ipairs({
      { "return request.a.b", nil, "mine.lua:3: attempt to index a nil value (field 'a')" },
      { "node:connect('80')", nil, 'mine.lua:3: expected a port from 1 to 65535, got the string' },
      { "node.connect(80)", nil, "mine.lua:3: call connect with a colon" },
      { "server.fail('oops')", nil, 'mine.lua:3: errors.new: unknown name "oops"' },
      { "return 7", nil, "mine.lua:3: the result of echo: expected nothing, or the fields" },
      { "while true do pcall(node.connect, node, 1) end", nil, "mine.lua:3: " },
      { "end end", nil, "mine.lua:3: " },
      { ECHO, "redy = 1", "mine.lua:4: a server has no field redy" },
      { ECHO, "setup = 1", "mine.lua:4: setup: expected a function, got a number" },
      { ECHO, "files = function() server.sleep(1) end", "mine.lua:4: only ready, setup and" },
      { ECHO, "ready = function() return nod.id end", "mine.lua:4: nod is not defined" },
      { ECHO, "workload = 'unique-ids'", "the workload sends generate, and operations has no" },
    }) do
      assert.matches(case[3], refusal(case[1], case[2]), 1, true)
    end
  end)

  it("refuses what it is not made for", function()
    assert.matches("3 nodes: mine.lua supports 1 or 2", refusal(ECHO, nil, "--node-count 3"))
    assert.matches("mine.lua has no parameters", refusal(ECHO, nil, "a=1"))
    assert.matches("cannot run with --real-time", refusal(ECHO, nil, "--real-time"), 1, true)
  end)

  it("is refused without the supervisor", function()
    write(ECHO)
    assert.equal(0, sh:run("cc -o forbid forbid.c", { cwd = sh.folder }).status)
    local ran = sh.sim("explore mine.lua",
      "ASAN_OPTIONS=detect_leaks=0 ./forbid " .. lab.call_number("ptrace"))
    assert.equal(254, ran.status)
    assert.matches("mine.lua is a server file, and servers run only in virtual time. But .*ptrace",
      ran.err)
  end)
end)
