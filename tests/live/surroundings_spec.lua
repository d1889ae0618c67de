-- #slow
-- Hosts among servers of different versions and settings, watchers, and readers of their logs.

local json = require "hearsay.json"
local isolation = dofile("tests/helpers/isolation.lua")
local shell = dofile("tests/helpers/shell.lua")

describe("the surroundings of a host:", function()
  if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    pending("skipped: there is no ./live or no nats-server")
    return
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  local machines = dofile("tests/live/machines.lua")(sh, lab)
  after_each(lab.close)

  local MINOR = tonumber(sh:run("nats-server --version").out:match("v2%.(%d+)")) or math.huge
  local SCRIPT = machines.NODE .. " " .. sh:write("node.lua", [[
    local node = require "hearsay"
    node.on("talk", function(msg)
      for _ = 1, msg.body.lines do
        node.log(("x"):rep(5000))
      end
      return { type = "talk_ok" }
    end)]])

  local function single(name)
    return machines.cluster(name, { nodes = 1, program = SCRIPT })
  end

  -- Starts a subscriber that never answers. Returns the name of the file with its messages.
  local function subscribe(cluster, subject)
    local file = cluster.name .. "-subscriber.out"
    lab.spawn("bash " .. sh:write("subscribe.sh", ([[
      exec 3<>/dev/tcp/127.0.0.1/%s
      printf 'CONNECT {"headers":true}\r\nSUB %s 1\r\nPING\r\n' >&3
      exec cat <&3]]):format(cluster.server.port, subject)), file)
    lab.await("a subscription", function() return (sh:read(file) or ""):find("PONG") end)
    return file
  end

  local function await_status(cluster, text)
    lab.await(text, function() return cluster:live("status").out:find(text, 1, true) end)
  end

  it("three servers with the manual's configuration outlast the loss of one", function()
    if isolation.obstacle() then
      return pending(isolation.obstacle())
    end
    local routes, servers, urls = {}, {}, {}
    for i = 1, 3 do
      routes[i] = lab.serve("port" .. i)
    end
    for i = 1, 3 do
      lab.stop(routes[i])
    end
    local shipped, logins = lab.configure("shipped")
    local appended = shell.read("lua/docs/clusters.md"):match("```yaml\n( *server_name.-)```")
    for i = 1, 3 do
      local text = (shipped .. appended)
        :gsub("name: s1", "name: s" .. i):gsub('"192.0.2.1:6222', '"192.0.2.' .. i .. ":6222")
        :gsub("192.0.2.(%d):6222", function(k) return "127.0.0.1:" .. routes[tonumber(k)].port end)
        :gsub("nats%-data", sh:path("manual" .. i))
      servers[i] = lab.serve("manual" .. i, "-c " .. sh:write(i .. ".conf", text))
      urls[i] = servers[i].url:gsub("//", "//" .. logins.node)
    end
    local cluster = machines.cluster("manual", { nodes = 1, program = SCRIPT,
      on = { url = table.concat(urls, ",") }, needs_syncs = lab.can_sync })
    assert.not_matches("warning", cluster:boot("a"):said(" runs\n"):log())
    cluster:insist("lin-kv", { type = "write", key = 1, value = 7 })
    await_status(cluster, "\nhealthy")
    lab.stop(servers[1])
    assert.equal(7, cluster:insist("lin-kv", { type = "read", key = 1 }).value)
  end)

  for name, group in pairs({ ["`any`"] = "any any", ["the services"] = "lin-tso services" }) do
    it("status notices that some requests to " .. name .. " get lost", function()
      local cluster = single(group:match("%S+"))
      cluster:boot("a")
      cluster:insist("lin-tso", { type = "ts" })
      await_status(cluster, "\nhealthy")
      subscribe(cluster, "hearsay.demo." .. group) -- like a host behind a frozen server
      await_status(cluster, "not healthy:\n  requests to " .. name .. " go unanswered")
    end)
  end

  it("a watcher of all subjects does not keep an id from a new host", function()
    local cluster = single("watched")
    local first = cluster:boot("a"):said(" runs\n")
    subscribe(cluster, "hearsay-nodes.>")
    machines.stop({ first }, "INT")
    assert.equal("n0", cluster:boot("b"):id())
  end)

  it("only a server of 2.9 gets writes with message ids", function()
    local cluster = single("ids")
    cluster:boot("a")
    cluster:insist("lin-kv", { type = "write", key = 1, value = "first" })
    local file = subscribe(cluster, "$KV.>")
    cluster:insist("lin-kv", { type = "cas", key = 1, from = "first", to = "second" })
    lab.await("the write", function() return sh:read(file):find("second") end)
    assert.equal(MINOR == 9, sh:read(file):find("Nats-Msg-Id", 1, true) ~= nil)
  end)

  it("a stalled reader of the log costs only lines", function()
    local cluster, pipe = single("stalled"), sh:path("pipe")
    sh:run("mkfifo " .. pipe)
    local reader = lab.spawn("cat " .. pipe, "reader.out")
    cluster.prefix = "2>" .. pipe
    local host = cluster:boot("a", "--drain 1")
    local function stall()
      cluster:insist("n0", { type = "talk", lines = 0 })
      sh:run("kill -STOP " .. reader)
      cluster:insist("n0", { type = "talk", lines = 300 })
    end
    stall()
    sh:run("kill -CONT " .. reader)
    lab.await("the count", function()
      cluster:insist("n0", { type = "talk", lines = 1 })
      return sh:read("reader.out"):find("\n%d%d%d%d%-%d%d%-%d%d [%d:]+ n0 dropped %d+ lines")
    end)
    stall()
    assert.equal(0, (host:signal("TERM"):ended()))
  end)

  it("a server that wants the TLS handshake first is explained", function()
    if MINOR < 10 then
      return pending("skipped: handshake_first needs NATS 2.10; see make test-nats")
    end
    sh:run(("cd %s && openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=localhost "
      .. "-keyout key.pem -out cert.pem"):format(sh.folder))
    for value, text in pairs({ ["true, timeout: 30"] = "Timeout.*handshake_first: true",
      ["true, timeout: 0.3"] = "handshake_first: true", -- the server gives up before we do
      ["auto, timeout: 30"] = "n0 is not running" }) do
      local server = lab.serve("first", "-c " .. sh:write("tls.conf",
        ("tls { cert_file: %q, key_file: %q, handshake_first: %s }"):format(sh:path("cert.pem"),
          sh:path("key.pem"), value)))
      assert.matches(text, sh:run(("./live ask n0 '{}' --nats tls://localhost:%s --ca %s")
        :format(server.port, sh:path("cert.pem"))).err)
    end
  end)

  it("a bucket that is stored in the background gets a warning", function()
    if MINOR < 12 then
      return pending("skipped: persist_mode needs NATS 2.12; see make test-nats")
    end
    local cluster = single("async")
    cluster:publish("$JS.API.STREAM.CREATE.KV_hearsay-demo", json.encode({ name = "KV_hearsay-demo",
      subjects = { "$KV.hearsay-demo.>" }, max_msgs_per_subject = 1, persist_mode = "async" }), "i")
    assert.matches("warning: .* persist_mode async", cluster:boot("a"):said(" runs\n"):log())
  end)
end)
