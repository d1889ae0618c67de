-- #full
-- A backup under load, restored on empty machines, with a kill during each step. `make
-- test-restore` runs this on three test hosts with three servers of NATS.

local shell = dofile("tests/helpers/shell.lua")

-- The message at which something is killed, and which of its kind it is. With `is_mixed`, the
-- old data is no longer whole.
local STEPS = {
  { '"step":"prepare"', 2 }, { '"step":"write"', 3 }, { '"state":"stopping"', 1 },
  { '"step":"stop"', 2 }, { '"step":"read"', 2 }, { '"state":"replacing"', 1, is_mixed = true },
  { "STREAM.PURGE", 2, is_mixed = true }, { ".lin-kv.", 2, is_mixed = true },
  { '"step":"swap"', 2, is_mixed = true },
}

describe("a backup under load", function()
  if not os.execute("{ [ -x live ] && command -v nats-server && command -v node; } >/dev/null") then
    pending("skipped: there is no ./live, no nats-server or no node")
    return
  end

  local sh = shell.open()
  local lab = dofile("tests/live/lab.lua")(sh)
  local shop = dofile("tests/live/shop.lua")(sh, lab)
  teardown(function()
    lab.close()
    sh:close()
  end)

  local source, acknowledged, timestamp

  local function numbers_in(name)
    local numbers = {}
    for n in (sh:read(name) or ""):gmatch("(%d+)\n") do
      table.insert(numbers, tonumber(n))
    end
    return numbers
  end

  setup(function()
    source = shop.start("source")
    source:insist("n0", { type = "add", n = 0 })
    for i = 0, 2 do
      lab.spawn(("sh -c %s"):format(shell.quote(([[
        cd %s; export NATS_URL=%s
        for n in $(seq %d001 %d999); do
          [ ! -e enough ] || break
          if %s/live ask --cluster source n%d '{"type":"add","n":'$n'}'
          then echo $n >>acknowledged; else echo $n >>failed; fi
        done
        echo %d >>ended]]):format(sh.folder, source.cluster.server.url, i + 1, i + 1, sh.root, i,
          i))), "load.log")
    end
    lab.await("some load", function() return #numbers_in("acknowledged") >= 40 end)
    acknowledged = numbers_in("acknowledged")
    local ran = source:live("backup", "shop.backup")
    sh:write("enough", "")
    assert.equal(0, ran.status, ran.out .. ran.err)
    lab.await("the end of the load", function() return #numbers_in("ended") == 3 end)
    assert.same({}, numbers_in("failed"))
    source:insist("n0", { type = "add", n = 1 })
    timestamp = source:insist("lin-tso", { type = "ts" }).ts
    source:stop("KILL")
  end)

  local function restore_until(cluster, step, victim)
    local ran = sh:run(("node %s/tests/live/tripwire.mjs %s %s %d %s %s/live restore --yes "
      .. "--cluster %s shop.backup"):format(sh.root, cluster.cluster.server.url:match("//(.*)"),
      shell.quote(step[1]), step[2], victim, sh.root, cluster.name), { cwd = sh.folder })
    assert.equal(0, ran.status, step[1] .. " did not come\n" .. ran.out .. ran.err)
  end

  local function expect_nobody_serves(cluster)
    for _, id in ipairs({ "n0", "n1", "n2" }) do
      assert.not_equal("add_ok", cluster:ask(id, { type = "add", n = 3 }).type)
    end
    assert.matches("a restore has stopped it", shell.flat(cluster:live("status").out))
  end

  local function expect_restored(cluster)
    cluster:expect(acknowledged, { 1, 2, 3 })
    assert.is_true(cluster:insist("lin-tso", { type = "ts" }).ts > timestamp)
    cluster:insist("n1", { type = "add", n = 4 })
    lab.await("health", function() return cluster:live("status").status == 0 end)
  end

  it("is restored with a new bucket, although the command is killed in each step", function()
    local target = shop.start("target")
    target:insist("n0", { type = "add", n = 2 })
    for i, step in ipairs(STEPS) do
      restore_until(target, step, "command")
      if step.is_mixed then
        expect_nobody_serves(target)
        assert.matches("a restore has begun", target:live("backup", "mixed.backup").err)
      elseif i <= 3 then
        target:expect({ 2 }, { acknowledged[1] }, { "n1" })
      end
    end
    restore_until(target, { '"state":"over"', 1 }, "command")
    expect_restored(target)

    local kept = shell.lines(sh:run("ls target.before-*.backup", { cwd = sh.folder }).out)
    assert.equal(1, #kept)
    assert.equal(0, target:live("restore", "--yes " .. kept[1]).status)
    target:expect({ 2 }, { acknowledged[1], 4 })
    target:stop("KILL")
  end)

  it("is restored with the old bucket, although a host is killed in each step", function()
    source:boot_all("empty")
    for _, host in ipairs(source.hosts) do
      host:said("waits for its data")
    end
    restore_until(source, { "lost.", 3 }, "command")
    for _, host in ipairs(source.hosts) do
      source.hosts[host:said("waits: a restore"):log():match("(n%d) waits: a restore")] = host
    end
    for _, step in ipairs(STEPS) do
      local victim = source.hosts.n2
      restore_until(source, step, victim.pid)
      victim:ended()
      source.hosts.n2 = source:boot(victim.machine):said(" waits")
      expect_nobody_serves(source)
    end
    local ran = source:live("restore", "--yes shop.backup")
    assert.equal(0, ran.status, ran.err)
    expect_restored(source)
  end)
end)
