-- #slow
-- ./sim watch runs again when a script or one of its modules is saved, and survives errors.

local shell = dofile("tests/helpers/shell.lua")

local quote = shell.quote

local SCRIPT = [[
local node = require "hearsay"
local text = require "text"
node.on("echo", function(msg)
  return { type = "echo_ok", echo = msg.body.echo .. text.of(msg) }
end)
]]

-- Waits until the bench has told of so many runs; saves; ends it as ^C does.
local TOOLS = [[
missing() {
  echo "no run $1; it printed:"
  cat out err
  kill $pid
  exit 9
}
await() {
  tries=0
  until [ "$(grep -c 'Press Ctrl-C to stop' out)" -ge "$1" ]; do
    tries=$((tries + 1))
    [ $tries -lt 6000 ] || missing "$1"
    sleep 0.05
  done
}
: >out
$SIM/sim watch $ARGUMENTS >out 2>err &
pid=$!
await 1
$STEPS
kill -INT $pid
wait $pid
echo "status $?"
]]

describe("./sim watch", function()
  local sh = shell.open(teardown)

  before_each(function()
    sh:write("ours.lua", SCRIPT)
    sh:write("text.lua", "return { of = function() return '' end }\n")
  end)

  -- Runs with steps in between; returns what it printed, a text a run.
  local function watch(steps, arguments, is_program, environment)
    local script = TOOLS:gsub("%$SIM", quote(sh.root)):gsub("%$STEPS", (steps:gsub("%%", "%%%%")))
      :gsub("%$ARGUMENTS", arguments or "ours.lua --time-limit 2")
    local ran = sh:run((environment or "") .. " sh " .. sh:write("steps.sh", script),
      { cwd = sh.folder })
    assert.same({ "status 0\n", "" }, { ran.out, ran.err })
    assert(is_program or sh:read("err") == "", sh:read("err")) -- a build says what it does
    local runs = {}
    for text in (sh:read("out") or ""):gmatch("(.-Press Ctrl%-C to stop[^\n]*\n)\n") do
      runs[#runs + 1] = text
    end
    return runs
  end

  it("runs a spec again when it, its script or a file of either is saved", function()
    os.execute("mkdir -p " .. sh:path("spec"))
    sh:write("wanted.lua", 'return "a"')
    sh:write("helper.lua", 'return "a"')
    sh:write("spec/mine_spec.lua", [[
      it("echoes", function()
        local nodes = require("hearsay.testing").start("ours.lua")
        local reply = nodes:ask("n0", { type = "echo", echo = require "helper" })
        assert.equal(dofile("wanted.lua"), reply.echo)
      end)]])
    local runs = watch([[
      echo "return { of = function() return 'b' end }" >text.lua
      await 2
      echo 'return "ab"' >wanted.lua
      await 3
      echo 'return "c"' >helper.lua
      await 4
      echo 'it(' >spec/mine_spec.lua
      await 5
      echo 'it("a", function() end)' >spec/mine_spec.lua
      await 6]], "spec/mine_spec.lua -- -o plainTerminal")
    for at, expected in ipairs({ "1 success", "text.lua saved.*1 failure",
      "wanted.lua saved.*1 success", "helper.lua saved.*1 failure", "1 error", "1 success" }) do
      assert.matches(expected, runs[at])
    end
    assert.matches("1 success", watch("", "spec")[1])
  end)

  it("runs a spec again when the script itself is created or saved", function()
    sh:write("late_spec.lua", [[
      it("echoes", function()
        local nodes = require("hearsay.testing").start("late.lua")
        assert.equal("a", nodes:ask("n0", { type = "echo", echo = "a" }).echo)
      end)]])
    local runs = watch([[
      cp ours.lua late.lua
      await 2
      sed 's/text.of(msg)/"b"/' ours.lua >next && mv next late.lua
      await 3]], "late_spec.lua -- -o plainTerminal")
    for at, expected in ipairs({ "1 error", "late.lua saved.*1 success",
      "late.lua saved.*1 failure" }) do
      assert.matches(expected, runs[at])
    end
  end)

  it("waits for a save after an error in a workload or graph, also at its start", function()
    sh:write("load.lua", "local w = require 'sim.workloads.ecko'\nreturn w")
    sh:write("links.txt", "n0 n1 fast\n")
    local runs = watch([[
      echo 'local w = require "sim.workloads.echo"; return { operations = w.operations,
        check = w.check, generator = w.generator, words = { good = function() return x.y end }
        }' >new
      cp new load.lua
      await 2
      echo n0 n1 >links.txt
      await 3
      sed 's/generator = w.generator/generator = function() error("mine") end/' new >load.lua
      await 4
      sed 's/x[.]y/"fine"/' new >load.lua
      await 5
    ]], "ours.lua -w load.lua --topology links.txt --time-limit 1")
    assert.matches("load.lua:1: module 'sim.workloads.ecko' not found\n +> load.lua:1 | ", runs[1])
    assert.matches("links.txt: line 1: expected a latency", runs[2])
    assert.matches("load.lua:2: attempt to index", runs[3])
    assert.matches("load.lua:2: mine", runs[4])
    assert.matches("VALID +fine", runs[5])
  end)

  it("ends at once if no save can repair its command line", function()
    for _, options in ipairs({ "-w missing.lua", "--topology missing.txt", "--rate x" }) do
      assert.equal(254, sh:run("./sim watch challenges/echo_1.lua " .. options).status)
    end
  end)

  it("runs again when the script is saved, in place or by another file in its place", function()
    local runs = watch([[
      sed 's/msg.body.echo/1/' ours.lua >new
      cat new >ours.lua
      await 2
      printf '%s\n' "$(sed 's/1 [.][.]/msg.body.echo ../' ours.lua)" >new && mv new ours.lua
      await 3
    ]])
    assert.equal(3, #runs)
    assert.matches("^ %d%d:%d%d:%d%d  ours.lua, in %d", runs[1])
    assert.matches("\n [^ ]+ VALID +every echo came back", runs[1])
    assert.matches("^ [%d:]+  ours.lua saved, in ", runs[2])
    assert.matches(" INVALID %(was VALID%)  ", runs[2])
    assert.matches("\n +./sim shrink ours.lua %-%-time%-limit 2 %-%-seed 1\n", runs[2])
    assert.matches(" VALID %(was INVALID%)  ", runs[3])
  end)

  it("keeps no journal of earlier runs in memory", function()
    if not sh:run("cat /proc/self/status").out:find("VmHWM") then
      return pending("needs /proc")
    end
    sh:write("ours.lua", SCRIPT .. [[
      node.on("bulk", function() end)
      node.every(0.02, function() node.send("n0", { type = "bulk", x = ("x"):rep(50000) }) end)
    ]])
    watch([[
      grep VmHWM /proc/$pid/status >peaks
      for run in 2 3 4 5 6 7 8 9 10 11 12; do echo >>ours.lua; await $run; done
      grep VmHWM /proc/$pid/status >>peaks
    ]], "ours.lua -w echo --node-count 2 --time-limit 5", false,
      'env ASAN_OPTIONS="$ASAN_OPTIONS:quarantine_size_mb=0"') -- which would keep what is freed
    local first, last = sh:read("peaks"):match("(%d+)%D+(%d+)")
    assert(tonumber(last) < 1.5 * tonumber(first), sh:read("peaks"))
  end)

  it("runs again when its graph is saved, also after a mistake in it", function()
    sh:write("edges.txt", "n1 n2\n")
    local runs = watch([[
      echo "n1 n2 fast" >edges.txt
      await 2
      echo "n1 n2 5" >edges.txt
      await 3
    ]], "ours.lua --time-limit 2 --nodes n1,n2 --topology edges.txt")
    assert.matches("edges.txt saved.*line 1: expected a latency", runs[2])
    assert.matches("edges.txt saved.* VALID", runs[3])
  end)

  for option, source in pairs({
    ["--workload"] = 'return require "sim.workloads.echo"',
    ["--nemesis"] = 'return { begin = function() return "nothing", function() end end }',
  }) do
    it("waits for the next save if a file does not load: " .. option, function()
      sh:write("own.lua", source .. "\n")
      local runs = watch([[
        cp own.lua good
        echo "x(" >>own.lua
        await 2
        echo "return 1" >new && mv new own.lua
        await 3
        mv good own.lua
        await 4
      ]], "ours.lua --time-limit 2 " .. option .. " own.lua")
      assert.matches("own.lua:2: ", runs[2])
      assert.matches("own.lua: the file must return a", runs[3])
      assert.matches(" VALID", runs[4])
    end)
  end

  it("runs again when a module is saved, and only then", function()
    local runs = watch([[
      echo "x" >other.lua
      echo "return { of = function() return 'bb' end }" >text.lua
      await 2
      touch text.lua
      await 3
    ]])
    assert.matches("^ [%d:]+  [%w./]*text.lua saved, in ", runs[2])
    assert.matches("\n messages per operation +%d", runs[2])
    assert.matches("\n No change: every message is the same as in the last run.\n", runs[3])
    assert.equal(3, #runs)
  end)

  it("lives on through errors in the script and in a module, and compares with the last run that "
    .. "was one", function()
    local runs = watch([[
      echo "x = = 1" >>ours.lua
      await 2
      sed '$d' ours.lua >new && mv new ours.lua
      echo "return {" >text.lua
      await 3
      rm text.lua
      await 4
      echo "return { of = function() return '' end }" >text.lua
      await 5
      rm ours.lua
      await 6
    ]])
    assert.matches("\n [^ ]+ ours.lua:6: unexpected symbol near '='\n", runs[2])
    assert.matches("\n [^ ]+ [^\n]*text.lua:2: .*near <eof>\n", runs[3])
    assert.matches("\n [^ ]+ ours.lua:2: module 'text' not found: ", runs[4])
    assert.matches("\n No change: every message is the same as in the last run.\n", runs[5])
    assert.matches("\n [^ ]+ no such script: ours.lua ", runs[6])
    assert.equal(6, #runs)
  end)

  it("says what a handler raised, and with --log-stderr what nodes wrote", function()
    local runs = watch([[
      sed 's/^  return/  error("boom") return/' ours.lua >new && mv new ours.lua
      await 2
      sed 's/error("boom")/print("here")/' ours.lua >new && mv new ours.lua
      await 3
    ]], "ours.lua --time-limit 2 --log-stderr")
    assert.matches("INVALID %(was VALID%)  ours.lua:4: boom.*\n +4 | error.* on all 5 nodes",
      runs[2])
    assert.matches("\n *[%d.]+ n1 here\n", runs[3])
  end)

  it("runs again when a graph, a policy or a module that it looked for appears", function()
    local runs = watch([[
      echo 'return require "later"' >policy.lua
      await 2
      echo 'return require "hearsay.gossip.hub"' >later.lua
      await 3
      echo 'local to = io.lines("to.txt")()
        return function() return { n0 = { to }, [to] = { "n0" } } end' >graph.lua
      await 4
      echo n1 >to.txt
      await 5
    ]], "challenges/broadcast_3e.lua policy=./policy.lua topology=./graph.lua --node-count 2")
    assert.matches("to.txt saved.* VALID", runs[5])
  end)

  it("cancels the run under way at a save", function()
    sh:write("starts.lua", 'io.open("started", "w"):close() return { begin = function() end }')
    local runs = watch([[
      cp ours.lua good
      rm started
      echo 'node.every(1e-5, function() for _ = 1, 1e6 do end end)' >>ours.lua
      until [ -e started ]; do sleep 0.05; done
      sleep 0.5
      mv good ours.lua
      await 2
    ]], "ours.lua --time-limit 20 --nemesis starts.lua")
    assert.matches("No change: every message is the same", runs[2])
    assert.equal(2, #runs)
  end)

  it("cancels a graph function that never returns", function()
    sh:write("links.lua", "return require('hearsay.topology').line")
    local runs = watch([[
      cp links.lua good
      echo 'return function() io.open("loops", "w"):close() while true do end end' >links.lua
      until [ -e loops ]; do sleep 0.05; done
      mv good links.lua
      await 2
    ]], "challenges/broadcast_3e.lua topology=./links.lua --time-limit 2")
    assert.matches("No change: every message is the same", runs[2])
  end)

  it("takes a node that is added to the file of --topology", function()
    sh:write("cities.txt", "a b\n")
    local runs = watch("echo b c >>cities.txt; await 2",
      "challenges/broadcast_3b.lua --topology cities.txt --time-limit 2")
    assert.matches("2 links.* VALID", runs[2])
  end)

  it("says how to see what a script prints", function()
    local runs = watch("echo 'print(1)' >>ours.lua; await 2")
    assert.not_matches("--log-stderr", runs[1], 1, true)
    assert.matches("--log-stderr", runs[2], 1, true)
  end)

  it("follows the packages that a program in Go imports, and their new files", function()
    if sh:run("command -v go").status ~= 0 then
      return pending("needs Go")
    end
    sh:run("mkdir -p app/cmd app/part", { cwd = sh.folder })
    sh:write("app/go.mod", "module app\n")
    sh:write("app/cmd/main.go", 'package main\nimport "app/part"\nfunc main() { part.Run() }\n')
    sh:write("app/part/a.go", "package part\nfunc Run() {}\n")
    local runs = watch([[
      echo 'package part; func Run() { help() }' >app/part/a.go
      await 2
      echo 'package part; func help() { panic("helped") }' >app/part/b.go
      await 3
    ]], "app/cmd -w echo --node-count 1 --time-limit 1", true)
    assert.matches("a.go saved.*undefined: help", runs[2])
    assert.matches("b.go saved.*helped", runs[3])
  end)

  it("leaves its last run to report", function()
    watch("sed 's/msg.body.echo/1/' ours.lua >new; mv new ours.lua; await 2")
    assert.is_nil(sh:read("store/latest/run.json"))
    local ran = sh:run(quote(sh.root) .. "/sim report", { cwd = sh.folder })
    assert.not_matches("warning", ran.err)
    assert.matches("<title>INVALID", sh:read("store/repeated/latest/report.html"))
  end)

  it("looks at workloads that are files, too", function()
    local runs = watch([[
      sed 's/check = .*/check = function() return { ["valid?"] = false } end }/' work.lua >new
      cat new >work.lua
      await 2
    ]], "ours.lua --time-limit 2 -w " .. sh:write("work.lua", [[
      local echo = require("sim.workloads").get("echo")
      return { operations = echo.operations, generator = echo.generator, check = echo.check }
    ]]))
    assert.matches("work.lua saved.* INVALID %(was VALID%)", runs[2])
  end)
end)
