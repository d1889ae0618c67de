-- #servers
-- Two servers for which nothing in the simulator is made: their files follow only the guide.

local shell = dofile("tests/helpers/shell.lua")

describe("the file for", function()
  local sh = shell.open(teardown)

  local function test(name, options)
    return sh:run(("%s/sim test %s/tests/sim/supervisor/servers/%s.lua %s --no-report")
      :format(sh.root, sh.root, name, options), { cwd = sh.folder }).out
  end

  it("Redis Cluster finds the writes that a failover loses", function()
    assert.matches("✔ VALID", test("redis_cluster", "--time-limit 4"))
    assert.matches("INVALID +%d+ values lost",
      test("redis_cluster", "--time-limit 8 --rate 20 --faults partition:n0@1-7"))
  end)

  it("PostgreSQL survives a power failure, and finds a replica's stale reads", function()
    if sh:run("test -x /usr/lib/postgresql/15/bin/postgres").status ~= 0 then
      return pending("skipped: postgresql-15 is not installed")
    end
    local load = "--time-limit 6 --rate 30 --concurrency 4 --faults "
    assert.matches("✔ VALID", test("postgres", load .. "kill:n0@1-2,power@3-4"))
    assert.matches("not linearizable", test("postgres", load .. "partition:n1@1-6 reads=replica"))
  end)
end)
