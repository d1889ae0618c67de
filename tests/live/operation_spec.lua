-- #slow
-- Stopping a host, watching it, and what it outlasts.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

describe("a host of ./live", function()
  if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    pending("skipped: there is no ./live or no nats-server")
    return
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  local machines = dofile("tests/live/machines.lua")(sh, lab)
  local has_proc = os.execute("[ -e /proc/self/status ]")
  after_each(lab.close)

  local SCRIPT = machines.NODE .. " " .. sh:write("node.lua", [[
    local node = require "hearsay"
    node.on("ping", function() return { type = "ping_ok" } end)
    node.on("exit", function() os.exit(3) end)
    node.on("slow", function()
      node.log("began")
      node.sleep(1)
      return { type = "slow_ok" }
    end)
    node.on("mail", function()
      return assert(node.rpc("mailer", { type = "send_mail" }, 600)) and { type = "mail_ok" }
    end)
    node.on("chatter", function()
      node.every(0.1, function() node.send("n9", { type = "g" }) end)
      return { type = "chatter_ok" }
    end)
    node.on("note", function(msg)
      node.log("a client wrote: %s", msg.body.text)
      print(msg.body.text)
      return { type = "note_ok" }
    end)
    node.on("print", function()
      print("hearsay: measure printed = 4")
      return { type = "print_ok" }
    end)
    node.on("serving", function(msg)
      node.set_serving(not msg.body.why, msg.body.why, msg.body.part)
      return { type = "serving_ok" }
    end)
    node.on("measure", function(msg)
      node.measure(msg.body.name, msg.body.value)
      return { type = "measure_ok", is_checked = node.is_checked }
    end)]])

  -- A program in the shell, which answers init and then runs `each` for each `$line`.
  local function in_shell(name, first, each)
    return "bash " .. sh:write(name, first .. [[

      read -r line
      echo '{"src":"n0","dest":"live","body":{"type":"init_ok","in_reply_to":1}}'
      while read -r line; do
        src=${line#*\"src\":\"} src=${src%%\"*}
        ]] .. each .. "\ndone")
  end

  it("gives a request without a node's id to a node that is ready", function()
    local cluster = machines.cluster("any", { program = SCRIPT })
    local hosts = cluster:boot_all({ "a", "b", "c" })
    local function ask_any(body)
      return cluster:live("ask", shell.quote(body))
    end
    local function await_only(id)
      lab.await("answers of " .. id .. " alone", function()
        for _ = 1, 10 do
          if (json.decode(ask_any('{"type":"live_status"}').out) or {}).node_id ~= id then
            return false
          end
        end
        return true
      end)
    end
    cluster:insist("n0", { type = "serving", why = "no index" })
    hosts.n1:signal("TERM"):said("drains")
    await_only("n2")
    assert.matches("the body is not JSON: .*byte 8", ask_any('{"type":ping}').err)
    assert.equal("ping_ok", json.decode(ask_any('{"type":"ping"}').out).type)
    cluster:insist("n2", { type = "serving", why = "no index" })
    lab.await("no ready node", function()
      return ask_any('{"type":"ping"}').err:find("no node of the cluster %S+ is ready")
    end)
    cluster:insist("n0", { type = "serving" })
    await_only("n0")
  end)

  it("loses no fresh value in a rolling restart", function()
    local cluster = machines.cluster("rolling", {
      program = machines.NODE .. " " .. sh.root .. "/challenges/broadcast_3e.lua" })
    local hosts, count = cluster:boot_all({ "a", "b", "c" }, "--drain 15"), 0
    for _, id in ipairs({ "n2", "n0" }) do
      for _ = 1, 5 do
        count = count + 1
        cluster:insist(id, { type = "broadcast", message = count })
      end
      hosts[id]:signal("TERM"):said("drains")
      assert.equal(11, cluster:ask(id, { type = "broadcast", message = 0 }).code)
      local successor = cluster:boot(hosts[id].machine) -- it waits for the drain
      assert.equal(0, (hosts[id]:ended()))
      assert.equal(count, #cluster:ask("n1", { type = "read" }).messages)
      assert.equal(id, successor:id())
    end
  end)

  it("finishes requests while it drains, and ends in time", function()
    local cluster = machines.cluster("bounded", { nodes = 1, program = SCRIPT })
    local host = cluster:boot_all({ "a" })[1]
    lab.spawn(([[./live ask --timeout 300 --nats %s n0 '{"type":"slow"}']]):format(
      cluster.server.url), "slow.out")
    assert.equal(0, (host:said("began"):signal("TERM"):ended()))
    assert.matches("slow_ok", lab.await("a reply", function()
      return sh:read("slow.out"):match(".+")
    end))

    cluster = machines.cluster("busy", { nodes = 2, program = SCRIPT })
    local hosts = { cluster:boot("a", "--id n0 --drain 1"),
      cluster:boot("b", "--drain 9999 --id n1") }
    for _, each in ipairs(hosts) do
      cluster:insist(each:id(), { type = "chatter" })
      each:signal("TERM"):said("drains")
    end
    assert.equal(0, (hosts[1]:ended()))
    assert.matches('"code":11', cluster:raw("SUB hearsay.demo.c1 1\r\nPUB hearsay.demo.n1 58\r\n"
      .. '{"src":"c1","dest":"n1","body":{"type":"ping","msg_id":7}}\r\n', "in_reply_to.:7"))
    sh:run("sleep 0.3") -- a signal right after the first counts as the same
    assert.equal(0, (hosts[2]:signal("TERM"):ended()))
  end)

  it("waits for the reply of an outside service while it drains", function()
    local cluster = machines.cluster("outside", { nodes = 1, program = SCRIPT })
    local host = cluster:boot("a", "--drain 9999"):said("runs")
    local call = cluster:raw("SUB hearsay.demo.mailer 1\r\n"
      .. 'PUB hearsay.demo.n0 _INBOX.a 15\r\n{"type":"mail"}\r\n', "send_mail.*}")
    host:signal("TERM"):said("drains")
    local reply = json.encode({ src = "mailer", dest = "n0",
      body = { type = "send_mail_ok", in_reply_to = tonumber(call:match('"msg_id":(%d+)')) } })
    assert.matches('"mail_ok"', cluster:raw(("SUB _INBOX.a 1\r\nPUB hearsay.demo.n0 %d\r\n%s\r\n")
      :format(#reply, reply), "mail_ok"))
    assert.equal(0, (host:ended()))
  end)

  it("drains at SIGHUP, unless it runs under nohup", function()
    local cluster = machines.cluster("hangup", { nodes = 1, program = SCRIPT, prefix = "nohup" })
    local host = cluster:boot_all({ "a" })[1]:signal("HUP")
    cluster:insist("n0", { type = "slow" })
    assert.not_matches("drains", host:log())
    host:signal("INT"):ended()
    -- The tests themselves may run under nohup, and a shell cannot undo that.
    cluster.prefix = [[perl -e '$SIG{HUP} = "DEFAULT"; exec @ARGV']]
    assert.equal(0, (cluster:boot_all({ "a" })[1]:signal("HUP"):said("drains"):ended()))
  end)

  it("drains to the limit while NATS is gone", function()
    local cluster = machines.cluster("outage", { nodes = 2, program = SCRIPT })
    local host = cluster:boot_all({ "a", "b" }, "--drain 5")[1]
    lab.stop(cluster.server)
    host:said("the server is gone")
    local began = os.time()
    assert.equal(0, (host:signal("TERM"):ended()))
    assert.is_true(os.time() - began >= 4) -- a slow machine only makes it longer
  end)

  it("waits for NATS, and for JetStream", function()
    local cluster = machines.cluster("early", { nodes = 1, program = SCRIPT, server = "" })
    lab.stop(cluster.server)
    local host = cluster:boot("a"):said("waits for NATS at " .. cluster.server.url)
    assert.equal(0, (cluster:boot("b"):said("waits for NATS"):signal("TERM"):ended()))
    cluster:serve("")
    host:said("waits for JetStream: the server keeps no values")
    lab.stop(cluster.server)
    cluster:serve()
    cluster:insist(host:id(), { type = "ping" })
    cluster:insist("lin-kv", { type = "write", key = 1, value = 1 })
  end)

  it("waits while JetStream has no quorum", function()
    local ports = {}
    for i = 1, 2 do -- free ones, for the routes
      local server = lab.serve("port" .. i)
      ports[i] = server.port
      lab.stop(server)
    end
    local function options(i)
      return ("-js -sd %s -n s%d --cluster_name c --cluster nats://127.0.0.1:%s --routes "
        .. "nats://127.0.0.1:%s"):format(sh:path("js" .. i), i, ports[i], ports[3 - i])
    end
    local cluster = machines.cluster("quorum", { nodes = 1, program = SCRIPT, server = options(1) })
    local host = cluster:boot("a"):said("waits for JetStream")
    lab.serve("second", options(2))
    cluster:insist(host:id(), { type = "ping" })
  end)

  it("keeps no socket of a server that is gone", function()
    local cluster = machines.cluster("sockets", { nodes = 1, program = SCRIPT })
    local host = cluster:boot_all({ "a" })[1]
    for _ = 1, 3 do
      lab.stop(cluster.server)
      cluster:serve()
      cluster:insist("n0", { type = "ping" })
    end
    if has_proc then
      assert.equal("2\n", sh:run(("ls -l /proc/%s/fd | grep -c socket:"):format(host.pid)).out)
    end
  end)

  it("bounds the input of a program that does not read, and tells clients", function()
    local cluster = machines.cluster("buffer", { nodes = 1, program = SCRIPT })
    local pid = cluster:boot_all({ "a" })[1]:program_pid()
    sh:run("kill -STOP " .. pid)
    local body = json.encode({ type = "ping", x = ("x"):rep(1000000) })
    cluster:raw(("PUB hearsay.demo.n0 _INBOX.1 %d\r\n%s\r\n"):format(#body, body):rep(20))
    local message = ('{"src":"n0","dest":"n0","body":%s}'):format(body)
    cluster:raw(("PUB hearsay-nodes.demo.n0 %d\r\n%s\r\n"):format(#message, message):rep(20))
    assert.equal(11, cluster:ask("n0", { type = "ping" }).code)
    local status = cluster:ask("n0", { type = "live_status" })
    assert.same({ false, 4, 3 }, { status.is_ready, status.refused, status.dropped })
    assert.is_true(status.unread_bytes < 33 << 20)
    sh:run("kill -CONT " .. pid)
    cluster:insist("n0", { type = "ping" })
    assert.equal(0, cluster:live("status").status)
  end)

  it("tells clients when too much waits for the services", function()
    local cluster = machines.cluster("queue", { nodes = 1, program = SCRIPT })
    cluster:boot_all({ "a" })
    cluster:insist("lin-kv", { type = "write", key = 1, value = 1 })
    local body = json.encode({ type = "write", key = 1, value = ("x"):rep(10000) })
    local request = ("PUB hearsay.demo.lin-kv _INBOX.1 %d\r\n%s\r\n"):format(#body, body)
    local replies = cluster:raw("SUB _INBOX.1 1\r\n" .. request:rep(4000), "code.:11")
    assert.matches("too many requests wait for the services", replies)
    cluster:insist("lin-kv", { type = "write", key = 1, value = 2 })
  end)

  it("answers with error 13 for a reply of over 64 MiB, and drops a line that is none", function()
    local cluster = machines.cluster("long", { nodes = 1, program = in_shell("long.sh", "", [[
      echo "not a message"
      printf '{"src":"n0","dest":"%s","body":{"type":"read_ok","x":"' "$src"
      case $line in *big*) head -c 68000000 /dev/zero | tr '\0' x ;; esac
      echo '","in_reply_to":1}}']]) })
    local host = cluster:boot_all({ "a" })[1]
    local reply = json.decode(cluster:live("ask", [[--timeout 60 n0 '{"type":"big"}']]).out)
    assert.equal(13, reply.code)
    assert.matches("^the reply is too long: 68000%d%d%d bytes", reply.text)
    assert.equal("read_ok", cluster:ask("n0", { type = "read" }).type)
    host:said("the program wrote a line that is not a message")
  end)

  it("cuts a very long line of the log", function()
    local cluster = machines.cluster("log", { nodes = 1,
      program = in_shell("log.sh", "printf '%0100000d\\n' 0 >&2", ":") })
    local host = cluster:boot("a")
    assert.equal(".. and 34464 more bytes", lab.await("the line", function()
      return host:log():match("n0 0+([^\n]*)\n")
    end))
  end)

  it("outlasts odd messages, and the end of its services", function()
    local cluster = machines.cluster("odd", { nodes = 1, program = SCRIPT })
    local host = cluster:boot_all({ "a" })[1]
    for _, text in ipairs({ "", "\xff", "7", '{"holder":"x","at":1e308}', '{"type":"live_\\u0000"}',
      '{"src":"live","dest":"n0","body":{"type":"ping","msg_id":1}}',
      '{"src":"n0","dest":"n0","body":{"type":"live_here","release":{},"formed":[]}}',
      '{"src":"c1","dest":"n0","body":{"type":"live_status","msg_id":1e999}}',
      '{"type":"ping","msg_id":"x"}', '{"type":"ping"} x' }) do
      cluster:publish("hearsay.demo.n0", text)
      cluster:publish("hearsay-nodes.demo.n0", text)
      assert.matches('"type"', cluster:publish("hearsay.demo.n0", text, '_INBOX."\\'))
      assert.matches('"type"', cluster:publish("hearsay.demo.n0", text, "_INBOX.1"))
    end
    sh:run("kill -9 " .. sh:run(("ps -A -o ppid= -o pid= -o args= | grep '^ *%s .* services '")
      :format(host.pid)).out:match("%d+ +(%d+)"))
    host:said("they start again")
    cluster:insist("lin-kv", { type = "write", key = 1, value = 1 })
    assert.equal(0, cluster:insist("n0", { type = "live_status" }).restarts)
    assert.not_matches("cannot handle", host:log())
  end)

  it("passes SIGUSR1 on, unless its program would die of it", function()
    local cluster = machines.cluster("usr1", { nodes = 1,
      program = in_shell("trap.sh", "trap 'echo trapped >&2' USR1", ":") })
    local host = cluster:boot_all({ "a" })[1]
    host:signal("USR1"):said("n0 trapped")
    assert.equal("ready", cluster:ask("n0", { type = "live_status" }).state)
    machines.stop({ host }, "INT")
    if has_proc then
      cluster.program = in_shell("plain.sh", "", ":")
      cluster:boot_all({ "a" })[1]:signal("USR1"):said("does not pass on SIGUSR1")
      assert.equal("ready", cluster:ask("n0", { type = "live_status" }).state)
    end
  end)

  it("is listed by status, with its measures", function()
    local cluster = machines.cluster("status", { nodes = 2, program = SCRIPT })
    local ran = cluster:live("status", "--timeout 0.2")
    assert.same({ 1, "not healthy:\n  no node of the cluster demo answers\n" },
      { ran.status, ran.out })
    local hosts = cluster:boot_all({ "a", "b" }, "--restart")
    cluster:live("ask", [[--timeout 0.1 n1 '{"type":"exit"}']])
    hosts.n1:said("starts again")
    for _, value in ipairs({ 5, 2.5 }) do
      assert.is_false(cluster:insist("n1", { type = "measure", name = 'a "b"', value = value })
        .is_checked)
    end
    ran = cluster:live("status", "--json --timeout 300")
    local node = json.decode(ran.out).nodes[2]
    node.measures[1].age_seconds = nil
    assert.same({ 0, "ready", 1, 3, 2, { { name = 'a "b"', last = 2.5, count = 2, sum = 7.5 } } },
      { ran.status, node.state, node.restarts, node.received, node.sent, node.measures })
    assert.equal(shell.output("uname -n"), node.machine)
    assert.equal(shell.output("./live --version"), "hearsay " .. node.release)
    assert.is_true(not has_proc or node.memory_bytes > 1 << 19)
    assert.not_matches("measure", hosts.n1:log())
    assert.matches('\nn1 +ready .*\nn1: a "b" = 2.5.*\nhealthy\n$',
      cluster:live("status", "--timeout 300").out)

    machines.stop({ hosts.n0 }, "KILL")
    ran = cluster:live("status", "--prometheus")
    assert.equal(1, ran.status)
    for _, line in ipairs({ 'hearsay_healthy{cluster="demo"} 0',
      'hearsay_node_ready{cluster="demo",node="n0"} 0',
      "# TYPE hearsay_node_restarts_total counter",
      'hearsay_measure{cluster="demo",node="n1",name="a \\"b\\""} 2.5' }) do
      assert.truthy(ran.out:find("\n" .. line .. "\n", 1, true), line)
    end
  end)

  it("keeps measures apart from the log, and gives Prometheus any name once", function()
    local cluster = machines.cluster("text", { nodes = 1, program = SCRIPT })
    local host = cluster:boot_all({ "a" }).n0
    cluster:insist("n0", { type = "note", text = "hearsay: measure a = 1\nhearsay: measure b = 2" })
    cluster:insist("n0", { type = "print" })
    for _, name in ipairs({ "shard=1 = 2", "x\u{9b}", "x\u{202e}", "x?" }) do
      cluster:insist("n0", { type = "measure", name = name, value = 1 })
    end
    host:said("a client wrote: hearsay: measure a = 1")
    host:said("To record it, call node.measure")
    local names = {}
    for name in cluster:live("status", "--prometheus --timeout 300").out
      :gmatch('\nhearsay_measure{[^\n]*name="([^\n]*)"}') do
      table.insert(names, name)
    end
    assert.same({ "shard=1 = 2", "x?", "x? (2)", "x? (3)" }, names)
    assert.not_matches("[\30\31]", host:log())
  end)

  it("reports two messages at one offset of durable 5c, also after a restart", function()
    local cluster = machines.cluster("conflict", { nodes = 2, program = machines.NODE
      .. " --data {data} " .. sh:write("conflict.lua", [[
        require("hearsay").on_init(function()
          local logs <close> = assert(require("hearsay.log").open("kafka.log"))
          logs:insert("k", 2, require("hearsay").id)
        end)]] .. shell.read("challenges/variants/kafka_5c_durable.lua"):gsub("^#![^\n]*", "")) })
    local function await_report()
      lab.await("the report", function()
        return cluster:live("status", "--timeout 1").out
          :find("n1 reports: nodes hold different messages at offset 2")
      end)
    end
    local hosts = cluster:boot_all({ "a", "b" })
    await_report()
    machines.stop(hosts, "INT")
    cluster:boot_all({ hosts.n1.machine })
    await_report()
  end)

  it("restarts a script whose start has failed after a wait", function()
    local script = sh:write("needs.lua", [[local node = require "hearsay"
      node.on_init(function()
        node.sleep(0.01)
        assert(io.open("config")):close()
      end)
      node.on("ping", function() return { type = "ping_ok" } end)]])
    local cluster = machines.cluster("needs", { nodes = 1,
      program = machines.NODE .. " " .. script })
    cluster:boot("a", "--restart"):said("starts again")
    sh:write("needs/a/config", "")
    assert.equal("ping_ok", cluster:insist("n0", { type = "ping" }).type)
  end)

  it("is not healthy while a part of its script does not serve", function()
    local cluster = machines.cluster("serving", { nodes = 1, program = SCRIPT })
    local host = cluster:boot_all({ "a" }, "--restart").n0
    local function problem_after(body)
      cluster:insist("n0", body)
      return json.decode(cluster:live("status", "--json --timeout 300").out).problems[1]
    end
    assert.equal("n0 is unavailable: no index",
      problem_after({ type = "serving", why = "no index" }))
    assert.equal("n0 is unavailable: disk = full; no index",
      problem_after({ type = "serving", why = "disk = full", part = "a" }))
    assert.equal("n0 is unavailable: no index", problem_after({ type = "serving", part = "a" }))
    assert.is_nil(problem_after({ type = "serving" }))
    host:said("serves again")

    problem_after({ type = "serving", why = "no index" })
    cluster:live("ask", [[--timeout 0.1 n0 '{"type":"exit"}']])
    host:said("starts again")
    assert.is_nil(problem_after({ type = "ping" }))
  end)

  describe("in a read-only folder", function()
    -- Root may write anywhere, so the host runs without that privilege.
    local AS = shell.output("id -u") == "0"
      and "setpriv --bounding-set=-dac_override --inh-caps=-dac_override" or ""
    local KAFKA = ("%s --data %%s %s/challenges/kafka_5a.lua durable=true"):format(machines.NODE,
      sh.root)
    local SEND = { type = "send", key = "k", msg = 1 }

    local function cluster_of(name, data, folders)
      sh:run(("mkdir -p %s/a/%s && chmod a-w %s/a %s/a/store/live/demo"):format(name, folders or "",
        name, name), { cwd = sh.folder })
      finally(function() sh:run("chmod -R u+w " .. sh:path(name)) end)
      return machines.cluster(name, { nodes = 1, program = KAFKA:format(data), prefix = AS })
    end

    it("keeps its id beside the data of --data", function()
      local cluster = cluster_of("elsewhere", sh:path("elsewhere/data"))
      for offset = 0, 1 do
        local hosts = cluster:boot_all({ "a" })
        assert.equal(offset, cluster:insist("n0", SEND).offset)
        machines.stop(hosts, "INT")
      end
    end)

    it("starts if only its own folder can be written", function()
      local cluster = cluster_of("volume", "{data}", "store/live/demo/n0")
      for offset = 0, 1 do
        local hosts = cluster:boot_all({ "a" }, "--id n0")
        assert.equal(offset, cluster:insist("n0", SEND).offset)
        machines.stop(hosts, "INT")
      end
    end)

    for name, case in pairs({ ours = { "{data}", "store/live/demo/n0" }, own = { "d", "d" } }) do
      it("names the folder and the cause if it cannot write " .. case[1], function()
        local status, why = cluster_of(name, case[1]):boot("a"):ended()
        assert.equal(255, status)
        assert.matches(("^cannot write to /.*/%s/a/%s: Permission denied$"):format(name, case[2]),
          why)
      end)
    end
  end)

  it("shows Raft's leader, and the lag of the others", function()
    local cluster = machines.cluster("raft", { program = machines.durable("lin_kv") })
    cluster:boot_all({ "a", "b", "c" })
    local screen = lab.await("a leader", function()
      local out = cluster:live("status").out
      return out:find("raft role = leader") and out:find("raft lag") and out
    end)
    assert.matches("raft lag of n%d = %d+", screen)
    assert.not_matches("\nn%d: " .. ("[^\n]"):rep(77), screen)
    lab.stop(cluster.server)
    local ran = cluster:live("status", "--prometheus")
    assert.equal(255, ran.status)
    assert.matches('\nhearsay_healthy{cluster="demo"} 0\n', ran.out)
  end)

  it("names Raft nodes whose states differ, which stay ready without a majority", function()
    local cluster = machines.cluster("differ", { program = machines.durable("lin_kv")
      :gsub("challenges/lin_kv.lua.*", "tests/lua/fixtures/raft_store.lua") })
    cluster:boot_all({ "a", "b", "c" })
    cluster:insist("n1", { type = "damage", key = "a" })
    cluster:insist("n2", { type = "damage", key = "b" })
    local ran
    for _ = 1, 120 do
      cluster:insist("n1", { type = "change", op = {} })
      ran = cluster:live("status")
      if ran.out:find("[n0] [n1] [n2]", 1, true) then
        break
      end
      sh:run("sleep 1")
    end
    assert.matches("reports: raft: the nodes' states differ.*%[n0%] %[n1%] %[n2%]", ran.out)
    assert.equal(1, ran.status)
    assert.not_matches("unavailable", ran.out)
  end)

  it("is not healthy from a task's lack of memory until its node has restarted", function()
    sh:write("greedy.lua", [[
      local node = require "hearsay"
      node.on("grab", function()
        node.spawn(string.rep, "x", 2147483000)
        return { type = "grab_ok" }
      end)
      node.on("quit", function()
        node.after(0.2, function() os.exit(1) end)
        return { type = "quit_ok" }
      end)]])
    local cluster = machines.cluster("greedy",
      { program = machines.NODE .. " " .. sh:path("greedy.lua") })
    cluster:boot_all({ "a", "b", "c" }, "--restart")
    cluster:insist("n1", { type = "grab" })
    local ran = lab.await("the report", function()
      local ran = cluster:live("status")
      return ran.out:find("n1 reports: a task ran out of memory") and ran
    end)
    assert.equal(1, ran.status)
    cluster:insist("n1", { type = "quit" })
    lab.await("a healthy cluster", function() return cluster:live("status").status == 0 end)
  end)

  it("lets Raft answer thousands of clients at once", function()
    local cluster = machines.cluster("crowd", { program = machines.durable("lin_kv") })
    cluster:boot_all({ "a", "b", "c" })
    local requests = { "SUB _INBOX.* 1\r\n" }
    for i = 1, 4096 do
      local body = json.encode({ type = "write", key = i, value = ("v"):rep(100) })
      requests[i + 1] = ("PUB hearsay.demo.n%d _INBOX.%d %d\r\n%s\r\n"):format(i % 3, i,
        #body, body)
    end
    for _, id in ipairs({ "n0", "n1", "n2" }) do -- a node that starts late may cause an election
      cluster:insist(id, { type = "write", key = 0, value = 0 })
    end
    -- On a busy machine, all writes of a burst can miss their deadline. Each still gets a reply.
    local key = lab.await("a successful write in a burst", function()
      local replies = cluster:raw(table.concat(requests), "^{", 4096)
      assert.equal(4096, select(2, replies:gsub("\n{", "")))
      return replies:match('_INBOX%.(%d+) [^\n]*\n[^\n]*"write_ok"')
    end)
    assert.equal(100, #cluster:insist("n1", { type = "read", key = tonumber(key) }).value)
  end)

  it("goes back to a backup, on new machines", function()
    local cluster = machines.cluster("backup", { program = machines.durable("lin_kv") })
    local function write_and_stop(value)
      local hosts = cluster:boot_all({ "a", "b", "c" }, "--drain 0.1")
      cluster:insist("n0", { type = "write", key = 1, value = value })
      cluster:insist("lin-kv", { type = "write", key = 1, value = value })
      machines.stop(hosts, "TERM")
      lab.stop(cluster.server)
    end
    local inside = { cwd = sh:path("backup") }
    write_and_stop("kept")
    sh:run("tar -cf ../backup.tar js ?/store", inside)
    cluster:serve()
    write_and_stop("later")
    sh:run("rm -r js a b c; tar -xf ../backup.tar; mv a z; mv b y; mv c x", inside)
    cluster:serve()
    cluster:boot_all({ "x", "y", "z" })
    for _, id in ipairs({ "n1", "lin-kv" }) do
      assert.equal("kept", cluster:insist(id, { type = "read", key = 1 }).value)
    end
  end)

  it("has a unit in the manual that systemd accepts", function()
    if not os.execute("command -v systemd-analyze >/dev/null") then
      return pending("skipped: there is no systemd-analyze")
    end
    local unit = shell.read("lua/docs/clusters.md"):match("```ini\n(.-)```")
      :gsub("=hearsay live", function() return "=" .. sh.root .. "/live" end) -- it must exist
    local ran = sh:run("systemd-analyze verify " .. sh:write("hearsay.service", unit))
    assert.equal(0, ran.status, ran.err)
    assert.not_matches("hearsay", ran.out .. ran.err)
  end)

  it("names another release in its log", function()
    local cluster = machines.cluster("mixed", { nodes = 2, program = SCRIPT })
    local host = cluster:boot("a"):said("waits for n1")
    cluster:publish("hearsay-nodes.demo.n0",
      '{"src":"n1","dest":"n0","body":{"type":"live_here","release":"99.0.0"}}')
    host:said("mixed releases may lose data: n1 runs 99.0.0")
  end)
end)
