-- #full
-- Real programs and servers on arm64. The runs are short, since they are meant for an emulator.

local json = require "hearsay.json"
local lab = dofile("tests/sim/supervisor/native/lab.lua")

local BROADCAST = "-w broadcast --virtual-time --node-count 2 --time-limit 2 --rate 20 "
  .. "--quiet-time 2 --faults partition@0.3-0.6,pause@0.8-1,skew@0.5-1.5,stall@0-2 --bin "
local POWER = " --time-limit 2 --faults pause:n0@0.3-0.5,power:n0@1.3-1.4"

-- etcd is slow here, and in a short random load no cas might succeed.
local FEW = [=[ --load '[[0.1,0,"write",{"key":0,"value":1}], [0.4,1,"read",{"key":0}],
  [0.6,2,"cas",{"key":0,"from":1,"to":2}], [0.8,0,"read",{"key":0}],
  [1,1,"write",{"key":0,"value":3}], [1.2,2,"read",{"key":0}], [1.9,0,"read",{"key":0}]]']=]

local RUNS = {
  { "Python", BROADCAST .. "'python3 threads.py'" },
  { "Go", BROADCAST .. "$root/build/broadcast" },
  { "Node.js", BROADCAST .. "'node events.js'" },
  { "Redis", "$root/challenges/servers/redis.lua --rate 100 --concurrency 3" .. POWER },
  { "PostgreSQL", "$root/challenges/servers/postgres.lua --rate 10" .. POWER },
  { "etcd", "$root/challenges/servers/etcd.lua" .. FEW .. POWER },
}

describe("the one executable on arm64", function()
  if not os.getenv("HEARSAY_EMULATED") then
    pending("skipped: make test-arm64 runs this")
    return
  end
  local sh = lab.open(teardown)

  local function hearsay(arguments)
    return sh:run(("root=%s; $root/hearsay %s"):format(sh.root, arguments), { cwd = sh.folder })
  end

  local function fingerprint_of(arguments)
    local ran = hearsay(("test %s --json --no-report"):format(arguments))
    assert.equal(0, ran.status, ran.err .. ran.out)
    local results = json.decode(ran.out)
    assert.is_true(results["valid?"])
    assert.is_true(results.stats["ok-count"] > 5, ran.out)
    return assert(results.fingerprint)
  end

  for _, run in ipairs(RUNS) do
    it("has one fingerprint in two runs under faults: " .. run[1], function()
      assert.equal(fingerprint_of(run[2]), fingerprint_of(run[2]))
    end)
  end

  it("shows the bug of the starter application", function()
    assert.equal(0, hearsay("new app").status)
    local ran = hearsay([=[test app.lua --time-limit 2 --quiet-time 1 --load '[[1,0,"add",4]]' ]=]
      .. "--faults pause:db@0.5-1.7 --strict --no-report")
    assert.equal(1, ran.status, ran.err .. ran.out)
    assert.matches("INVALID", ran.out)
    assert.matches("Expected: 4, .*n0 had 8", ran.out)
  end)
end)
