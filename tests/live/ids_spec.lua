-- #slow
-- Which machine has which id, through reboots, cuts and replacements.

local shell = dofile("tests/helpers/shell.lua")

describe("a host of ./live", function()
  if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    pending("skipped: there is no ./live or no nats-server")
    return
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  local machines = dofile("tests/live/machines.lua")(sh, lab)
  local RAFT, COUNTER = machines.durable("lin_kv"), machines.durable("g_counter_4")
  after_each(lab.close)

  it("keeps its id in any order of boots, and starts without the others", function()
    local cluster = machines.cluster("order", { program = RAFT })
    local first = cluster:boot("a"):said("n0 waits for n1 n2")
    assert.equal("waiting", cluster:ask("n0", { type = "live_status" }).state)
    local hosts = cluster:boot_all({ "b", "c" })
    cluster:insist("n0", { type = "write", key = "k", value = 42 })
    machines.stop({ first, hosts[1], hosts[2] }, "KILL")

    local two = {}
    for i, id in ipairs({ "n2", "n1" }) do
      two[i] = cluster:boot(hosts[id].machine)
      assert.equal(id, two[i]:id())
    end
    assert.equal(42, cluster:insist("n1", { type = "read", key = "k" }).value)
    local stray = cluster:boot("elsewhere"):said("give --id with one of: n0\n")
    machines.stop({ stray }, "KILL")

    machines.stop(two, "KILL")
    lab.stop(cluster.server)
    sh:run("rm -r " .. sh:path("order/js"))
    cluster:serve()
    assert.equal("n2", cluster:boot(hosts.n2.machine):id())
    assert.equal("n0", cluster:boot("a"):id())
    assert.equal(42, cluster:insist("n0", { type = "read", key = "k" }).value)
  end)

  it("takes no id without a folder after NATS has lost its values", function()
    local cluster = machines.cluster("forgotten", { program = COUNTER })
    sh:run([[for id in n0 n1; do path=$id/store/live/demo/$id; mkdir -p $path; touch $path/data
      echo '{"disk":"ab","bucket":"lost"}' >$path.claim; done]], { cwd = sh:path("forgotten") })
    local early = cluster:boot("new"):said("n0 waits for n1 n2")
    assert.equal("n1", cluster:boot("n1"):id())
    assert.matches("has run before, as the data of n1 shows", (select(2, early:ended())))
    cluster:boot("new"):said("give --id with one of: n2 n0\n")
    assert.equal("n0", cluster:boot("n0"):id())
  end)

  it("shares a machine with other nodes", function()
    local cluster = machines.cluster("shared", { program = COUNTER })
    local hosts = cluster:boot_all({ "a", "a", "b" })
    machines.stop(hosts, "KILL")
    local again = cluster:boot_all({ "a", "a" })
    assert.same({ again[hosts[1]:id()].machine, again[hosts[2]:id()].machine }, { "a", "a" })
    cluster:boot("a"):said("waits for an id")
  end)

  it("sees the claim of a folder that another host has just made", function()
    local ran = sh:run(machines.NODE .. " --lua " .. sh:write("race.lua", [[
      package.loaded["live.core"] = {}
      local ours = require("live.folders").of({ path = "store/live/race" }, "n0")
      os.execute([=[mkdir -p store/live/race/n0; echo '{"disk":"ab"}' >store/live/race/n0.claim]=])
      print(ours:exists(), ours.disk)]]), { cwd = sh.folder })
    assert.equal("true\tab\n", ran.out, ran.err)
  end)

  it("takes the id of a folder without a claim, and refuses to choose among several", function()
    local cluster = machines.cluster("old", { program = COUNTER })
    for _, path in ipairs({ "a/store/live/demo/n2", "b/store/live/demo/n0",
      "b/store/live/demo/n1" }) do
      sh:run(("mkdir -p %s; touch %s/data"):format(path, path), { cwd = sh:path("old") })
    end
    assert.equal("n2", cluster:boot("a"):id())
    assert.same({ 255, "this machine has the folders store/live/demo/n0, store/live/demo/n1; say "
      .. "with --id which node this is" }, { cluster:boot("b"):ended() })
    local named = cluster:boot("b", "--id n1")
    named:id()
    machines.stop({ named }, "KILL")
    assert.equal("n1", cluster:boot("b"):id())
  end)

  it("does not tell the operator to empty a folder whose claim is damaged", function()
    local cluster = machines.cluster("damaged", { nodes = 1, program = COUNTER })
    machines.stop(cluster:boot_all({ "a" }), "KILL")
    sh:run(": >n0.claim; touch n0/data", { cwd = sh:path("damaged/a/store/live/demo") })
    assert.matches("n0.claim is missing or damaged.* latest data, give %-%-id n0$",
      (select(2, cluster:boot("a"):ended())))
    assert.equal("n0", cluster:boot("a", "--id n0"):id())
  end)

  local function boot_named(cluster, of_n0, of_n1)
    local hosts = { cluster:boot(of_n0, "--id n0"), cluster:boot(of_n1, "--id n1") }
    for _, host in ipairs(hosts) do
      cluster:insist(host:id(), { type = "add", delta = 1 })
    end
    return hosts
  end

  it("starts no node if every machine has the wrong --id, and leaves the data usable", function()
    local cluster = machines.cluster("swapped", { nodes = 2, program = COUNTER })
    machines.stop(boot_named(cluster, "a", "b"), "KILL")
    machines.stop({ cluster:boot("b", "--id n0"):said("waits for its data"),
      cluster:boot("a", "--id n1"):said("waits for its data") }, "KILL")
    boot_named(cluster, "a", "b")
    lab.await("the adds", function() return cluster:ask("n0", { type = "read" }).value == 4 end)
    assert.equal(0, cluster:live("status").status)
  end)

  for name, places in pairs({ in_one = { "a", "a", "a", "a" }, moved = { "a", "b", "c", "a" } }) do
    it("is healthy after all nodes were replaced in turn: " .. name, function()
      local cluster = machines.cluster(name, { nodes = 2, program = COUNTER })
      for i, host in ipairs(boot_named(cluster, places[1], places[2])) do
        local id, place = host:id(), places[i + 2]
        machines.stop({ host }, "KILL")
        sh:run(("rm -rf %s/store/live/demo/%s*"):format(place, id), { cwd = sh:path(name) })
        cluster:insist(cluster:boot(place, "--id " .. id):id(), { type = "add", delta = 1 })
      end
      assert.equal(0, cluster:live("status").status)
    end)
  end

  it("takes a free id if its program keeps no data", function()
    local cluster = machines.cluster("stateless", { nodes = 1,
      program = machines.NODE .. " " .. sh.root .. "/challenges/echo_1.lua" })
    machines.stop(cluster:boot_all({ "a" }), "KILL")
    assert.equal("n0", cluster:boot("b"):id())
  end)

  -- Replaces n1 while `away` keeps it from NATS. Ten adds must count once.
  local function replace(cluster, options, away, back)
    cluster:boot("a", "--id n0")
    local old = cluster:boot("b", "--id n1 " .. options)
    cluster:insist(old:id(), { type = "add", delta = 1 })
    lab.await("an add", function() return cluster:ask("n0", { type = "read" }).value == 1 end)
    away(old)
    local new = cluster:boot("spare", "--id n1")
    for _ = 1, 5 do
      cluster:insist(new:id(), { type = "add", delta = 1 })
    end
    back(old)
    for _ = 1, 5 do
      cluster:insist("n1", { type = "add", delta = 1 })
    end
    local status, why = old:ended()
    assert.equal(1, status)
    assert.matches("^n1 was replaced, by .*, and stops$", why)
    assert.equal(11, lab.await("the adds", function()
      local value = cluster:ask("n0", { type = "read" }).value
      return value >= 11 and value
    end))
    return new
  end

  it("stops if it was replaced while it was cut off, and stays away", function()
    if not os.execute("command -v node >/dev/null") then
      return pending("skipped: there is no Node.js")
    end
    local cluster = machines.cluster("cut", { nodes = 2, program = COUNTER })
    local proxy = lab.spawn("env node tests/live/proxy.mjs " .. cluster.server.port, "proxy.out")
    local port = lab.await("a proxy", function() return sh:read("proxy.out"):match("(%d+)\n") end)
    local function toggle(old)
      sh:run("kill -HUP " .. proxy)
      old:said("the server is gone")
    end
    local new = replace(cluster, "--restart --nats nats://127.0.0.1:" .. port, toggle, toggle)
    machines.stop({ new }, "KILL")
    for _, options in ipairs({ "", "--id n1" }) do
      assert.matches("n1 is out of date", (select(2, cluster:boot("b", options):ended())))
    end
    sh:run("rm " .. sh:path("cut/b/store/live/demo/n1.claim"))
    assert.equal("n1", cluster:boot("b", "--id n1"):id())
  end)

  it("stops if it was replaced while it was frozen, with its connection open", function()
    replace(machines.cluster("frozen", { nodes = 2, program = COUNTER }), "",
      function(old) old:signal("STOP") end, function(old) old:signal("CONT") end)
  end)

  it("carries nothing until it has checked its claim", function()
    local cluster = machines.cluster("unsure", { nodes = 1, program = COUNTER })
    local host = cluster:boot_all({ "a" })[1]
    lab.stop(cluster.server)
    cluster:serve("")
    host:said("waits for JetStream, to check that it still has its id")
    assert.equal(0, lab.await("a refusal", function()
      return cluster:ask("n0", { type = "add", delta = 1 }).code
    end))
    lab.stop(cluster.server)
    cluster:serve()
    assert.equal(0, cluster:insist("n0", { type = "read" }).value)
  end)
end)
