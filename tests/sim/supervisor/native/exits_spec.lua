-- #full
-- The timeline of a real server: its exits, its shutdown, and the power of its machine.

local lab = dofile("tests/sim/supervisor/native/lab.lua")

describe("a server", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)

  local function write(script, fields)
    sh:write("mine.lua", ([[require "sim.server"
      return { workload = "echo", nodes = { 1, 3 }, programs = { "sh run.sh" }, %s
        files = { ["run.sh"] = %q },
        operations = { echo = function(_, request) return { echo = request.echo } end } }]])
      :format(fields or "", script))
  end

  -- Also checks that the stored run has the same verdict.
  local function test(faults, nodes)
    local results, log = sh.test(("mine.lua --no-report --time-limit 8 --node-count %d --faults %s")
      :format(nodes or 1, faults))
    local verdict = results["verdict-record"]
    assert.matches("results.json has the same results\n", sh.sim("check").out)
    return verdict.mark .. " " .. verdict.kind, verdict, log
  end

  it("is doubted for a crash in its recovery from a stop at a disk call", function()
    write("sync; test -e a && mkdir b && exit 1; while sleep 0.5; do echo >>a; sync; done",
      "restart = true,")
    assert.equal("DOUBT restarted", (test("power-at=write:n0@1-3")))
  end)

  it("is not excused by an idle fault", function()
    write("mkdir a && sleep 6 && exit 1; sleep 1000", "restart = true,")
    assert.equal("INVALID exited", (test("kill-at=rename:n0@1-1.1,duplicate@1-1.1")))
    assert.equal("DOUBT restarted", (test("pause@1-1.1")))
  end)

  it("may exit after an error of its disk", function()
    write("while sleep 0.5; do echo >>a || exit 1; done", "restart = true,")
    assert.equal("VALID valid", (test("disk-error=write:n0@1-3")))
    assert.matches('"is_restarted":true', sh:read("store/latest/run.json"))
  end)

  it("loses its unsynced writes to a power failure while it is down", function()
    write("while sleep 0.1; do echo >>a; done")
    for _, stop in ipairs({ "kill", "term" }) do
      local _, verdict = test(stop .. ":n0@2-5,power:n0@3-4")
      assert.is_true(verdict.faults[2].effects > 0)
    end
  end)

  it("gets SIGTERM and its grace period behind a start script", function()
    write([[sh -c 'trap "sleep 2; echo saved; exit" TERM; sleep 1000 & wait'; echo over]])
    local mark, _, log = test("term@1-7")
    assert.equal("VALID valid", mark)
    assert.matches("saved\n", log)
  end)

  it("is doubted for an abort after SIGTERM", function()
    write("trap 'kill -ABRT $$' TERM; sleep 1000 & wait")
    local mark, verdict = test("term@1-3")
    assert.equal("DOUBT unclean shutdown", mark)
    assert.matches("signal 6", verdict.headline)
  end)

  it("is named if it holds up a rolling restart", function()
    write("trap '' TERM; sleep 1000")
    test("rolling-term@1-7", 3)
    assert.matches('"is_cut_short":true.*reached only 1 of 3 nodes; n0 had to be killed',
      sh:read("store/latest/run.json"))
  end)

  it("has a disk if it syncs a file, whatever its name", function()
    for command, has_disk in pairs({ ["sync data.log"] = true, [":"] = false }) do
      write(("while sleep 0.5; do echo >>data.log; %s; done"):format(command))
      local out = sh.sim("explore mine.lua --node-count 1 --seeds 1").out:gsub("%s+", " ")
      assert.equal(has_disk, out:find("long outage") ~= nil, out)
    end
  end)
end)
