-- #servers
-- ./sim replay --dump for Redis and PostgreSQL, read with their tools and with tshark.

local shell = dofile("tests/helpers/shell.lua")

describe("the dump of", function()
  local sh = shell.open(teardown)
  local UNPACKED = sh.root .. "/vendor/local/servers/usr"

  local function run(command)
    return sh:run(("PATH=$PATH:%s/bin LD_LIBRARY_PATH=%s/lib/$(uname -m)-linux-gnu %s"):format(
      UNPACKED, UNPACKED, command), { cwd = sh.folder })
  end

  local function replay(file, arguments)
    local ran = sh:run(("%s/sim replay %s/%s --node-count 1 --time-limit 1 %s"):format(sh.root,
      sh.root, file, arguments) .. [[ --load '[ [0.1,0,"write",{"key":1,"value":42}] ]']],
      { cwd = sh.folder })
    assert.matches("same fingerprint", ran.out .. ran.err)
  end

  it("Redis has a log that redis-check-aof accepts", function()
    if run("sh -c 'command -v redis-check-aof'").status ~= 0 then
      return pending("skipped: redis-check-aof is not installed")
    end
    replay("challenges/servers/redis.lua", "--dump redis")
    local folder = "redis/n0/files/node/appendonlydir/"
    assert.matches("All AOF files and manifest are valid",
      run("redis-check-aof " .. folder .. "appendonly.aof.manifest").out)
    assert.matches("SET\r\n$1\r\n1\r\n$2\r\n42\r\n",
      sh:read(folder .. "appendonly.aof.1.incr.aof"), 1, true)
  end)

  it("PostgreSQL has packets that tshark decodes", function()
    if run("test -x /usr/lib/postgresql/15/bin/postgres").status ~= 0 then
      return pending("skipped: postgresql-15 is not installed")
    elseif run("sh -c 'command -v tshark'").status ~= 0 then
      return pending("skipped: tshark is not installed")
    end
    replay("tests/sim/supervisor/servers/postgres.lua", "--dump postgres")
    assert.matches("INSERT INTO kv VALUES %(1, 42%)[^\n]*\n%s*INSERT 0 1\n", sh:run(
      "tshark -n -r postgres/traffic.pcapng -Y pgsql -T fields -e pgsql.query -e pgsql.tag",
      { cwd = sh.folder }).out)
  end)
end)
