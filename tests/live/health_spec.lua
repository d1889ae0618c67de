-- #slow
-- Nodes that answer their operator, but cannot do their work. Each problem must show in the status,
-- and end with its cause.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

describe("the status of ./live", function()
  if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    pending("skipped: there is no ./live or no nats-server")
    return
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  local machines = dofile("tests/live/machines.lua")(sh, lab)
  after_each(lab.close)

  local ECHO = machines.NODE .. " " .. sh.root .. "/challenges/echo_1.lua"

  local function await_status(cluster, pattern)
    lab.await(pattern, function()
      local screen = cluster:live("status").out
      sh:write("status.out", screen) -- for the error of lab.await
      return screen:find(pattern)
    end)
  end

  local function await_health(cluster)
    await_status(cluster, "\nhealthy\n$")
  end

  it("shows a node that cannot hear a peer", function()
    local cluster = machines.cluster("cut", { program = ECHO, nodes = 2 })
    local hosts = cluster:boot_all({ "a", "b" }, "--allow-faults")
    cluster:insist("n0", { type = "live_cut", from = "n1" })
    await_status(cluster, "not healthy:\n  n0 cannot hear n1: check the network")
    cluster:insist("n0", { type = "live_mend", from = "n1" })
    await_health(cluster)
    assert.matches("cannot hear n1\n.*hears n1 again\n", hosts.n0:log())
  end)

  it("shows a node that runs another service, until it gets the right script", function()
    local CART = machines.NODE .. " " .. sh.root .. "/challenges/examples/cart.lua"
    local cluster = machines.cluster("mixed", { program = CART, nodes = 2 })
    cluster:boot("a", "--id n0")
    cluster.program = ECHO
    local wrong = cluster:boot("b", "--id n1")
    await_status(cluster, "not healthy:.*n1 has no handler for the messages of n0: give them")
    machines.stop({ wrong }, "INT")
    cluster.program = CART
    cluster:boot("b", "--id n1")
    await_health(cluster)
  end)

  it("shows a node whose counter is of another type than its peer's", function()
    local COUNTER = machines.NODE .. " " .. sh.root .. "/challenges/g_counter_4.lua"
    local cluster = machines.cluster("types", { program = COUNTER, nodes = 2 })
    cluster:boot("a", "--id n0")
    cluster.program = COUNTER .. " negative=true"
    cluster:boot("b", "--id n1")
    cluster:insist("n0", { type = "add", delta = 1 })
    await_status(cluster, "not healthy:.*n1 reports: it cannot merge the state of n0")
  end)

  it("shows a node whose requests have taken all tasks", function()
    local cluster = machines.cluster("tasks", { nodes = 1,
      program = machines.NODE .. " --max-tasks 20 " .. sh:write("leak.lua", [[
        local node = require "hearsay"
        node.on("leak", function()
          while pcall(node.spawn, node.sleep, 6) do end
          node.sleep(6)
        end)]]) })
    cluster:boot("a"):said(" runs\n")
    cluster:live([[ask --timeout 0.2 n0 '{"type": "leak"}']])
    await_status(cluster, "n0 refuses requests, since too many wait")
    await_health(cluster)
  end)

  it("shows a read that has outgrown the largest message", function()
    local cluster = machines.cluster("long", { program = machines.durable("broadcast_3e"),
      nodes = 1, server = "-js -sd " .. sh:path("long/js") .. " -c "
        .. sh:write("long.conf", "max_payload: 8000\n") })
    cluster:boot("a"):said(" runs\n")
    for i = 1, 2 do
      cluster:insist("n0", { type = "broadcast", message = i .. ("x"):rep(5000) })
    end
    assert.matches("Raise max_payload in nats.conf and restart NATS",
      cluster:ask("n0", { type = "read" }).text)
    await_status(cluster, "not healthy:\n  n0 could not send a message of 10%d+ bytes.*max_payload")
  end)

  it("shows before the first write that the services would refuse it", function()
    local cluster = machines.cluster("unmarked", { nodes = 1, needs_syncs = true,
      program = machines.NODE .. " " .. sh.root .. "/challenges/kafka_5b.lua" })
    cluster:boot("a"):said(" runs\n")
    await_status(cluster, "not healthy:\n  the services on n0 refuse writes")
    assert.equal(14, cluster:ask("n0", { type = "send", key = "k", msg = 1 }).code)
  end)

  it("costs a test of the cluster no message, although the hosts greet each other", function()
    local cluster = machines.cluster("counted", { program = ECHO })
    cluster:boot_all({ "a", "b", "c" }, "--allow-faults")
    local ran = sh:run(("./sim test --live %s/demo -w echo --time-limit 5 --json --store %s")
      :format(cluster.server.url, sh:path("store")))
    assert.equal(0, json.decode(ran.out).net.servers["send-count"], ran.err)
  end)

  it("shows a node that is of another release than its host", function()
    local cluster = machines.cluster("releases", { nodes = 1,
      program = "env HEARSAY_MEASURES=1 " .. ECHO })
    local host = cluster:boot("a", "--restart"):said("are of different releases")
    await_status(cluster, "n0 is down")
    assert.not_matches(" runs\n", host:log())
    machines.stop({ host }, "KILL")

    -- A node of 0.19.0 does not check, but begins with this record.
    cluster.program = "sh " .. sh:write("earlier.sh",
      [[printf ':0: \036hearsay: has use for pokes\037 = 1\n' >&2; exec ]] .. ECHO)
    cluster:boot("a", "--restart")
    await_status(cluster, "n0 is down: the live host and its node are of different releases")
  end)

  it("shows a frozen script that has no request", function()
    local cluster = machines.cluster("frozen", { program = ECHO, nodes = 1 })
    local pid = cluster:boot("a"):said(" runs\n"):program_pid()
    sh:run("kill -STOP " .. pid)
    await_status(cluster, "n0 is stalled: ")
    sh:run("kill -CONT " .. pid)
    await_health(cluster)
  end)

  it("shows a full memory, until data is removed", function()
    local cluster = machines.cluster("memory", { nodes = 1,
      program = machines.NODE .. " --max-memory 4000000 " .. sh:write("hoard.lua", [[
        local node, seen = require "hearsay", require "hearsay.seen"
        local values, count = seen.new(), 0
        node.on("add", function()
          count = count + 1
          values:add(("x"):rep(300000) .. count)
          return { type = "add_ok" }
        end)
        node.on("clear", function()
          values = seen.new()
          return { type = "clear_ok" }
        end)]]) })
    cluster:boot("a"):said(" runs\n")
    repeat until cluster:ask("n0", { type = "add" }).type ~= "add_ok"
    await_status(cluster, "n0 refuses new data, since its memory is full")
    cluster:insist("n0", { type = "clear" })
    await_health(cluster)
  end)

  it("shows replies that wait too long, although each single sync is short enough", function()
    if not os.execute("command -v strace >/dev/null") then
      return pending("skipped: there is no strace")
    end
    local cluster = machines.cluster("hung", { program = machines.durable("kafka_5a"), nodes = 1 })
    local pid = cluster:boot("a"):said(" runs\n"):program_pid()
    cluster:insist("n0", { type = "send", key = "k", msg = 1 })
    local strace = lab.spawn("strace -f -e trace=fsync,fdatasync "
      .. "-e inject=fsync,fdatasync:delay_enter=3500ms -p " .. pid, "strace.out")
    local said = lab.await("strace", function()
      return (sh:read("strace.out") or ""):match("[^\n]*\n")
    end)
    if not said:find("attached") then
      return pending("skipped: " .. said)
    end
    for _ = 1, 2 do -- the second reply waits for two syncs
      cluster:live("ask", [[--timeout 0.1 n0 '{"type":"send","key":"k","msg":2}']])
    end
    await_status(cluster, "n0 has waited %d+ s for a sync: check its disk")
    sh:run("kill -KILL " .. strace)
    await_health(cluster)
  end)

  it("counts and logs a connection that NATS has cut, even if the host is back at once", function()
    local cluster = machines.cluster("slow", { program = ECHO, nodes = 1,
      server = "-js -sd " .. sh:path("slow/js") .. " -c " .. sh:write("slow.conf",
        "max_payload: 65536\nmax_pending: 1048576\n") })
    local host = cluster:boot("a"):said(" runs\n"):signal("STOP")
    local text = json.encode({ type = "echo", echo = ("x"):rep(60000) })
    lab.await("a slow consumer", function()
      cluster:raw(("PUB hearsay.demo.n0 _INBOX.none %d\r\n%s\r\n"):format(#text, text):rep(200))
      return sh:read("slow/log"):find("Slow Consumer")
    end)
    host:signal("CONT"):said("lost its connection to NATS")
    await_status(cluster, "n0 has lost its connection to NATS .*\nhealthy\n$")
  end)
end)
