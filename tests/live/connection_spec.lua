-- #slow
-- How a host finds a server, secures its connection, and notices that the server is lost.

local shell = dofile("tests/helpers/shell.lua")

describe("the connection to NATS", function()
  if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    pending("skipped: there is no ./live or no nats-server")
    return
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  local machines = dofile("tests/live/machines.lua")(sh, lab)
  after_each(lab.close)

  sh:run(("cd %s && openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=localhost "
    .. "-addext subjectAltName=DNS:localhost -keyout key.pem -out cert.pem"):format(sh.folder))
  local TLS = (" --tls --tlscert %s --tlskey %s"):format(sh:path("cert.pem"), sh:path("key.pem"))
  local CA = " --ca " .. sh:path("cert.pem")
  local NO_TLS = "tls:// and --ca need a server that requires TLS"

  local ECHO = ("%s %s/challenges/echo_1.lua"):format(machines.NODE, sh.root)
  local SCRIPT = machines.NODE .. " " .. sh:write("node.lua", [[
    local node = require "hearsay"
    local text = ("x"):rep(500000)
    node.on_init(function()
      node.every(0.05, function() node.send("sink", { type = "data", text = text }) end)
    end)]])

  -- Starts a server, and a host whose node sends 10 MB a second.
  local function start(name, has_tls)
    local cluster = machines.cluster(name, { nodes = 1, program = SCRIPT,
      server = "-js -sd " .. sh:path(name .. "/js") .. (has_tls and TLS or "") })
    local options = has_tls and "--nats tls://localhost:" .. cluster.server.port .. CA or ""
    return cluster, cluster:boot("a", options):said(" runs\n")
  end

  it("sends nothing to a server without TLS if a URL or --ca asks for TLS", function()
    local place = "me:secret@127.0.0.1:" .. lab.serve("plain", "-V --user me --pass secret").port
    for _, words in ipairs({ "tls://%s", "TLS://%s", "nats://%s,tls://%s", "nats://%s" .. CA,
      "wss://%s", "ssl://%s", "nats+tls://%s" }) do
      local result = sh:run(("NATS_URL=%s ./live ask n0 '{}'%s"):format(
        words:match("%S+"):format(place, place), words:match(" .*") or ""))
      assert.matches(NO_TLS, result.err, 1, true)
    end
    assert.not_matches("CONNECT", sh:read("plain/log"))
  end)

  it("names a missing file of certificates, and a server that wants one of the client", function()
    local server = lab.serve("mutual", TLS .. " --tlsverify --tlscacert " .. sh:path("cert.pem"))
    local ask = "./live ask n0 '{}' --nats tls://localhost:" .. server.port
    assert.matches('there is no file "none.pem"', sh:run(ask .. " --ca none.pem").err)
    assert.matches('NATS_CA: there is no file ""', sh:run("NATS_CA= " .. ask).err)
    lab.await("the cause", function() return sh:run(ask .. CA).err:find("certificate") end)
  end)

  it("refuses a server that comes back without TLS", function()
    local cluster, host = start("back", true)
    lab.stop(cluster.server)
    lab.serve("bare", "-DV", cluster.server.port)
    host:said("NATS: " .. NO_TLS)
    assert.not_matches("CONNECT", sh:read("bare/log"))
  end)

  it("does not read the authorities again for each try of an outage", function()
    local options = "-js -sd " .. sh:path("outage/js") .. TLS
    local cluster = machines.cluster("outage", { nodes = 1, program = ECHO, server = options })
    local host = cluster:boot("a", ("--nats tls://localhost:%s --ca %s")
      :format(cluster.server.port, sh:write("ca.pem", sh:read("cert.pem")))):said(" runs\n")
    lab.stop(cluster.server)
    local bare = lab.serve("tried", "-D", cluster.server.port)
    local function tries()
      return select(2, sh:read("tried/log"):gsub("Client connection created", ""))
    end
    host:said(NO_TLS)
    sh:write("ca.pem", "")
    local before = tries()
    lab.await("more tries", function() return tries() >= before + 6 end)
    sh:write("ca.pem", sh:read("cert.pem"))
    lab.stop(bare)
    cluster:serve(options)
    lab.await("the return", function() return host:log():find("is gone.*connected to tls://") end)
  end)

  it("stays connected while it has nothing to send", function()
    machines.cluster("idle", { nodes = 1, program = ECHO, server = "-V" }):boot("a")
    local function count(pattern)
      return select(2, sh:read("idle/log"):gsub(pattern, ""))
    end
    lab.await("several tries", function() return count("PUB $JS.API.STREAM.INFO") >= 6 end)
    assert.equal(2, count("CONNECT {"))
  end)

  it("notices a frozen server, with and without TLS, and goes on when it thaws", function()
    local plain, plain_host = start("frozen", false)
    local secure, secure_host = start("frozen-tls", true)
    local pids = plain.server.pid .. " " .. secure.server.pid
    sh:run("kill -STOP " .. pids)
    plain_host:said("the server is gone")
    secure_host:said("the server is gone")
    sh:run("kill -CONT " .. pids)
    lab.await("both nodes", function()
      return plain_host:log():find("is gone.*connected to nats://")
        and secure_host:log():find("is gone.*connected to tls://")
    end)
  end)

  it("gives up a server that stalls in a TLS handshake, or within a record", function()
    if not os.execute("command -v node >/dev/null") then
      return pending("skipped: there is no Node.js")
    end
    local function stall(file, target)
      local pid = lab.spawn("node tests/live/stalling.mjs " .. target, file)
      local port = lab.await("a port", function() return (sh:read(file) or ""):match("(%d+)\n") end)
      return "--nats tls://localhost:" .. port .. CA, pid
    end
    local cluster = machines.cluster("stalls", { nodes = 1, program = ECHO,
      server = "-js -sd " .. sh:path("stalls/js") .. TLS })
    local options, pid = stall("record.out", cluster.server.port)
    local host = cluster:boot("a", options):said(" runs\n")
    sh:run("kill -HUP " .. pid)
    cluster:boot("b", (stall("handshake.out", ""))):said("waits for NATS"):said("Timeout")
    for _, how in ipairs({ "close", "reset" }) do
      cluster:boot(how, (stall(how .. ".out", how))):said("waits for NATS"):signal("INT")
    end
    host:said("the server is gone")
  end)

  it("does not follow a server with a wrong certificate to one that it advertises", function()
    local other = lab.serve("other", "-V" .. TLS)
    local first = lab.serve_cluster("first", 2,
      "--client_advertise localhost:" .. other.port .. TLS)[1]
    local result = sh:run(("NATS_URL=tls://me:pw@127.0.0.1:%s ./live ask n0 '{}'%s")
      :format(first.port, CA))
    assert.not_matches("CONNECT", sh:read("other/log"))
    assert.matches("SSL", result.err)
  end)

  -- Starts a host behind meddling.mjs. Returns its cluster, the host, and the proxy's process id.
  local function meddle(name, codes)
    local cluster, file = machines.cluster(name, { nodes = 1, program = ECHO }), name .. ".out"
    local pid = lab.spawn(("node tests/live/meddling.mjs %s %s"):format(cluster.server.port, codes),
      file)
    local port = lab.await("a port", function() return (sh:read(file) or ""):match("(%d+)\n") end)
    return cluster, cluster:boot("a", "--nats nats://127.0.0.1:" .. port):said(" runs\n"), pid
  end

  it("leaves no subscription behind when it gives up a connection", function()
    if not os.execute("command -v node >/dev/null") then
      return pending("skipped: there is no Node.js")
    end
    local cluster, host, proxy = meddle("behind", "")
    sh:run("kill -HUP " .. proxy)
    host:said("the server is gone")
    cluster:insist("n0", { type = "echo", echo = 0 })
    for i = 1, 20 do
      assert.equal(i, cluster:ask("any", { type = "echo", echo = i }).echo)
    end
  end)

  it("retries a write after the conflicts that NATS 2.11 reports", function()
    if not os.execute("command -v node >/dev/null") then
      return pending("skipped: there is no Node.js")
    end
    local cluster = meddle("conflicts", "10158 10164")
    cluster:insist("lin-tso", { type = "ts" })
    assert.equal("write_ok", cluster:ask("lin-kv", { type = "write", key = 1, value = 2 }).type)
  end)

  it("gets replies again when a revoked permission for them is back", function()
    local function permit(subjects)
      return sh:write("revoked.conf", ([[
        jetstream { store_dir: "%s" }
        authorization { users = [{ user: client, password: c },
          { user: host, password: h, permissions: { subscribe: %s } }] }
        no_auth_user: client]]):format(sh:path("revoked/js"), subjects))
    end
    local cluster = machines.cluster("revoked", { nodes = 1, program = ECHO,
      server = "-c " .. permit('">"') })
    cluster.prefix = "NATS_URL=nats://host:h@127.0.0.1:" .. cluster.server.port
    local host = cluster:boot("a")
    host:said(" runs\n")
    cluster:insist("lin-tso", { type = "ts" })
    permit('{ deny: "hearsay-nodes.demo._INBOX.>" }')
    sh:run("kill -HUP " .. cluster.server.pid)
    lab.await("a failure", function()
      return cluster:ask("lin-tso", { type = "ts" }).type == "error"
    end)
    local status = sh:run("./live status --nats nats://127.0.0.1:" .. cluster.server.port)
    assert.equal(1, status.status)
    assert.matches("not healthy:.*the services fail", status.out)
    permit('">"')
    sh:run("kill -HUP " .. cluster.server.pid)
    cluster:insist("lin-tso", { type = "ts" })
    assert.equal(0, cluster:live("status").status)
    assert.not_matches("the server is gone", host:log())
  end)

  it("waits for a server at max_connections", function()
    local cluster = machines.cluster("crowded", { nodes = 1, program = ECHO,
      server = "-c " .. sh:write("crowded.conf", "max_connections: 1") })
    cluster:boot("a"):said("waits for NATS")
  end)

  it("waits for a server with TLS at max_connections", function()
    local cluster = machines.cluster("packed", { nodes = 1, program = ECHO,
      server = ("-D -js -sd %s -c %s"):format(sh:path("packed/js"),
        sh:write("packed.conf", "max_connections: 4")) .. TLS })
    cluster.prefix = "NATS_URL=tls://localhost:" .. cluster.server.port
    cluster:boot("a", CA):said(" runs\n") -- the host and its services have two connections each
    -- Ask the server's log, since a client of ours could take the places of the services.
    lab.await("a full server", function()
      local log = sh:read("packed/log")
      local opened = select(2, log:gsub("TLS handshake complete", ""))
      return opened - select(2, log:gsub("Client connection closed", "")) == 4
    end)
    for _ = 1, 10 do -- the server's refusal races with the handshake
      assert.matches("max_connections", sh:run(cluster.prefix .. " ./live status" .. CA).err)
    end
    cluster:boot("b", CA):said("waits for NATS")
  end)

  it("starts on an advertised server if the given one is at max_connections", function()
    local spare = lab.serve("spare", "-js -sd " .. sh:path("spare/js"))
    local full = lab.serve_cluster("full", 2, ("--client_advertise 127.0.0.1:%s -c %s")
      :format(spare.port, sh:write("full.conf", "max_connections: 1")))[1]
    lab.spawn("bash " .. sh:write("occupy.sh", ([[exec 3<>/dev/tcp/127.0.0.1/%s
      printf 'CONNECT {}\r\n' >&3; exec cat <&3]]):format(full.port)), "occupy.out")
    lab.await("a client", function() return (sh:read("occupy.out") or ""):find("+OK", 1, true) end)
    machines.cluster("spills", { nodes = 1, program = ECHO, on = full }):boot("a"):said(" runs\n")
  end)

  it("moves to an advertised server with TLS, the password and the given host name", function()
    local servers = lab.serve_cluster("three", 3, "--user me --pass secret" .. TLS)
    local function place(server)
      return "NATS_URL=tls://me:secret@localhost:" .. server.port
    end
    local cluster = machines.cluster("moves", { nodes = 1, program = ECHO, on = servers[1],
      prefix = place(servers[1]) })
    local host = cluster:boot("a", CA):said(" runs\n")
    lab.stop(servers[1])
    host:said("connected to tls://127.0.0.1:")
    lab.await("a node that lacks only that server", function()
      return sh:run(place(servers[2]) .. " ./live status" .. CA).out
        :find("not healthy:\n  the NATS server s1 is down[^\n]*\n$")
    end)
  end)
end)
