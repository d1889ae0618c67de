-- #servers
-- Real stores on the simulated disk: their known weaknesses, and nothing else.

local desk = dofile("tests/sim/findings/verdicts/workspace.lua")

local POWER = [==[--time-limit 4 --load '[[0.4,0,"add",1],[1.4,0,"add",2],[2.4,0,"add",3]]' ]==]
  .. "--faults power:n0@0.5-0.6,power:n0@1.5-1.6,power:n0@2.5-2.6"

-- The first checkpoint writes the catalogs, so that the second has only the table.
local FAILED_SYNC = [==[--load '[[0,0,"add",1],[0.5,0,"add",-1],[1,0,"add",2],[2,0,"add",-2],]==]
  .. [==[[5,0,"add",-3]]' --time-limit 9 --faults 'disk-error=sync/base/*/*:n0@1-3,kill:n0@7-8']==]

describe("on the simulated disk", function()
  local at = desk.open(teardown)

  it("SQLite loses its last commit with a rollback journal and synchronous=FULL", function()
    local ran = at:run("./sim explore tests/sim/supervisor/servers/embedded.lua --seeds 20 "
      .. "--threads 1")
    assert.equal(1, ran.status)
    assert.matches("the removal of numbers.db-journal", ran.text, 1, true)
  end)

  for _, setting in ipairs({ "synchronous=EXTRA", "journal=WAL", "store=lmdb" }) do
    it("nothing is lost with " .. setting, function()
      local ran = at:run(("./sim test tests/sim/supervisor/servers/embedded.lua %s %s")
        :format(setting, POWER))
      assert.equal(0, ran.status, ran.out)
    end)
  end

  it("PostgreSQL loses a row if it retries a failed sync, and otherwise does not", function()
    for retry, status in pairs({ on = 1, off = 0 }) do
      local ran = at:run(("./sim test tests/sim/supervisor/servers/checkpoints.lua retry=%s %s")
        :format(retry, FAILED_SYNC .. " --verbose"))
      assert.equal(status, ran.status, ran.out)
      assert.matches("syncs of base/%d+/%d+ fail at n0", ran.text)
      assert.equal(status == 1, ran.text:find("1 value lost") ~= nil)
    end
  end)

  it("a program that has yet to start is not attached to PostgreSQL's shared memory", function()
    local ran = at:run("./sim test tests/sim/supervisor/servers/checkpoints.lua retry=off "
      .. "--rate 10 --time-limit 4 --faults kill:n0@2-3 --seed 6")
    assert.equal(0, ran.status, ran.out)
  end)
end)
