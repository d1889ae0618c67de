-- #slow
-- ./live at the limits of NATS, and with servers that fail.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

describe("./live", function()
  if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    pending("skipped: there is no ./live or no nats-server")
    return
  end

  local sh = shell.open()
  local lab = dofile("tests/live/lab.lua")(sh)
  local script = sh:write("node.lua", [[
    local node = require "hearsay"
    node.on("ping", function() return { type = "pong" } end)
    node.on("echo", function(msg) return { type = "echo_ok", echo = msg.body.echo } end)
    node.on("big", function(msg) return { type = "big_ok", x = ("x"):rep(msg.body.size) } end)
    node.on("to", function(msg)
      node.send(msg.body.dest, { type = "ping" })
      return { type = "to_ok" }
    end)
    node.on("chatter", function()
      node.every(0.05, function() node.send("n9", { type = "g", x = ("x"):rep(20000) }) end)
      return { type = "chatter_ok" }
    end)]])

  teardown(function()
    lab.close()
    sh:close()
  end)

  local Cluster = {}
  Cluster.__index = Cluster

  function Cluster:live(command)
    return sh:run(("NATS_URL=%s ./live %s"):format(self.url,
      (command:gsub("^%a+", "%0 --cluster " .. self.name))))
  end

  function Cluster:ask(id, body)
    return json.decode(self:live(("ask --timeout 10 %s '%s'"):format(id, json.encode(body))).out)
  end

  function Cluster:said(text)
    lab.await(text, function() return sh:read(self.name .. ".out"):find(text, 1, true) end)
  end

  -- Waits until the node and the services answer.
  function Cluster:await()
    lab.await("an answer of " .. self.name, function()
      return (self:ask("n0", { type = "ping" }) or {}).type == "pong"
        and self:ask("lin-kv", { type = "read", key = "probe" })
    end)
  end

  -- Speaks the protocol of NATS itself, and returns what the server sends up to a pattern.
  function Cluster:raw(text, last)
    sh:write("raw", 'CONNECT {"verbose":false}\r\n' .. text .. "PING\r\n")
    return sh:run(("timeout 30 bash -c 'exec 3<>/dev/tcp/127.0.0.1/%s; cat %s >&3; "
      .. "sed /%s/q <&3'"):format(self.server.port, sh:path("raw"), last or "PONG")).out
  end

  -- Publishes a message; with an inbox, returns the reply.
  function Cluster:publish(subject, text, inbox)
    return self:raw(("SUB %s 1\r\nPUB %s %s %d\r\n%s\r\n"):format(inbox or "none", subject,
      inbox or "", #text, text), inbox and "^{")
  end

  function Cluster:serve(options)
    self.server = lab.serve(self.name, ("-js -sd %s %s"):format(sh:path(self.name .. "/js"),
      options or ""), self.server and self.server.port)
  end

  -- Starts a host in the spec's folder, since its claim file must not outlive its server.
  function Cluster:spawn(options, arguments, file)
    local command = ("cd %s && exec %s/live node --cluster %s %s -- %s/node %s")
      :format(sh.folder, sh.root, self.name, options, sh.root, arguments)
    return lab.spawn(("NATS_URL=%s sh -c %s"):format(self.url, shell.quote(command)), file)
  end

  function Cluster:run()
    self.pid = self:spawn("--nodes 1 --allow-faults --allow-unsynced", script, self.name .. ".out")
    self:await()
  end

  local function start(name, options, user)
    local cluster = setmetatable({ name = name }, Cluster)
    cluster:serve(options)
    cluster.url = cluster.server.url:gsub("//", "//" .. (user or ""))
    cluster:run()
    return cluster
  end

  local function configured(text)
    return "-c " .. sh:write("server.conf", text)
  end

  it("keeps keys of any length apart", function()
    local cluster = start("keys")
    for _, length in ipairs({ 240, 241, 242, 243, 244, 245, 300, 5000, 100000 }) do
      local key = ("k"):rep(length)
      assert.equal("write_ok", cluster:ask("lin-kv", { type = "write", key = key .. "a",
        value = length }).type)
      assert.equal(20, cluster:ask("lin-kv", { type = "read", key = key .. "b" }).code)
      assert.equal("cas_ok", cluster:ask("lin-kv", { type = "cas", key = key .. "a", from = length,
        to = "a\nb" }).type)
      assert.equal("a\nb", cluster:ask("lin-kv", { type = "read", key = key .. "a" }).value)
    end
    assert.equal(0, cluster:live("reset").status)
    assert.equal(20, cluster:ask("lin-kv", { type = "read", key = ("k"):rep(300) .. "a" }).code)
  end)

  it("gives a restarted node of 3e more values than one message carries", function()
    local cluster = setmetatable({ name = "rejoin" }, Cluster)
    cluster:serve(configured("max_payload: 8000"))
    cluster.url = cluster.server.url
    local filled = sh:write("filled.lua", shell.read("challenges/broadcast_3e.lua") .. [[
      node.on("fill", function()
        for i = 1, 1000 do spread:add(("%099d"):format(i)) end
        return { type = "fill_ok" }
      end)
      node.on("overfill", function() spread:add(("x"):rep(9000)) end)
      node.on("count", function() return { type = "count_ok", count = #spread.values } end)
      node.on("exit", function() os.exit(1) end)]])
    local function await(id, count)
      lab.await(count .. " values on " .. id, function()
        return (cluster:ask(id, { type = "count" }) or {}).count == count
      end)
    end
    for _, id in ipairs({ "n0", "n1" }) do
      cluster:spawn("--nodes 2 --restart --id " .. id, filled .. " durable=false",
        id == "n0" and "rejoin.out" or "rejoin.n1")
    end
    await("n0", 0)
    cluster:ask("n0", { type = "fill" })
    await("n1", 1000)
    assert.equal(12, cluster:ask("n0", { type = "overfill" }).code)
    cluster:live([[ask --timeout 1 n1 '{"type":"exit"}']])
    lab.await("the exit", function() return sh:read("rejoin.n1"):find("status 1") end)
    await("n1", 1000)
  end)

  it("answers with an error, or drops, what the server does not take", function()
    local cluster = start("sizes", configured("max_payload: 8000"))
    local reply = cluster:ask("n0", { type = "big", size = 9000 })
    assert.equal(13, reply.code)
    assert.matches("^the reply is too long: 90%d+ bytes .* is 8000%. Raise max_payload", reply.text)
    cluster:said("are more than the server allows")
    assert.matches("max_payload is 8000", cluster:live(("ask n0 '[\"%s\"]'"):format(
      ("x"):rep(8000))).err)

    local function write(size)
      return cluster:ask("lin-kv", { type = "write", key = 1, value = ("v"):rep(size) })
    end
    assert.equal("write_ok", write(5900).type)
    assert.equal(12, write(7900).code) -- it would fit now, but a read could not write it back
    assert.equal(5900, #cluster:ask("lin-kv", { type = "read", key = 1 }).value)
    assert.equal(22, cluster:ask("lin-kv", { type = "cas", key = 1, from = ("w"):rep(5000) }).code)

    for _, dest in ipairs({ ("a"):rep(5000), "a b", "a..b", "_INBOX.a b c d", "_INBOX.a\r\nX" }) do
      assert.equal("to_ok", cluster:ask("n0", { type = "to", dest = dest }).type)
    end
    cluster:said("a name in NATS has letters")
    assert.equal("pong", cluster:ask("n0", { type = "ping" }).type)
    assert.not_matches("gone", sh:read("sizes.out"))
  end)

  it("takes any request of a client of NATS", function()
    local cluster = start("clients")
    assert.matches('"pong"', cluster:publish("hearsay.clients.n0", '{"type":"ping"}', "mine.7"))
    assert.matches('"ts_ok"', cluster:publish("hearsay.clients.lin-tso", '{"type":"ts"}', "mine.8"))
    local lines = '{"src":"c1",\n"dest":"n0",\n"body":{"type":"ping","msg_id":1}}'
    assert.matches('"pong"', cluster:raw(("SUB hearsay.clients.c1 1\r\n"
      .. "PUB hearsay.clients.n0 %d\r\n%s\r\n"):format(#lines, lines), "^{"))
    local depth = 1
    while json.decode('{"a":' .. ("["):rep(depth + 1) .. ("]"):rep(depth + 1) .. "}") do
      depth = depth + 1
    end
    local deep = ("["):rep(depth) .. ("]"):rep(depth)
    assert.matches('"code":12', cluster:publish("hearsay.clients.n0",
      '{"type":"echo","echo":' .. deep .. "}", "_INBOX.1"))
    cluster:publish("hearsay.clients.lin-kv", '{"type":"write","key":1,"value":' .. deep .. "}",
      "_INBOX.2")
    cluster:live("ask --timeout 0.5 lin-kv '{\"type\":\"read\",\"key\":1}'")
    cluster:await()
  end)

  it("goes on when the server comes back, and says if its values are lost", function()
    local cluster = start("lost")
    local function read()
      return cluster:ask("lin-kv", { type = "read", key = "x" })
    end
    cluster:ask("lin-kv", { type = "write", key = "x", value = 1 })
    cluster:ask("n0", { type = "chatter" })
    lab.stop(cluster.server)
    cluster:said('to "n9": there is no server')
    cluster:serve()
    cluster:await()
    assert.equal(1, read().value)

    lab.stop(cluster.server)
    sh:run("rm -r " .. sh:path("lost/js"))
    cluster:serve()
    cluster:await()
    cluster:said("NATS has another bucket")
    assert.equal(14, read().code)
    assert.equal(0, cluster:live("reset").status)
    lab.await("the services", function() return read().code == 20 end)
    assert.equal("write_ok", cluster:ask("lin-kv", { type = "write", key = "x", value = 2 }).type)
    assert.matches("has its 1 nodes", cluster:live("node --nodes 1 -- true").err)
  end)

  -- The library's own reconnect goes on in the middle of that message.
  it("hears again after it lost the server in the middle of a message", function()
    local cluster = start("half")
    sh:run("kill -STOP " .. cluster.pid)
    cluster:raw(("PUB hearsay.half.n0 1000000\r\n%s\r\n"):format(("x"):rep(1000000)):rep(24))
    lab.stop(cluster.server)
    cluster:serve()
    sh:run("kill -CONT " .. cluster.pid)
    cluster:await()
  end)

  it("connects again after the server has hung up with an error", function()
    local cluster = start("strict", configured("max_control_line: 512"))
    cluster:live(("ask --timeout 0.5 n0 '{\"type\":\"to\",\"dest\":\"%s\"}'"):format(
      ("a"):rep(800)))
    cluster:said("NATS: maximum control line exceeded")
    cluster:await()
  end)

  it("reads a bucket of format 1, and refuses a newer one", function()
    local cluster = start("formats")
    local function put(key, text)
      assert.matches('"seq"', cluster:publish("$KV.hearsay-formats." .. key, text, "_INBOX.1"))
    end
    sh:run("kill " .. cluster.pid)
    lab.await("the node's end", function() return not cluster:ask("lin-kv", { type = "read" }) end)
    assert.matches('"purged"', cluster:publish("$JS.API.STREAM.PURGE.KV_hearsay-formats", "",
      "_INBOX.1"))
    sh:run("rm -r " .. sh:path("store/live/formats")) -- format 1 had no claim files
    put("lin-kv.227822", "[1,2]") -- the key "x"
    cluster:run()
    assert.same({ 1, 2 }, cluster:ask("lin-kv", { type = "read", key = "x" }).value)
    put("format", '{"format":3}')
    local ran = cluster:live("reset")
    assert.equal(255, ran.status)
    assert.matches("hearsay%-formats has format 3, and this program knows formats 1 and 2", ran.err)
  end)

  it("shows a password nowhere, and its runs open without the cluster", function()
    local cluster = start("secret", "--user me --pass madeup42", "me:madeup42@")
    local store = sh:path("store")
    local command = "./sim test -w echo --time-limit 0.5 --store " .. store .. " --live "
    local ran = sh:run(("NATS_URL=%s %s%s/secret"):format(cluster.url, command, cluster.server.url))
    assert.equal(0, ran.status, ran.err)
    local seen = ran.out .. ran.err .. sh:read("secret.out")
      .. sh:run("ps -A -o ppid= -o args= | grep '^ *" .. cluster.pid .. " '").out
    assert.matches("live services", seen)
    lab.stop(cluster.server)
    for _, url in ipairs({ cluster.url, cluster.url .. "," .. cluster.url,
      "me:madeup42@127.0.0.1:1", "nats://madeup42@127.0.0.1:1",
      "nats://me:madeup42,madeup42@127.0.0.1:1" }) do
      for _, failing in ipairs({ command .. url .. "/secret", command .. url,
        "./live reset --nats " .. url, "NATS_URL=" .. url .. " ./live reset" }) do
        ran = sh:run(failing)
        assert.is_true(ran.status >= 254)
        seen = seen .. ran.err
      end
    end
    assert.not_matches("madeup", seen)
    assert.equal("", sh:run("grep -rl madeup " .. store).out)
    assert.equal(0, sh:run("./sim check " .. store .. "/latest").status)
    assert.equal(0, sh:run("./sim report " .. store .. "/latest").status)
  end)
end)
