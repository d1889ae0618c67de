-- #slow
-- A cluster that has had data never begins an empty history by itself.

local shell = dofile("tests/helpers/shell.lua")

describe("a cluster of ./live that has had data", function()
  if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    pending("skipped: there is no ./live or no nats-server")
    return
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  local machines = dofile("tests/live/machines.lua")(sh, lab)
  after_each(lab.close)

  local function script(name)
    return ("%s %s/challenges/%s.lua"):format(machines.NODE, sh.root, name)
  end

  it("does not serve from empty folders, until an operator allows that once", function()
    local cluster = machines.cluster("disks", { nodes = 2, program = script("g_counter_4") })
    local function boot(place)
      return { cluster:boot(place .. 0, "--id n0"), cluster:boot(place .. 1, "--id n1") }
    end
    local function boot_in_vain(place)
      local hosts = boot(place)
      hosts[1]:said("waits for its data"):said("live start-empty n0\n")
      hosts[2]:said("waits for its data")
      assert.equal(1, cluster:live("status", "--timeout 0.2").status)
      return hosts
    end
    local function add(hosts)
      for _, host in ipairs(hosts) do
        cluster:insist(host:id(), { type = "add", delta = 1 })
      end
      return hosts
    end
    local function await_sum(sum)
      lab.await("the sum", function() return cluster:ask("n0", { type = "read" }).value == sum end)
    end

    local hosts = add(boot("real"))
    await_sum(2)
    assert.matches("n1 runs", cluster:live("start-empty", "n1").err)
    machines.stop(hosts, "KILL")
    machines.stop(boot_in_vain("empty"), "KILL")
    hosts = add(boot("real"))
    await_sum(4)
    machines.stop(hosts, "KILL")

    hosts = boot_in_vain("empty")
    lab.await("the reason in the status", function()
      return cluster:live("status", "--timeout 1").out:find("waits for its data.*start%-empty n1\n")
    end)
    assert.equal(254, cluster:live("start-empty").status)
    assert.equal(254, cluster:live("start-empty", "n0 all").status)
    assert.equal("n0 n1 may start empty, once\n", cluster:live("start-empty", "n0 n1").out)
    add(hosts)
    await_sum(2)
    machines.stop(hosts, "KILL")
    boot_in_vain("another")
  end)

  it("keeps a copy of the writes that a Raft disk image has undone, and reports that", function()
    local cluster = machines.cluster("image", { program = script("lin_kv") })
    local hosts = {}
    local function boot(id)
      hosts[id] = cluster:boot(id, "--id " .. id)
    end
    local function write(id, value)
      cluster:insist(id, { type = "write", key = value, value = value })
    end
    local function await_status(pattern)
      lab.await(pattern, function() return cluster:live("status").out:find(pattern) end)
    end
    local function run(command)
      return sh:run(command, { cwd = sh:path("image") }).out
    end

    for _, id in ipairs({ "n0", "n1", "n2" }) do
      boot(id)
    end
    write("n0", "early")
    await_status("\nhealthy")
    machines.stop({ hosts.n2 }, "KILL")
    run("cp -a n1 old")
    write("n0", "undone")
    machines.stop({ hosts.n0, hosts.n1 }, "KILL")
    run("rm -r n1; mv old n1")
    boot("n1")
    boot("n2")
    write("n1", "later")

    local REPORT = "n0 reports: raft: the leader has replaced changes.* raft.rescue has a copy"
    boot("n0")
    await_status(REPORT)
    assert.matches('"copy".*undone', run(sh.root .. "/sim data n0/store/live/demo/n0"))
    machines.stop({ hosts.n0 }, "INT")
    boot("n0")
    await_status(REPORT)
    machines.stop({ hosts.n0 }, "INT")
    run("rm n0/store/live/demo/n0/n0/raft.rescue")
    boot("n0")
    await_status("\nhealthy")
  end)

  it("gives out no offset again if NATS starts in another folder", function()
    local cluster = machines.cluster("bucket", { nodes = 1, program = script("kafka_5b") })
    local SEND = { type = "send", key = "k", msg = 1 }
    local host = cluster:boot("a")
    local function restart(folder)
      machines.stop({ host }, "KILL")
      lab.stop(cluster.server)
      cluster:serve("-js -sd " .. sh:path("bucket/" .. folder))
      host = cluster:boot("a"):said(" runs\n")
    end
    local function check_refusal()
      host:said("the services refuse all requests")
      assert.equal(14, cluster:ask("n0", SEND).code)
      assert.equal(14, cluster:ask("lin-tso", { type = "ts" }).code)
      assert.matches("not healthy:\n  the services on n0 refuse all requests, since NATS has lost",
        cluster:live("status").out)
    end

    local first = cluster:insist("n0", SEND).offset
    restart("wrong")
    check_refusal()
    restart("wrong")
    check_refusal()
    restart("js")
    assert.equal(first + 1, cluster:insist("n0", SEND).offset)

    restart("wrong")
    assert.equal(0, cluster:live("start-empty", "services").status)
    assert.equal(first, cluster:insist("n0", SEND).offset)
    restart("third")
    check_refusal()
  end)

  it("reports a lost bucket while it is idle, and goes on when the bucket is back", function()
    local cluster = machines.cluster("idle", { nodes = 1, program = script("kafka_5b") })
    local SEND = { type = "send", key = "k", msg = 1 }
    local function move_nats(folder)
      lab.stop(cluster.server)
      cluster:serve("-js -sd " .. sh:path("idle/" .. folder))
    end
    local host = cluster:boot("a")
    local first = cluster:insist("n0", SEND).offset
    move_nats("wrong")
    machines.stop({ host:said("the services refuse all requests") }, "KILL")
    cluster:boot("a"):said(" runs\n")
    move_nats("js")
    assert.equal(first + 1, cluster:insist("n0", SEND).offset)
  end)

  it("is not stopped by the folder of a try that used no service", function()
    local cluster = machines.cluster("try", { nodes = 1, program = script("echo_1") })
    machines.stop({ cluster:boot("a"):said(" runs\n") }, "INT")
    lab.stop(cluster.server)
    cluster:serve("-js -sd " .. sh:path("try/real"))
    cluster.program = script("kafka_5b")
    cluster:boot("a")
    assert.equal(0, cluster:insist("n0", { type = "send", key = "k", msg = 1 }).offset)
  end)

  it("notices a bucket that is deleted while it runs, and is healthy if it uses none", function()
    local cluster = machines.cluster("deleted", { nodes = 2, program = script("echo_1") })
    local WRITE = { type = "write", key = 1, value = 2 }
    cluster:boot_all({ "a", "b" })
    for _ = 1, 20 do
      cluster:insist("lin-kv", WRITE)
    end
    cluster:publish("$JS.API.STREAM.DELETE.KV_hearsay-demo", "", "_INBOX.1")
    for _ = 1, 20 do
      assert.equal("error", cluster:ask("lin-kv", WRITE).type)
    end
    lab.await("health", function() return cluster:live("status").status == 0 end)
  end)
end)
