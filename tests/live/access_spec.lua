-- #slow
-- What clients and other users of a machine can do and see, with the NATS configuration that
-- `new nats` writes. `make test-nats` runs this with newer servers and libraries.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

describe("a cluster of ./live", function()
  if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    pending("skipped: there is no ./live or no nats-server")
    return
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  local machines = dofile("tests/live/machines.lua")(sh, lab)
  after_each(lab.close)

  local SCRIPT = machines.NODE .. " " .. sh:write("node.lua", [[
    local errors = require "hearsay.errors"
    local node = require "hearsay"
    local senders = {}
    node.on("note", function(msg) senders[#senders + 1] = msg.src end)
    node.on("tell", function(msg)
      node.send(msg.body.whom, { type = "note" })
      return { type = "tell_ok" }
    end)
    node.on("senders", function()
      return { type = "senders_ok", senders = table.concat(senders, " ") }
    end)
    node.on("mirror", function(msg) return msg.body.reply end)
    node.on("hold", function(msg)
      node.log("holds %d", msg.body.msg_id)
      node.sleep(600)
    end)
    node.on("call", function()
      senders[#senders + 1] = assert(node.rpc("n1", { type = "hold" }, 600)).type
    end)
    node.on("env", function() return { type = "env_ok", url = os.getenv("NATS_URL") } end)
    node.on("raise", function() error("key sample-42") end)
    node.on("assert", function() assert(nil, errors.new("crash", "path sample-43")) end)
    node.on("encode", function() return { type = "encode_ok", ["sample-44"] = print } end)
    node.on("refuse", function() error(errors.new("precondition_failed", "too late")) end)
    node.on("halt", function()
      node.set_serving(false, "sample-45")
      return { type = "halt_ok" }
    end)]])

  -- Starts a server with our configuration. Returns the cluster, and its view for the client user.
  local function configured(name, nodes, program)
    local server = lab.serve_configured(name)
    local options = { nodes = nodes, program = program or SCRIPT, on = server.node }
    local cluster = machines.cluster(name, options)
    options.on = server.client
    return cluster, machines.cluster(name, options), server
  end

  local function whole(src, body)
    return json.encode({ src = src, dest = "n0", body = body })
  end

  it("keeps its configuration private, and has new passwords each time", function()
    local seen = {}
    for _, name in ipairs({ "one", "two" }) do
      local ran = sh:run(("mkdir %s && cd %s && %s/sim new nats 192.0.2.1 >/dev/null && "
        .. "find . -type f -perm 600 | sort"):format(name, name, sh.root), { cwd = sh.folder })
      assert.equal("./client.env\n./nats.conf\n./node.env\n", ran.out, ran.err)
      assert.matches('\nlisten: "192.0.2.1:4222"', sh:read(name .. "/nats.conf"))
      for password in sh:read(name .. "/nats.conf"):gmatch('password: "(%x+)"') do
        assert.is_nil(seen[password])
        seen[password] = true
      end
    end
    assert.is_true(seen[sh:read("two/client.env"):match("^NATS_URL=nats://client:(%x+)@192")])
    assert.equal(255, sh:run(sh.root .. "/sim new nats", { cwd = sh:path("one") }).status)
    assert.equal(254, sh:run(sh.root .. "/sim new nats a:4222", { cwd = sh.folder }).status)
  end)

  it("has a server that syncs each write, or that does not start", function()
    local cluster, _, server = configured("synced", 1)
    if not lab.can_sync then
      assert.matches("sync_interval", sh:run("nats-server -t -c " .. server.shipped).err)
      return
    elseif not os.execute("command -v strace >/dev/null") then
      return pending("skipped: there is no strace")
    end
    cluster.needs_syncs = true
    cluster:boot("a")
    cluster:insist("lin-kv", { type = "write", key = 1, value = 0 })
    lab.spawn("strace -f -e trace=fsync,fdatasync -p " .. server.node.pid, "syncs.out")
    lab.await("strace", function() return (sh:read("syncs.out") or ""):find("attached") end)
    for i = 1, 20 do
      cluster:insist("lin-kv", { type = "write", key = 1, value = i })
    end
    assert.is_true(select(2, sh:read("syncs.out"):gsub("sync%(", "")) >= 20)
  end)

  it("refuses the services' writes on a server that may not sync, until it has the mark", function()
    local cluster = machines.cluster("unsynced",
      { nodes = 1, program = SCRIPT, needs_syncs = true })
    local host = cluster:boot("a")
    local function await_status(pattern)
      lab.await(pattern, function() return cluster:live("status").out:find(pattern) end)
    end
    local READ, WRITE = { type = "read", key = 1 }, { type = "write", key = 1, value = 2 }
    lab.await("the services", function() return cluster:ask("lin-kv", READ).code == 20 end)
    await_status("\nhealthy\n$") -- a cluster that writes to no service needs no syncs
    for _, reply in ipairs({ cluster:ask("lin-kv", WRITE), cluster:ask("lin-tso", { type = "ts" }),
      cluster:ask("seq-kv", { type = "cas", key = 1, from = 0, to = 1,
        create_if_not_exists = true }) }) do
      assert.equal(14, reply.code)
      assert.matches("--allow-unsynced", reply.text, 1, true)
    end
    assert.equal(20, cluster:ask("lin-kv", READ).code)
    assert.is_nil(cluster:ask("lin-tso", { type = "ts", is_probe = true }).ts)
    assert.equal(0, cluster:live("status").status) -- no node has used the services
    cluster:publish("hearsay-nodes.demo.lin-kv", whole("n0", WRITE))
    await_status("not healthy:\n  the services on n0 refuse writes")
    host:said("the services refuse writes")

    -- NATS 2.9 cannot sync each write, so there even the mark changes nothing.
    lab.stop(cluster.server)
    cluster:serve(("-js -sd %s -c %s"):format(sh:path("unsynced/js"),
      sh:write("marked.conf", (lab.configure("marked"):match("\nmappings[^\n]*")))))
    if lab.can_sync then
      await_status("\nhealthy\n$")
      cluster:insist("lin-kv", WRITE)
    else
      lab.await("the services", function() return cluster:ask("lin-kv", READ).code == 20 end)
      assert.matches("may not sync", cluster:ask("lin-kv", WRITE).text)
    end
  end)

  it("lets a client ask, but not pose as a node or a service", function()
    local cluster, client = configured("posing", 2)
    local hosts = cluster:boot_all({ "a", "b" })
    assert.matches("Authorization Violation",
      sh:run("./live status --nats nats://127.0.0.1:" .. cluster.server.port).err)
    local note = whole("n1", { type = "note" })
    for _, subject in ipairs({ "hearsay-nodes.demo.n0", "hearsay-nodes.demo.lin-kv",
      "hearsay.demo.lin-kv", "hearsay.demo.seq-kv", "hearsay.demo.lww-kv", "hearsay.demo.lin-tso",
      "$KV.hearsay-demo.formed", "$JS.API.STREAM.DELETE.KV_hearsay-demo" }) do
      assert.matches("Permissions Violation for Publish", client:publish(subject, note))
    end
    assert.matches("Permissions Violation for Sub", client:raw("SUB hearsay-nodes.> 1\r\n"))
    for _, text in ipairs({ note, whole("lin-kv", { type = "note" }),
      whole("live", { type = "note" }), (note:gsub('"n1"', '"n\\u0031"')),
      (note:gsub("^{", '{"src":"c1",')), whole("c2", { type = "note" }) }) do
      client:publish("hearsay.demo.n0", text)
    end
    hosts.n0:said("a message on the public subject claims to come from")

    -- The node would send the reply to these inboxes with its own permissions.
    local mirror = json.encode({ type = "mirror",
      reply = { type = "x", src = "n1", dest = "n0", body = { type = "note" } } })
    for _, inbox in ipairs({ "hearsay-nodes.demo.n0", "$KV.hearsay-demo.formed",
      "hearsay.demo.lin-kv" }) do
      client:raw(("PUB hearsay.demo.n1 %s %d\r\n%s\r\n"):format(inbox, #mirror, mirror))
    end
    lab.await("three drops", function()
      return client:ask("n1", { type = "live_status" }).dropped == 3
    end)

    client:publish("hearsay.demo.n0", whole("c3", { type = "call" }))
    local forged = { type = "forged",
      in_reply_to = tonumber(hosts.n1:said("holds "):log():match("holds (%d+)")) }
    client:publish("hearsay.demo.n0", whole("c3", forged))
    client:publish("hearsay.demo.n0", (whole("c3", forged):gsub("_to", "\\u005fto")))
    assert.equal(10, client:ask("n0", forged).code)

    cluster:publish("hearsay.demo.lin-kv", whole("n1", { type = "write", key = 1, value = 2 }))
    assert.equal(20, cluster:ask("lin-kv", { type = "read", key = 1 }).code)

    client:insist("n1", { type = "tell", whom = "n0" })
    assert.equal("c2 n1", lab.await("a node's message", function()
      local senders = client:insist("n0", { type = "senders" }).senders
      return senders:find("n1$") and (senders:gsub("^c1 ", ""))
    end))
  end)

  it("sends no value of the services to an inbox that a client can read", function()
    local cluster, client = configured("inboxes", 1)
    cluster:boot("a"):said(" runs\n")
    local user, password = client.server.url:match("//(%w+):(%w+)@")
    lab.spawn("bash " .. sh:write("listen.sh", ([[exec 3<>/dev/tcp/127.0.0.1/%s
      printf 'CONNECT {"user":"%s","pass":"%s"}\r\nSUB _INBOX.> 1\r\nPING\r\n' >&3; exec cat <&3]])
      :format(client.server.port, user, password)), "inboxes.out")
    local function await_heard(text)
      lab.await(text, function() return (sh:read("inboxes.out") or ""):find(text) end)
    end
    await_heard("PONG")
    cluster:insist("lin-kv", { type = "write", key = 1, value = "sample-46" })
    assert.equal("sample-46", cluster:insist("lin-kv", { type = "read", key = 1 }).value)
    client:insist("n0", { type = "senders" })
    await_heard("senders_ok")
    assert.equal(1, select(2, sh:read("inboxes.out"):gsub("\nMSG ", "")), sh:read("inboxes.out"))
    for _, inboxes in ipairs({ "hearsay.demo._INBOX.>", "hearsay-nodes.demo._INBOX.>" }) do
      assert.matches("Permissions Violation for Sub", client:raw("SUB " .. inboxes .. " 1\r\n"))
    end
  end)

  it("names the permission that the check for syncs lacks", function()
    local cluster = machines.cluster("allowed", { nodes = 1, needs_syncs = true,
      program = machines.NODE .. " " .. sh.root .. "/challenges/kafka_5b.lua",
      server = "-c " .. sh:write("allowed.conf", ([[
        jetstream { store_dir: "%s" }
        mappings { "hearsay-nodes.syncs": "$SYS.REQ.USER.INFO" }
        authorization { users = [{ user: a, password: a,
          permissions: { publish: { deny: "$SYS.>" } } }] }
        no_auth_user: a]]):format(sh:path("allowed/js"))) })
    local REMEDY = "Allow the user of the nodes to publish to $SYS.REQ.USER.INFO"
    cluster:boot("a"):said(REMEDY)
    assert.matches(REMEDY, cluster:live("status").out, 1, true)
    local refusal = cluster:ask("lin-kv", { type = "write", key = 1, value = 2 })
    assert.equal(14, refusal.code)
    assert.matches(REMEDY, refusal.text, 1, true)
    assert.equal(20, cluster:ask("lin-kv", { type = "read", key = 1 }).code)
  end)

  it("does not start with a NATS user that lacks the private subjects", function()
    local _, client = configured("denied", 1)
    assert.matches("Permissions Violation", client:boot("a"):said("Permissions"):log())
    assert.equal(1, client:live("status", "--timeout 0.2").status)
    assert.matches("Permissions Violation", client:live("start-empty", "--cluster b services").err)
    assert.equal(1, select(2, sh:read("denied/log"):gsub("Violation[^\n]*KV_hearsay%-b", "")))
  end)

  it("gives a client only the code of an uncaught error", function()
    local cluster, client = configured("errors", 1)
    local host = cluster:boot("a"):said(" runs\n")
    local secrets = { raise = "sample-42", assert = "sample-43", encode = "sample-44" }
    for kind, secret in pairs(secrets) do
      local reply = client:ask("n0", { type = kind })
      assert.same({ 13, "the request has failed; see the node's log" }, { reply.code, reply.text })
      host:said(secret)
    end
    assert.equal("too late", client:ask("n0", { type = "refuse" }).text)
    client:insist("n0", { type = "halt" })
    local seen = client:live("status", "--json")
    assert.matches("n0 is unavailable: only the NATS user of the nodes", seen.out)
    assert.not_matches("sample", seen.out .. client:live("ask", [['{"type":"live_status"}']]).out
      .. client:live("ask", [[n0 '{"type":"live_status"}']]).out)
    assert.matches("sample%-42.*n0 is unavailable: sample%-45", cluster:live("status").out)
  end)

  it("keeps the password from its program, and refuses it on a command line", function()
    local cluster, client = configured("hidden", 1)
    cluster:boot("a")
    assert.equal("nats://127.0.0.1:" .. cluster.server.port,
      client:insist("n0", { type = "env" }).url)
    for _, command in ipairs({ "./live node --nats %s -- true", "./live status --nats=%s",
      "./live status %s", "./live ask %s n0 {}", "./sim test -w echo --live %s/demo" }) do
      local ran = sh:run(command:format(cluster.server.url))
      assert.equal(254, ran.status)
      assert.matches("into NATS_URL", (ran.err:gsub("%s+", " ")))
      assert.not_matches(cluster.server.url:match(":(%x+)@"), ran.err)
    end
  end)

  it("takes the login of NATS_URL if --nats names the same server", function()
    local server = configured("named", 1).server
    local ran = sh:run(("NATS_URL=%s ./live ask --nats nats://127.0.0.1:%s n0 '{}'")
      :format(server.url, server.port))
    assert.matches("n0 is not running", ran.err)
  end)

  it("logs in with any character in a password or a token, and never prints it", function()
    local function try(login, port)
      local ran = sh:run(("NATS_URL=%s ./live ask n0 '{}'"):format(
        shell.quote(("nats://%s@127.0.0.1:%s,127.0.0.1:%s"):format(login, port, port))))
      assert.not_matches("madeup", ran.out .. ran.err)
      return ran.err
    end
    local passwords = { "madeup%off", "madeup%41x", 'madeup"x', "madeup\\x", "madeup,x:1",
      "madeup@x/y", "madeup://x", " madeup\t'é#?" }
    local users = {}
    for i, password in ipairs(passwords) do
      users[i] = ("{ user: u%d, password: %s }"):format(i, json.encode(password))
    end
    local port = lab.serve("odd", "-c " .. sh:write("odd.conf",
      ("authorization { users: [ %s ] }"):format(table.concat(users, ", ")))).port
    for i, password in ipairs(passwords) do
      assert.matches("n0 is not running", try(("u%d:%s"):format(i, password), port))
      assert.matches("Authorization Violation", try("nobody:" .. password, port))
    end
    port = lab.serve("token", [[--auth 'madeup%"x']]).port
    assert.matches("n0 is not running", try('madeup%"x', port))
    assert.not_matches("madeup", sh:run("NATS_URL=nats://me:madeup ./live status").err)
  end)
end)
