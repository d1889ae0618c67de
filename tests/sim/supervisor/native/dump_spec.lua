-- #full
-- ./sim replay --dump for programs and servers, read with the real tools.

local lab = dofile("tests/sim/supervisor/native/lab.lua")
local unchanged = dofile("tests/helpers/unchanged.lua")

local function with(tool, name, test)
  if lab.can("command -v " .. tool) then
    it(name, test)
  else
    pending(("%s: skipped, since %s is not installed"):format(name, tool))
  end
end

describe("the dump", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)

  local function replay(arguments)
    local ran = sh.sim("replay " .. arguments)
    assert.equal(0, ran.status, ran.err)
    assert.matches("same fingerprint", ran.out)
    return ran.out
  end

  local function output(command)
    return sh:run(command, { cwd = sh.folder }).out
  end

  describe("of a server", function()
    setup(function()
      replay([[jobs.lua --time-limit 3 --load '[ [1,0,"add",7], [2.5,0,"add",8] ]' ]]
        .. "--faults hold:worker@1.8-2.4 --until 2.45 --dump jobs")
    end)

    with("sqlite3", "has its files as they were then", function()
      assert.equal("ok\n7|1\n",
        output("sqlite3 jobs/n0/files/node/jobs.db 'PRAGMA integrity_check; SELECT * FROM jobs'"))
    end)

    with("tshark", "has its packets, in virtual time", function()
      local function tshark(filter, fields)
        return output(("tshark -n -o ip.check_checksum:TRUE -r jobs/traffic.pcapng -Y '%s' "
          .. "-T fields -e %s"):format(filter, fields))
      end
      assert.matches("^17672256%d%d%.%d+\t127.1.0.1\t/add/7\n$",
        tshark('http.request.uri contains "add"', "frame.time_epoch -e ip.dst -e http.request.uri"))
      assert.equal("127.1.0.2\n", tshark('http.file_data contains "job 7"', "ip.dst"))
      assert.matches(("x"):rep(3000), tshark("http.response", "http.response.line"), 1, true)
      assert.matches("^arrives 0%.%d+ s later", tshark("http && frame.comment", "frame.comment"))
      assert.equal("", tshark("_ws.malformed || ip.checksum.status != 1"
        .. " || tcp.analysis.lost_segment || tcp.analysis.ack_lost_segment", "frame.number"))
    end)

    it("has its writes and syncs", function()
      assert.matches("\n +1%.%d+  write /node/jobs.db%-journal, 512 bytes at 0: ok\n"
        .. ".*sync /node/jobs.db begins\n[^\n]*sync /node/jobs.db: ok\n"
        .. "[^\n]*remove /node/jobs.db%-journal: ok\n", sh:read("jobs/n0/disk.txt"))
    end)

    it("keeps links inside the copy, and files sparse", function()
      sh:write("links.lua", [[require "sim.server"
        return { workload = "echo", nodes = { 1 },
          programs = { "echo own >a; ln -s /node/a b; truncate -s 900M hole; exec sleep 1000" },
          operations = { echo = function(_, request) return { echo = request.echo } end } }]])
      replay("links.lua --time-limit 1 --dump links")
      assert.equal("own\n943718400 0\n",
        output("cd links/n0/files/node; cat b; stat -c '%s %b' hole"))
    end)

    it("leads a link to a real folder to what the node has written there", function()
      output("mkdir real; echo real >real/conf")
      sh:write("shared.lua", [[require "sim.server"
        return { workload = "echo", nodes = { 1 },
          programs = { "ln -s {dir}/real link; echo own >link/conf; exec sleep 1000" },
          operations = { echo = function(_, request) return { echo = request.echo } end } }]])
      replay("shared.lua --time-limit 1 --dump shared")
      assert.equal("own\nreal\n", output("cat shared/n0/files/node/link/conf real/conf"))
    end)

    it("does not change the run", function()
      unchanged(sh, { sh:path("jobs.lua"), "--time-limit", "3", "--quiet-time", "2", "--faults",
        "power:api@1-1.5,pause:worker@2-2.5" }, 0.6)
    end)
  end)

  describe("of a native program", function()
    local RUN = [[-w echo --bin ./crash --node-count 1 --time-limit 3 ]]
      .. [[--load '[ [1,0,"echo","hi"], [2,0,"echo","hi"] ]' ]]
    setup(function() lab.build(sh, { build = "cc -g -O0 -pthread -o crash crash.c" }) end)

    local function gdb(out, commands)
      return output(out:match("\n  (gdb [^\n]*)"):gsub("^gdb", "DEBUGINFOD_URLS= gdb -nx -batch")
        .. " " .. commands)
    end

    with("gdb", "shows the stack of a crash, and keeps its core", function()
      local out = replay(RUN .. "--dump crashed")
      assert.matches("run at 2.00%d s, when it fails.*n0 has crashed:\n  #0 [^\n]* store [^\n]*"
        .. "crash.c:%d+\n  #1 [^\n]* main ", out)
      assert.matches("SIGSEGV.*\n%$1 = 2\n", gdb(out, "-ex 'print value'"))
    end)

    with("gdb", "is not needed for the stack of a crash in a test", function()
      assert.matches("n0 has crashed:\n +#0 [^\n]* store [^\n]*crash.c:%d+\n",
        sh.sim("test --virtual-time --no-report " .. RUN).out)
    end)

    it("takes a stored run after the options too", function()
      sh.sim("test --virtual-time --json " .. RUN)
      assert.matches("repeats the recorded one", replay("--until 1 --dump stored store/latest"))
    end)

    with("gdb", "has all threads and the memory at a chosen time", function()
      local out = replay(RUN .. "--until 1.5 --dump running")
      local seen = gdb(out, "-ex 'thread apply all backtrace' -ex 'print echoes'")
      assert.not_matches("crashed", out)
      assert.matches(" doze .* main .*\n%$1 = 1\n", seen)
    end)
  end)
end)

-- The same program in both engines. Its workload puts a record, and replaces the file.
local function specify_records(sh, program)
  local RUN = { "-w", sh:write("puts.lua", [[
    local reply = { result = require("sim.base.schema").text }
    return { operations = { put = { reply = reply }, rewrite = { reply = reply } },
    generator = function() return function() return "put" end end,
    check = function() return { ["valid?"] = true } end }]]), "--virtual-time", "--node-count", "1",
    "--time-limit", "4", "--bin", program }

  it("has its files, and its calls with their results", function()
    local ran = sh.sim(("replay %s --dump dump --faults disk-error=sync:n0@2.9-3.1 --load '%s'")
      :format(table.concat(RUN, " "), '[[1,0,"put"],[2,0,"rewrite"],[3,0,"put"]]'))
    assert.equal(0, ran.status, ran.err)
    assert.matches("write %S*/records, %d+ bytes at 0: ok\n.*sync %S*/records: ok\n"
      .. ".*rename %S+ to %S*/records: ok\n.*sync %S*/records: EIO\n", sh:read("dump/n0/disk.txt"))
    assert.matches("/records\n", sh:run("find " .. sh:path("dump/n0/files") .. " -size +0").out)
  end)

  it("does not change the run", function()
    unchanged(sh, { "--faults", "power:n0@1-2", "--rate", "50", table.unpack(RUN) }, 0.45)
  end)
end

describe("the dump of a program under the supervisor", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)
  lab.build(sh, { build = "cc -o keeper records.c" })
  specify_records(sh, sh:path("keeper"))
end)

describe("the dump of a program in WebAssembly", function()
  local sh = lab.open(teardown)
  if not lab.can(("node --version | grep ^v && clang --target=wasm32-wasi -o %s %s"):format(
    sh:path("records.wasm"), sh:path("records.c"))) then
    pending("skipped: it needs Node.js, and clang with wasi-libc")
    return
  end
  specify_records(sh, sh:path("records.wasm"))
end)
