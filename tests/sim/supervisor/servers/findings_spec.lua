-- #servers
-- Debian's servers in virtual time: their known weaknesses, and nothing else. The faults are broad,
-- since any change of a binary moves the moments that a shrunk command aims at.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

describe("a real server", function()
  local sh = shell.open(teardown)
  for _, name in ipairs({ "etcd", "redis", "sentinel", "serf" }) do
    assert.equal(0, sh:run(("%s/sim new %s"):format(sh.root, name), { cwd = sh.folder }).status)
  end
  sh:run("ln -s " .. shell.quote(sh.root .. "/sim"), { cwd = sh.folder })

  local function sim(arguments)
    return sh:run("./sim " .. arguments, { cwd = sh.folder })
  end

  local function test(arguments)
    local ran = sim("test --json " .. arguments)
    assert(ran.out ~= "", ran.err)
    return json.decode(ran.out), sh:read("store/latest/node-logs/n0.log")
  end

  -- Shrinks a failing run. The command that comes of it must fail too. Returns the story.
  local function shrink(arguments)
    local out = sim("shrink " .. arguments).out
    local command = assert(out:gsub("\\\n%s*", ""):match(".*  %./sim (test [^\n]*)"), out)
    assert.equal(1, sim(command).status, command)
    assert.not_matches("tcp_ack", out)
    assert.not_matches("seq=", out)
    return (out:gsub("%s+", " "))
  end

  local function assert_valid_twice(arguments)
    local results, log = test(arguments)
    assert.is_true(results["valid?"], json.encode(results))
    for _, warning in ipairs(results.warnings) do -- a power failure may find everything synced
      assert.same({ "idle faults", "power" }, { warning.kind, warning.node })
    end
    local again, log_again = test(arguments)
    assert.same({ results.fingerprint, log }, { assert(again.fingerprint), log_again })
    return results
  end

  it("Redis loses a write with fsync=everysec, and the story shows the request", function()
    local story = shrink("redis.lua fsync=everysec --rate 100 --time-limit 3 "
      .. "--faults power@0.6-0.7,power@1.4-1.5,power@2.2-2.3")
    assert.matches("1 node, 1 fault, [23] operations", story)
    assert.matches('the client of that %l+ sends "%u+ .-" to n0:6379, which answers', story)
    assert.not_matches("n0 logs: %* ", story) -- it only logs that it starts
  end)

  it("and the checklist does not pass its power failures", function()
    local ran = sim("explore redis.lua fsync=everysec --seeds 10 --no-shrink --json")
    assert.equal("checklist", assert(json.decode(ran.out).failures[1], ran.out).style)
  end)

  it("but not in a kill, and not with fsync=always", function()
    local faults = " --rate 50 --time-limit 6 --concurrency 4 --nemesis-interval 0.5 --nemesis "
    assert_valid_twice("redis.lua fsync=everysec" .. faults .. "kill")
    assert_valid_twice("redis.lua" .. faults .. "stall,skew,slow-disk "
      .. "--faults power@1-1.2,kill@2-2.2,pause@3-3.2,power@4-4.1,power@5-5.1")
  end)

  it("Sentinel loses writes in a failover, and none without", function()
    local options = "sentinel.lua --time-limit 6 --quiet-time 15"
    assert.is_true(test(options)["valid?"])
    local cut = sim(("test %s --faults partition:n0@1-6"):format(options))
    assert.matches("INVALID +%d+ values lost", cut.out)
    local stored = sim("check store/latest").out
    assert.matches("%d+ values lost", stored)
    assert.not_matches("no message", stored)
  end)

  it("etcd stays linearizable under all faults, and repeats", function()
    local results = assert_valid_twice("etcd.lua --rate 20 --time-limit 10 --concurrency 2n "
      .. "--network datacenter --nemesis duplicate,reorder,stall,skew "
      .. "--faults partition:n0@1-3,power:n1@4-5,kill:n2@6-7,pause:n0@7-8,loss@8-9")
    assert.is_true(results.stats["ok-count"] > 0)
  end)

  it("Serf notices a crash", function()
    assert_valid_twice("serf.lua --node-count 3 --time-limit 15 --faults crash:n2@3-15")
    assert.matches("EventMemberFailed: n2", sh:read("store/latest/node-logs/n0.log"))
  end)

  it("works with explore on two threads, and with replay", function()
    assert.matches("8 seeds: 8 valid",
      sim("explore redis.lua --seeds 8 --threads 2 --verbose").out)
    local steps = sim("replay sentinel.lua --time-limit 1 --quiet-time 0.1").out
    assert.matches("tcp_data[^\n]*PING", steps)
    assert.is_nil(steps:find("tcp_ack") or steps:find("seq"))
  end)

  it("runs from the one executable, and without root", function()
    local executable = (os.getenv("HEARSAY_BUILD") or "build/cc") .. "/hearsay"
    local ran = sh:run(([[folder=$(mktemp -d) && trap 'rm -rf $folder' EXIT && chmod 777 $folder &&
      cp %s $folder && { cp -R vendor/local/servers $folder || true; } && cd $folder &&
      export HOME=$folder PATH=$PATH:$folder/servers/usr/bin &&
      export LD_LIBRARY_PATH=$folder/servers/usr/lib/$(uname -m)-linux-gnu &&
      as=$([ $(id -u) != 0 ] || echo setpriv --reuid 65534 --regid 65534 --clear-groups) &&
      $as ./hearsay new etcd &&
      $as ./hearsay test etcd.lua --rate 30 --time-limit 3 --faults power:n0@1-2 &&
      test -s store/latest/report.html]]):format(shell.quote(executable)))
    assert.equal(0, ran.status, ran.out .. ran.err)
    assert.matches("✔ VALID", ran.out)
  end)
end)
