-- #slow
-- A project is judged by its source, and never for the habits of its runtime.

local lab = dofile("tests/supervisor/native/lab.lua")

local MACH_O = "\xcf\xfa\xed\xfe\x0c\0\0\1(\n"
local LINE = "maelstrom test -w echo --bin 1_echo/echo --node-count 1\n"
local EXITS = "int main(void) { return %d; }\n"

describe("a project in another language", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)

  local function run(command)
    assert(lab.can(("cd %s && %s"):format(sh.folder, command)))
  end
  local function write(folder, files)
    for path, text in pairs(files) do
      run("mkdir -p " .. (folder .. "/" .. path):match("^(.*)/"))
      sh:write(folder .. "/" .. path, text)
    end
  end
  local function sim(arguments, variables)
    local ran = sh.sim(arguments, "LC_ALL=C.UTF-8 " .. (variables or ""))
    return (ran.err .. ran.out):gsub("%s+", " "), ran.status
  end

  it("is built again if its binary is old, unless the user names that", function()
    write("old", { README = LINE, ["1_echo/main.c"] = EXITS:format(3) })
    run("cd old/1_echo && cc -o echo main.c && touch -t 202001010000 echo")
    write("old", { ["1_echo/main.c"] = EXITS:format(4) })
    assert.matches("status 4", (sim("challenge old --seeds 1")))
    assert.matches("Echo Note: old/1_echo/echo is older than %S+main.c.*status 3",
      (sim("challenge 1 old/1_echo/echo --seeds 1")))
    write("old", { ["1_echo/main.c"] = "int other(void);\nint main(void) { return other(); }\n" })
    assert.matches("is older than.*status 3", (sim("challenge old --seeds 1")))
  end)

  it("is built if its binary is for a Mac, and could not run without the source", function()
    write("mac", { README = LINE, ["1_echo/main.c"] = EXITS:format(4), ["1_echo/echo"] = MACH_O,
      ["unique-ids"] = MACH_O })
    run("chmod +x mac/1_echo/echo mac/unique-ids")
    assert.matches("status 4", (sim("challenge 1 mac --seeds 1")))
    run("rm mac/1_echo/main.c")
    local text, status = sim("challenge mac --seeds 1")
    assert.equal(2, status)
    assert.matches("%(could not run%).*is built for macOS", text)
    assert.not_matches("✘", text)
  end)

  it("could not run if our guess at its build lacks a header", function()
    local source = "#include <elsewhere/json.h>\n" .. EXITS:format(0)
    write("made", { Makefile = "", ["echo/main.c"] = source, ["unique-ids/main.c"] = source })
    local text, status = sim("challenge made --seeds 1")
    assert.equal(2, status)
    assert.matches("%(could not run%).*%-%-build", text)
  end)

  it("could not run without its package, library, loader or command", function()
    write("lacks", { ["echo.py"] = "import not_installed\n",
      ["unique-ids.sh"] = "#!/bin/sh\nexec not-installed\n" })
    write("parts", { ["main.c"] = EXITS:format(0), ["gone.c"] = "int gone;\n" })
    run("chmod +x lacks/*.sh && cd parts && cc -shared -o libgone.so gone.c && "
      .. "cc -o ../lacks/kafka main.c -Wl,--no-as-needed -L. -lgone && "
      .. "cc -o ../lacks/g-counter main.c -Wl,--dynamic-linker=/lib/ld-other.so")
    local text, status = sim("challenge lacks --seeds 1")
    assert.equal(2, status)
    assert.not_matches("✘", text)
    assert.matches("not_installed.*not%-installed.*/lib/ld%-other.so.*libgone.so", text)
    for _, command in ipairs({ "test", "test --virtual-time", "explore" }) do
      text, status = sim(command .. " -w echo lacks/unique-ids.sh")
      assert.equal(255, status)
      assert.matches("could not run.*not%-installed", text)
    end
  end)

  it("fails for its own crash, even after it has missed a command", function()
    sh:write("own.sh", "not-installed\necho 'Error: mine' >&2\nexit 127\n")
    local text, status = sim("challenge 1 own.sh --seeds 1")
    assert.equal(1, status)
    assert.matches("✘.*Error: mine", text)
  end)

  it("takes no test lines from a copy of Maelstrom", function()
    write("copy", { ["mine/main.c"] = EXITS:format(0), README = LINE,
      ["tool/doc/02-echo/index.md"] = "maelstrom test -w kafka --bin mine",
      ["tool/README.md"] = "maelstrom test -w g-set --bin mine", ["tool/demo/echo.py"] = "" })
    local found = require("sim.program.search").programs(sh:path("copy"))
    local stated = require("sim.grade.test_lines").read(sh:path("copy"), found)
    assert.same({ 1, { "1" } }, { #found, stated[found[1]].challenges })
  end)

  it("shows the crash in its own handler when no challenge fits", function()
    sh:write("typo.py", [[
import json, sys
for line in sys.stdin:
    m = json.loads(line)
    kind = m["body"]["type"]
    if kind == "topology":
        m["body"]["topolgy"]
    body = {"type": {"init": "init_ok"}[kind], "in_reply_to": m["body"]["msg_id"]}
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
]])
    assert.matches("furthest with broadcast.*typo.py:6.*topolgy",
      (sim(("challenge all '%s typo.py'"):format(lab.python))))
  end)

  it("is killed for a counter of its starts, unless that is in a runtime's cache", function()
    sh:write("starts.py", [[
import os, sys, quirks
path = sys.argv.pop()
os.makedirs(os.path.dirname(path), exist_ok=True)
starts = open(path).read() if os.path.exists(path) else ""
with open(path, "w") as file:
    file.write(starts + "x")
quirks.main()
]])
    local function explore(path)
      return (sim(("explore -w echo --node-count 1 --seeds 1 --bin '%s starts.py %s'")
        :format(lab.python, path), "DENO_DIR=/tmp/moved"))
    end
    assert.matches("keep state in /tmp/mine/starts; %-%-without kill", explore("/tmp/mine/starts"))
    assert.matches("no disk was noticed", explore("/tmp/tsx-cache-1000/17-ab"))
    assert.matches("no disk was noticed", explore("/tmp/moved/gen/a.js"))
  end)
end)
