-- #full
-- Nodes that are processes, in real time. Each run lasts as long as it says, so all of them run at
-- once and the specs look at what they left.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")
local sorted = require "hearsay.sorted"

local OPTIONS = "-w broadcast --node-count 5 --rate 20 --time-limit 4 --latency 20 "

-- Name, what to run, and its options.
local runs = {
  ours = OPTIONS .. '--real-time --bin "./node challenges/broadcast_3d.lua"',
  forgetful = OPTIONS .. "--nemesis partition --nemesis-interval 1 tests/sim/programs/broadcast.py",
  javascript = OPTIONS .. '-w echo --bin "node tests/sim/programs/echo.js"',
  killed = OPTIONS .. '--real-time --nemesis kill,pause --nemesis-interval 1 '
    .. "--bin tests/sim/right/counter_push.lua -w g-counter",
  junk = OPTIONS .. [[--bin "sh -c 'echo oh no >&2; printf \"\\377junk\n\"; sleep 60'"]],
  dead = OPTIONS .. [[--bin "sh -c 'echo oh no >&2; exit 3'"]],
  silent = OPTIONS .. [[--bin "sleep 61"]],
  missing = OPTIONS .. "--bin no-such-program-anywhere",
}

describe("nodes that are processes", function()
  local sh = shell.open(teardown)
  local ran, left = {}, nil

  setup(function()
    local commands, names = {}, sorted.keys(runs)
    for _, name in ipairs(names) do
      commands[#commands + 1] = ("{ ./sim test %s --json --store %s >%s 2>%s; echo $? >%s; } &")
        :format(runs[name], sh:path("store-" .. name), sh:path(name .. ".json"),
          sh:path(name .. ".err"), sh:path(name .. ".status"))
    end
    -- One more, which is interrupted once a node has got a broadcast.
    commands[#commands + 1] = ([[
      ./sim test $options --bin "sh -c 'tee -a $at.input | ./node challenges/broadcast_3d.lua'" \
        --json --store $store >$at.json 2>&1 &
      pid=$!
      until grep -qs '"broadcast"' $at.input || [ -s $at.json ]; do sleep 0.05; done
      kill -INT $pid; wait $pid; echo $? >$at.status; wait]]):gsub("%$(%l+)", {
      options = OPTIONS:gsub("limit 4", "limit 62"), at = sh:path("interrupted"),
      store = sh:path("store-interrupted") })
    -- An environment variable marks each process, so the spec can find leftovers.
    local mark = "HEARSAY_SPEC=" .. sh:path("processes")
    sh:run("export " .. mark .. "\n" .. table.concat(commands, "\n"))
    left = sh:run(("grep -lsz '^%s$' /proc/[0-9]*/environ"):format(mark)).out
    names[#names + 1] = "interrupted"
    for _, name in ipairs(names) do
      ran[name] = { status = tonumber(sh:read(name .. ".status")),
        results = json.decode(sh:read(name .. ".json")) }
    end
  end)

  local function problem(name)
    return ran[name].results.exceptions.exceptions[1].text
  end

  it("may be ours, and are judged as in virtual time", function()
    assert.equal(0, ran.ours.status)
    assert.is_true(ran.ours.results["valid?"])
    assert.is_true(ran.ours.results.workload["stable-count"] > 20)
  end)

  it("have no fingerprint, since no run repeats itself", function()
    assert.is_nil(ran.ours.results.fingerprint)
    assert.not_matches("Fingerprint", sh:read("store-ours/latest/screen.txt"))
    assert.is_nil(ran.interrupted.results.fingerprint)
  end)

  it("may be in Python, and lose what falls into a partition", function()
    if not os.execute("python3 -c 1 2>/dev/null") then
      return pending("there is no python3")
    end
    assert.equal(1, ran.forgetful.status)
    assert.is_true(ran.forgetful.results.workload["lost-count"] > 0)
  end)

  it("may be in JavaScript, whose program is called node, too", function()
    if not os.execute("command -v node >/dev/null") then
      return pending("there is no Node.js")
    end
    assert.equal(0, ran.javascript.status)
  end)

  it("are killed, started again, stopped and let go on", function()
    assert.is_true(ran.killed.results.stats["by-f"].add["ok-count"] > 0)
    assert.same({}, ran.killed.results.exceptions.exceptions)
  end)

  it("that write anything but a message are reported with the line", function()
    assert.equal(1, ran.junk.status)
    assert.matches("^n%d did not answer .init. within 10 s; it wrote a line that is not a message "
      .. "%(it is not JSON: byte 0: .*%), and was ignored .-: %?junk; its stderr ends: oh no$",
      problem("junk"))
    assert.equal(1, sh:run("./sim check " .. sh:path("store-junk/latest")).status)
  end)

  it("that die are reported with their status and last words", function()
    assert.equal(1, ran.dead.status)
    assert.matches("^n%d exited with status 3; its stderr ends: oh no$", problem("dead"))
  end)

  it("that never answer init are reported", function()
    assert.equal(1, ran.silent.status)
    assert.matches('n%d did not answer "init"', problem("silent"))
  end)

  it("that cannot be started are reported", function()
    assert.equal(255, ran.missing.status)
    assert.equal("hearsay: no-such-program-anywhere could not be started: "
      .. "No such file or directory\n", sh:read("missing.err"))
  end)

  it("end when the bench is interrupted, which writes what it has", function()
    assert.equal(2, ran.interrupted.status)
    assert.is_true(ran.interrupted.results.interrupted)
    assert.equal("unknown", ran.interrupted.results["valid?"])
    assert.is_string(sh:read("store-interrupted/latest/history.jsonl"))
  end)

  it("are all gone afterwards", function()
    if not io.open("/proc/self/environ") then
      return pending("needs /proc")
    end
    assert.equal("", left)
  end)
end)
