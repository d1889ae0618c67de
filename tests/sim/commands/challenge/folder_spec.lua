-- #full
-- ./sim challenge with one word, and the order in which it judges a folder.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

describe("./sim challenge in a folder", function()
  local sh = shell.open(teardown)

  local function sim(folder, words)
    return sh:run(("sh -c 'mkdir -p %s && cd %s && exec %s/sim %s'"):format(sh:path(folder),
      sh:path(folder), sh.root, words))
  end

  it("takes a folder alone, or a challenge alone", function()
    sim("two", "new echo")
    sim("two", "new 3a --solution")
    local ran = sim("two", "challenge . --seeds 1")
    assert.matches(" 1  Echo\n +program: ./mine_echo.lua\n.* 3a .*1 of 2 passed", ran.out)
    ran = sim("two", "challenge 3a --seeds 1")
    assert.same({ 0, "./broadcast_3a.lua" }, { ran.status, ran.out:match("program: (%S+)") })
    assert.matches("challenge 3d\n.*challenge %.\n$", sim("two", "challenge").out)
    assert.matches("there is no challenge", sim("two", "challenge 9z").err)
  end)

  it("gives no mark to a guessed file that is no node", function()
    sim("helper", "new 3a --solution")
    sh:write("helper/broadcast_ok.py", "def acknowledged(open, reply):\n    open.pop(reply)\n")
    for _, engine in ipairs({ "", " --real-time" }) do
      local ran = sim("helper", "challenge 3b --seeds 1" .. engine)
      assert.same({ 254, "" }, { ran.status, ran.out })
      assert.matches("broadcast_ok.py is no node.*found no program for 3b", ran.err)
    end
    local ran = sim("helper", "challenge 3 . --seeds 1")
    assert.equal(0, ran.status, ran.out)
    assert.matches("broadcast_ok.py is no node.*\nFound no program for 3b, 3c, 3d, 3e%.", ran.out)
    assert.equal(1, sim("helper", "challenge 3b broadcast_ok.py --seeds 1").status)
  end)

  it("does not take a module that a program imports for a program", function()
    os.execute("mkdir -p " .. sh:path("nested/app/handlers"))
    sh:write("nested/app/echo.py", "import sys\nfrom handlers import broadcast\n"
      .. shell.read("tests/sim/programs/echo.py"):gsub("^#![^\n]*", ""))
    sh:write("nested/app/node.py", shell.read("tests/sim/programs/node.py"))
    sh:write("nested/app/handlers/broadcast.py", "import node\n")
    local ran = sim("nested", "challenge . --seeds 1")
    assert.equal(0, ran.status, ran.out)
    assert.matches("Found no program for 2, 3a", ran.out)
  end)

  it("follows the command in a program's comment, where its name says something else", function()
    os.execute("mkdir -p " .. sh:path("comment/txn-6a"))
    sh:write("comment/txn-6a/main.lua", "-- maelstrom test -w txn-list-append --bin main.lua "
      .. "--node-count 1\n" .. shell.read("challenges/txn_6a.lua"):gsub("^#![^\n]*\n[^\n]*", ""))
    local ran = sim("comment", "challenge . --seeds 1")
    assert.equal(0, ran.status, ran.out)
    assert.matches("main.lua is for txn%-list%-append", ran.err)
  end)

  it("gives no mark to a guessed script without handlers, unless it has an error", function()
    sim("module", "new echo --solution")
    sh:write("module/broadcast.lua", "return {}")
    sh:write("module/kafka.lua", "return {}")
    local ran = sim("module", "challenge . --seeds 1")
    assert.equal(0, ran.status, ran.out)
    assert.matches("broadcast.lua is no node, since it handles no messages", ran.out)
    sh:write("module/broadcast.lua", 'require("hearsay").on_init(function() error("oops") end)')
    assert.equal(1, sim("module", "challenge 3a --seeds 1").status)
  end)

  it("cannot judge a program whose dependency cannot be downloaded", function()
    if not os.execute("command -v go >/dev/null") then
      return pending("needs Go")
    end
    sim("offline", "new 3a --solution")
    os.execute("mkdir " .. sh:path("offline/echo"))
    sh:write("offline/echo/go.mod", "module echo\ngo 1.19\nrequire example.com/node v1.0.0\n")
    sh:write("offline/echo/main.go", 'package main\nimport _ "example.com/node"\nfunc main() {}\n')
    local ran = sh:run(("env GOPROXY=off GOFLAGS=-mod=mod %s/sim challenge . --seeds 1")
      :format(sh.root), { cwd = sh:path("offline") })
    assert.matches("Echo %(could not run%).*cannot be downloaded", ran.out)
    assert.equal(2, ran.status)
  end)

  describe("with an environment of Python", function()
    local ECHO = shell.read("tests/sim/programs/echo.py"):gsub("^#![^\n]*", "")

    -- A project whose package `mine` only its environment has.
    local function project(name)
      os.execute("mkdir " .. sh:path(name))
      local made = sh:run("mkdir src && python3 -m venv --without-pip .venv && "
        .. 'echo "$PWD/src" >"$(echo .venv/lib/python*/site-packages)/mine.pth"',
        { cwd = sh:path(name) })
      assert.equal(0, made.status, made.err)
      sh:write(name .. "/src/mine.py", ECHO)
      sh:write(name .. "/src/node.py", shell.read("tests/sim/programs/node.py"))
    end

    it("runs the installed command that a line names", function()
      project("installed")
      sh:write("installed/echo.py", "raise SystemExit('an old try')")
      sh:write("installed/README.md", "maelstrom test -w echo --bin .venv/bin/echo --node-count 1")
      os.execute("chmod +x " .. sh:write("installed/.venv/bin/echo",
        ("#!%s\nimport runpy\nrunpy.run_module('mine', run_name='__main__')\n")
          :format(sh:path("installed/.venv/bin/python"))))
      local ran = sim("installed", "challenge 1 . --seeds 1")
      assert.same({ 0, "./.venv/bin/echo" }, { ran.status, ran.out:match("program: (%S+)") })
    end)

    it("runs a script with that Python", function()
      project("script")
      sh:write("script/echo.py", "import runpy\nrunpy.run_module('mine', run_name='__main__')\n")
      local ran = sim("script", "challenge 1 . --seeds 1")
      assert.equal(0, ran.status, ran.out .. ran.err)
      assert.matches("program: ./.venv/bin/python ./echo.py", ran.out, 1, true)
      assert.not_matches("without the project's Python environment", ran.err)
    end)

    it("tells of that Python if the user names the script", function()
      project("named")
      sh:write("named/echo.py", "import runpy\nrunpy.run_module('mine', run_name='__main__')\n")
      local err = sim("named", "challenge 1 echo.py --seeds 1").err
      local words = assert(err:match("without the project's Python environment; .- as ([^\n]*)"),
      err)
      assert.equal(0, sh:run(("%s/sim challenge 1 %s --seeds 1"):format(sh.root, words),
        { cwd = sh:path("named") }).status)
    end)
  end)

  it("takes a challenge from a maelstrom test line, and says where a name decides", function()
    os.execute("mkdir -p " .. sh:path("lines/first") .. " " .. sh:path("lines/kafka"))
    sh:write("lines/first/main.lua", shell.read("challenges/broadcast_3a.lua"))
    sh:write("lines/first/run.sh", "touch ran\n./maelstrom/maelstrom test -w broadcast \\\n"
      .. "  --bin ~/bin/mine --node-count 1\n")
    sh:write("lines/kafka/main.lua", shell.read("challenges/broadcast_3b.lua"))
    sh:write("lines/README.md", "`$MAELSTROM test --workload=broadcast --bin kafka/main.lua`\n")
    sh:write("lines/echo.lua", shell.read("challenges/echo_1.lua"))
    local ran = sim("lines", "challenge . --seeds 1 --json")
    local judged = {}
    for _, result in ipairs(json.decode(ran.out).challenges) do
      table.insert(judged, result.name .. " " .. result.program)
    end
    assert.same({ "1 ./echo.lua", "3a ./first/main.lua", "3b ./kafka/main.lua" }, judged)
    assert.matches("guessing that ./first/main.lua is for 3a: the maelstrom test command in "
      .. "./first/run.sh names none", ran.err)
    assert.matches("kafka/main.lua is for 3b, according to the maelstrom test command in "
      .. "./README.md", ran.err)
    assert.matches("found no maelstrom test command for ./echo.lua, so guessing the challenge from "
      .. "its name", ran.err)
    assert.is_nil(sh:read("lines/ran") or sh:read("lines/first/ran"))
  end)

  it("prefers the reading of a name under which the program is valid", function()
    os.execute("mkdir -p " .. sh:path("doubt/6x_datomic"))
    sh:write("doubt/6x_datomic/main.lua", [=[
      local node, json, data = require "hearsay", require "hearsay.json", {}
      node.on("txn", function(msg)
        for _, op in ipairs(msg.body.txn) do
          op[3] = op[1] == "r" and (data[op[2]] or json.null) or op[3]
          data[op[2]] = op[3]
        end
        return { type = "txn_ok", txn = msg.body.txn }
      end)]=])
    local ran = sim("doubt", "challenge 6a --seeds 1")
    assert.matches("6x_datomic/main.lua, so guessing the challenge from its name", ran.err)
  end)

  it("refuses a folder without a program", function()
    local ran = sim("empty", "challenge 3d")
    assert.equal(254, ran.status)
    assert.matches(". is a folder without a program; expected a Lua script", ran.err, 1, true)
  end)

  it("finds the starters that new writes, also by the name of a workload", function()
    assert.matches("challenge 1 mine_1.py", sim("starters", "new echo --lang python").out)
    sim("starters", "new 4")
    local found = json.decode(sim("starters", "challenge . --seeds 1 --json").out).challenges
    assert.same({ "./mine_1.py", "./mine_4.lua" }, { found[1].program, found[2].program })
  end)

  it("takes a failure at a tenth of the load as final", function()
    sim("bad", "new 2")
    local ran = sim("bad", "challenge 2")
    assert.equal(1, ran.status)
    assert.matches("failed even at a tenth of the challenge's rate.*%-%-rate 100 ", ran.out)
    local found = json.decode(sim("bad", "challenge 2 --json").out).challenges[1]
    assert.same({ true, 1 }, { found["reduced-load"], found["seed-count"] })
  end)

  it("does not count a pass at a tenth of the load", function()
    sim("late", "new 1 --solution")
    sh:write("late/unique_ids.lua", [[
      local node, count = require "hearsay", 0
      node.on("generate", function()
        count = count + 1
        return { type = "generate_ok", id = node.id .. " " .. count % 5000 }
      end)]])
    local ran = sim("late", "challenge . --seeds 1")
    assert.matches("2 Unique ids in ./unique_ids.lua: passes at a tenth of the challenge's rate "
      .. "(provisional)", shell.flat(ran.err), 1, true)
    assert.equal(1, ran.status)
    assert.matches("0 of 1 seed passed.*%-%-challenge 2 %-%-seed 1\n", ran.out)
  end)

  it("judges the 25 nodes of 3e after the light runs of later challenges", function()
    sim("heavy", "new 3e")
    sim("heavy", "new 6a")
    assert.matches(" 6a .* 3e ", sim("heavy", "challenge . --seeds 2").err)
  end)

  it("prints the command that repeats a failed run of source code", function()
    sim("source", "--version")
    sh:write("source/echo.c", "int main(void) { return 1; }\n")
    local ran = sim("source", "challenge 1 --seeds 1")
    assert.equal(1, ran.status)
    assert.matches("Run it again:%s+%S+ test ", ran.out)
  end)

  it("judges each program before it builds the next", function()
    sim("built", "new 3a")
    for _, name in ipairs({ "echo", "unique_ids", "kafka_5a" }) do
      sh:write(("built/%s.c"):format(name), "int main(void) { return 1; }\n")
    end
    assert.matches("building[^\n]*echo.*building[^\n]*unique.* in ./unique_ids.c.*building[^\n]*"
      .. "kafka", sim("built", "challenge . --seeds 2").err)
  end)
end)
