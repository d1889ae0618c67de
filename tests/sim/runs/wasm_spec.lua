-- #full
-- Programs in WebAssembly, in virtual time. They need Node.js, and Go 1.21 to build them.

local isolation = dofile("tests/helpers/isolation.lua")
local json = require "hearsay.json"
local reader = dofile("tests/project/docs/reader.lua")
local shell = dofile("tests/helpers/shell.lua")

local GO = tonumber(io.popen("go env GOVERSION 2>/dev/null"):read("a"):match("^go1%.(%d+)"))
local NODEJS = tonumber(io.popen("node --version 2>/dev/null"):read("a"):match("^v(%d+)"))

describe("programs in WebAssembly", function()
  local sh = shell.open(teardown)

  if not NODEJS or NODEJS < 26 or not GO or GO < 21 then
    pending("skipped: they need Node.js 26 and Go 1.21")
    return
  end

  -- The bench builds them.
  local gossip, quirks = "challenges/examples/go-bug", "tests/sim/programs/quirks"

  -- Returns what ran, and its results.
  local function test(program, arguments)
    local ran = sh:run(("./sim test %s --wasm --json --store %s %s"):format(program,
      sh:path("store"), arguments))
    return ran, ran.out ~= "" and json.decode(ran.out) or nil
  end

  it("run the same each time, with all faults", function()
    local calm = "-w broadcast --time-limit 10 --rate 20 --latency 50 "
    local ran, results = test(gossip, calm)
    assert.same({ 0, true }, { ran.status, results["valid?"] })
    assert.matches('2026/01/01 00:00:0%d Received {"id":%d+,',
      sh:read("store/latest/node-logs/n1.log"))
    local faults = calm .. "--nemesis partition,kill,pause,skew --nemesis-interval 2"
    local first, second = select(2, test(gossip, faults)), select(2, test(gossip, faults))
    assert.equal(first.fingerprint, second.fingerprint)
  end)

  it("run although Hearsay's files lie below a package of ES modules", function()
    sh:run("mkdir " .. sh:path("esm"))
    sh:write("esm/package.json", '{ "type": "module" }')
    local ran = sh:run(("env XDG_CACHE_HOME=%s %s/hearsay test %s --wasm -w broadcast --store %s "
      .. "--time-limit 2"):format(sh:path("esm"), os.getenv("HEARSAY_BUILD") or "build/cc", gossip,
      sh:path("store")))
    assert.equal(0, ran.status, ran.err)
  end)

  it("run the same on one thread and on two, where one engine runs them all", function()
    local command = "./sim explore -w broadcast --seeds 6 --time-limit 5 --node-count 3 --json "
      .. "--without kill --wasm " .. gossip -- it does not sync its file
    local one, two = sh:run(command .. " --threads 1"), sh:run(command .. " --threads 2")
    assert.equal(6, json.decode(one.out)["valid-count"])
    assert.equal(one.out, two.out)
  end)

  it("have a bug that the manual finds", function()
    if isolation.obstacle() then
      return pending(isolation.obstacle())
    end
    local file <close> = assert(io.open("lua/docs/explore.md"))
    local prefix = reader.move_in("lua/docs/explore.md", sh:path("page"))
    local compared = 0
    for command, shown in file:read("a"):gmatch("```sh\n([^`]+)```\n\n```text\n(.-)```") do
      local out, at = sh:run(prefix .. command:gsub("\n$", "")).out, 1
      for line in (shown:gsub("%.%.%.\n", "")):gmatch("[^\n]+\n") do
        local _, stop = out:find(line, at, true)
        at = assert(stop, ("no line %q in\n%s"):format(line, out))
      end
      assert.not_matches("logs: [^\n]*%.go:", out) -- a story has no stack trace
      compared = compared + 1
    end
    assert.equal(2, compared)
  end)

  it("pass a challenge", function()
    assert.matches("✔ 3e", sh:run("./sim challenge 3e --seeds 1 --wasm " .. gossip).out, 1, true)
  end)

  -- Runs the echo program with a quirk, and returns why the run ended.
  local function ending(quirk, program)
    local _, results = test(program or quirks, "-w echo --time-limit 1 --node-count 1 -- " .. quirk)
    return (results.exceptions.exceptions[1] or {}).text
  end

  it("have their init as soon as they start", function()
    assert.is_nil(ending("hasty"))
  end)

  it("are told that a message lacks its newline", function()
    assert.matches('without a newline, which must end each message: {"src":"n0"}$',
      ending("unfinished"))
  end)

  it("may wait for the clock to move", function()
    assert.is_nil(ending("busy"))
  end)

  it("keep their files when they are killed, and log to a file", function()
    local arguments = "-w echo --time-limit 10 --node-count 1 --nemesis kill --nemesis-interval 2 "
    assert.equal(0, test(quirks, arguments .. "-- files").status)
    assert.matches("^started %*\nstarted %*%*\n", sh:read("store/latest/node-logs/n0.log"))
  end)

  it("may wait for signals, when the bench builds them", function()
    assert.is_nil(ending("signal"))
    local program = sh:path("signal.wasm")
    sh:run("cd " .. quirks .. " && GOOS=wasip1 GOARCH=wasm go build -o " .. program)
    assert.matches("signal.Notify keeps this program from reading", ending("signal", program))
  end)

  it("end the run when they end, or never wait", function()
    assert.equal("n0 exited with status 3; its stderr ends: no more", ending("exit"))
    assert.matches("^n0 ended: store/programs/builds/%x+/tests%-sim%-programs%-quirks.wasm ran for "
      .. "5 s without waiting, as in an endless loop$", ending("loop"))
  end)

  it("may be in C", function()
    if not os.execute("echo 'int main(void) {}' | clang --target=wasm32-wasi -x c - -o /dev/null "
      .. "2>/dev/null") then
      return pending("needs clang, lld and wasi-libc")
    end
    local ran, results = test("tests/sim/programs/counter.c", "-w g-counter --time-limit 10")
    assert.same({ 0, true }, { ran.status, results["valid?"] })
  end)

  it("may be in Rust", function()
    local unique = "tests/sim/programs/unique"
    if not os.execute('cargo -V >/dev/null 2>&1') then
      return pending("needs Rust")
    end
    local ran, results = test(unique, "-w unique-ids --time-limit 2 --nemesis partition")
    if results then
      assert.same({ 0, true }, { ran.status, results["valid?"] })
    else
      assert.matches("rustup target add wasm32-wasip1", ran.err, 1, true)
    end
  end)

  it("may compile only with the tag appengine, as older versions of logrus do", function()
    sh:run("mkdir " .. sh:path("tagged"))
    sh:write("tagged/go.mod", "module tagged\n\ngo 1.21\n")
    sh:write("tagged/main.go", "package main\n\nfunc main() {}\n")
    sh:write("tagged/terminal.go", "//go:build !appengine\n\npackage main\n\nvar _ = missing\n")
    assert.matches("n%d exited with status 0",
      sh:run("./sim test -w echo --time-limit 1 --wasm " .. sh:path("tagged")).out)
  end)

  it("are refused when they cannot be built", function()
    sh:run("mkdir " .. sh:path("wrong"))
    sh:write("wrong/go.mod", "module wrong\n\ngo 1.21\n")
    sh:write("wrong/main.go", "package main\n\nfunc main() { x }\n")
    assert.matches("/wrong does not compile:\n.*main.go:3:15: undefined: x\n$",
      sh:run("./sim test -w echo " .. sh:path("wrong")).err)
  end)

  it("are refused when they cannot run", function()
    local function refusal(name, bytes)
      return sh:run("./sim test -w echo " .. sh:write(name, bytes)).err:match("/([^/]+)\n$")
    end
    assert.matches("^text.wasm is not a WebAssembly program: ", refusal("text.wasm", "text"))
    -- Its one import is the function g of the module e.
    assert.equal("import.wasm needs e.g, which WASI preview 1 does not have", refusal("import.wasm",
      "\0asm\1\0\0\0\1\4\1\x60\0\0\2\7\1\1e\1g\0\0"))
  end)

  it("need a Node.js that is new enough and stays alive", function()
    local function refusal(version)
      for _, name in ipairs({ "node", "nodejs" }) do
        sh:write(name, "#!/bin/sh\n[ $1 = --version ] && echo " .. version .. " || kill -9 $$\n")
      end
      return sh:run(("chmod +x %s/node*; PATH=%s:$PATH ./sim test -w echo %s"):format(sh.folder,
        sh.folder, sh:write("text.wasm", "text"))).err
    end
    assert.equal("hearsay: programs in WebAssembly run in Node.js 26 or newer; "
      .. "yours is version 24\n", refusal("v24.11.0"))
    assert.matches("^hearsay: programs .*; there is none here", refusal("hearsay node 0.1.0"))
    assert.equal("hearsay: Node.js was killed\n", refusal("v26.0.0"))
  end)
end)
