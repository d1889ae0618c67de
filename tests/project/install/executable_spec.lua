-- #slow
-- The one executable, copied alone into an empty folder.

local built = dofile("tests/helpers/built.lua")
local commands = require "sim.commands"
local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

describe("hearsay, alone in a folder,", function()
  local sh = shell.open(teardown)

  local function hearsay(arguments, environment)
    return sh:run((environment or "HOME=" .. shell.quote(sh:path("home"))) .. " XDG_CACHE_HOME= "
      .. "./hearsay " .. arguments, { cwd = sh.folder })
  end

  local function fingerprint(ran)
    return assert(assert(json.decode(ran.out), ran.err).fingerprint)
  end

  -- Runs the same test there and in the clone.
  local function assert_same_run(arguments, environment)
    local test = "test --json " .. arguments
    local here = sh:run("./sim " .. test .. " --store " .. shell.quote(sh:path("here")))
    assert.equal(fingerprint(here), fingerprint(hearsay(test, environment)))
  end

  setup(function()
    assert.equal(0, sh:run(("cp %s %s"):format(built.executable, shell.quote(sh.folder))).status)
  end)

  it("passes a challenge with our solution", function()
    assert.equal(0, hearsay("new 3b --solution mine.lua").status)
    local ran = hearsay("challenge 3b mine.lua")
    assert.same({ 0, "" }, { ran.status, ran.err })
    assert.matches("\n  ./hearsay explore ", ran.out, 1, true)
  end)

  it("gives the runs of a clone, and writes their page", function()
    assert_same_run("challenges/broadcast_3c.lua --time-limit 2 --nemesis partition")
    assert.matches("<style>.*</script>", shell.read(sh:path("store/latest/report.html")))
  end)

  it("runs its own scripts as processes, also where hearsay is not in PATH", function()
    assert.equal(0, hearsay("new 1 --solution echo.lua").status)
    for _, script in ipairs { "echo.lua", "challenges/echo_1.lua" } do
      local ran = hearsay("test " .. script .. " -w echo --real-time --time-limit 0.3 --rate 50 "
        .. "--node-count 1")
      assert.equal(0, ran.status, ran.out .. ran.err)
    end
  end)

  it("runs WebAssembly, with or without a home for the engine", function()
    local wasm = sh:path("counter.wasm")
    if sh:run("node --version && clang --target=wasm32-wasi -O1 tests/sim/programs/counter.c -o "
      .. shell.quote(wasm)).status ~= 0 then
      return pending("needs Node.js and clang with wasi-libc")
    end
    local arguments = shell.quote(wasm) .. " -w g-counter --node-count 1 --time-limit 1"
    assert_same_run(arguments)
    assert.matches("engine.js", sh:run("find " .. shell.quote(sh:path("home/.cache/hearsay"))).out)
    assert_same_run(arguments, "HOME=/dev/null")
  end)

  it("runs a native program in virtual time", function()
    local native = sh:path("counter")
    if hearsay("--supervise").status ~= 0 then
      return pending("needs the supervisor")
    end
    assert.equal(0, sh:run("cc tests/sim/programs/counter.c -o " .. shell.quote(native)).status)
    assert_same_run(shell.quote(native) .. " -w g-counter --virtual-time --node-count 1 "
      .. "--time-limit 1")
  end)

  it("names the same lines of its modules in an error as a clone does", function()
    sh:write("raises.lua", 'require("hearsay.sorted").keys(nil)')
    local place = "lua/hearsay/sorted.lua:%d+:"
    assert.equal(assert(sh:run("./node --lua " .. sh:path("raises.lua")).err:match(place)),
      hearsay("node --lua raises.lua").err:match(place))
  end)

  it("finds the script that was meant among its own", function()
    assert.equal("hearsay: no such script: challenges/echo_2.lua; did you mean "
      .. "challenges/echo_1.lua?\n", hearsay("node challenges/echo_2.lua").err)
  end)

  it("says how to get a file to edit, when it watches one of its own scripts", function()
    local function watch(script)
      return sh:run(([[: >out; HOME=$PWD/home ./hearsay watch %s --time-limit 1 >out &
        until grep -q 'Press Ctrl-C to stop' out || ! kill -0 $!; do sleep 0.05; done
        kill -INT $!; wait; cat out]]):format(script), { cwd = sh.folder }).out
    end
    assert.matches("built in.*%./hearsay new .*Watching 0 files", watch("challenges/echo_1.lua"))
    assert.equal(0, hearsay("new 1 --solution copy.lua").status)
    assert.not_matches("built in", assert(watch("copy.lua"):match(".*Watching 1 file")))
  end)

  it("names neither ./sim nor ./node in any help", function()
    for _, name in ipairs { "", "node", "format", table.unpack(commands.names) } do
      local ran = hearsay("help " .. name)
      assert.equal(0, ran.status)
      assert.not_matches("%./sim", ran.out)
      assert.not_matches("%./node", ran.out)
    end
  end)

  it("says what hearsay live needs", function()
    local ran = hearsay("live help")
    assert.equal(255, ran.status)
    assert.matches("Install the library of NATS (libnats-dev", ran.err, 1, true)
  end)
end)
