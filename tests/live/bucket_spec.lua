-- #slow
-- Buckets that an operator has made, their replicas, and stores that are full.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

describe("the bucket of a cluster", function()
  if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    pending("skipped: there is no ./live or no nats-server")
    return
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  local machines = dofile("tests/live/machines.lua")(sh, lab)
  after_each(lab.close)

  local ECHO = ("%s %s/challenges/echo_1.lua"):format(machines.NODE, sh.root)
  local FULL = "the store of the bucket hearsay-demo is full: raise "
  local LARGE = ("x"):rep(20000)

  local function configured(name, text)
    local options = ("-js -sd %s -c %s"):format(sh:path(name .. "/js"),
      sh:write(name .. ".conf", text or "debug: false"))
    return machines.cluster(name, { nodes = 1, program = ECHO, server = options }), options
  end

  local function clustered(name, count, options)
    return machines.cluster(name, { nodes = 1, program = ECHO,
      on = lab.serve_cluster(name, count, options)[1] })
  end

  -- Creates or updates the stream of a cluster, as an operator would.
  local function set_stream(cluster, verb, name, settings)
    local config = { name = "KV_hearsay-" .. name, subjects = { "$KV.hearsay-" .. name .. ".>" },
      max_msgs_per_subject = 1, discard = "new", deny_delete = true }
    for key, value in pairs(settings) do
      config[key] = value
    end
    assert.matches('"created"', cluster:publish(("$JS.API.STREAM.%s.%s"):format(verb, config.name),
      json.encode(config), "_INBOX.1"))
  end

  -- Writes new keys until the store is full, and returns the error.
  local function fill(cluster)
    local key = 0
    cluster:insist("lin-kv", { type = "write", key = "kept", value = 7 })
    return lab.await("a full store", function()
      key = key + 1
      local reply = cluster:ask("lin-kv", { type = "write", key = key, value = LARGE })
      return (reply.text or ""):find(" is full") and reply
    end)
  end

  local function read(cluster)
    return cluster:insist("lin-kv", { type = "read", key = "kept" }).value
  end

  it("has three replicas on servers that do not advertise each other", function()
    local cluster = clustered("hidden", 3, "--no_advertise")
    assert.not_matches("warning", cluster:boot("a"):said(" runs\n"):log())
    assert.matches('"num_replicas":3',
      cluster:publish("$JS.API.STREAM.INFO.KV_hearsay-demo", "", "_INBOX.1"))
    set_stream(cluster, "CREATE", "old", { num_replicas = 1 })
    cluster:boot("b", "--cluster old"):said("hearsay-old has num_replicas 1"):said(" runs\n")
    set_stream(cluster, "CREATE", "brief", { num_replicas = 3, duplicate_window = 1000000000 })
    cluster:boot("c", "--cluster brief"):said("has a duplicate_window"):said(" runs\n")
  end)

  it("is not healthy while one of three servers is down", function()
    local servers = lab.serve_cluster("down", 3)
    local cluster = machines.cluster("down", { nodes = 1, program = ECHO, on = servers[1] })
    cluster:boot("a"):said(" runs\n")
    lab.await("health", function() return cluster:live("status").status == 0 end)
    lab.stop(servers[3])
    lab.await("the problem", function()
      return cluster:live("status").out:find("not healthy:\n  the NATS server s3 is down")
    end)
  end)

  it("has one replica, and a warning, on two servers", function()
    clustered("two", 2):boot("a"):said("has num_replicas 1"):said(" runs\n")
  end)

  it("is refused with the name of a setting that loses writes", function()
    local cluster = configured("settings")
    for name, settings in pairs({ max_age = { max_age = 5000000000 }, no_ack = { no_ack = true },
      retention = { retention = "interest" }, max_msgs = { max_msgs = 9, discard = "old" },
      max_bytes = { max_bytes = 9999, discard = "old" },
      discard_new_per_subject = { discard_new_per_subject = true } }) do
      set_stream(cluster, "CREATE", name, settings)
      local status, why = cluster:boot("a", "--cluster " .. name):ended()
      assert.equal(255, status)
      assert.matches(" has " .. name, why)
    end
    set_stream(cluster, "CREATE", "demo", { storage = "memory" })
    cluster:boot("a"):said("warning: the bucket hearsay-demo has storage memory"):said(" runs\n")
  end)

  it("stops no running node when it gets such a setting, and status names it", function()
    local cluster, options = configured("later")
    local host = cluster:boot("a"):said(" runs\n")
    assert.not_matches("warning", host:log())
    set_stream(cluster, "UPDATE", "demo", { max_age = 3600000000000 })
    lab.stop(cluster.server)
    cluster:serve(options)
    cluster:insist("n0", { type = "echo", echo = 1 })
    assert.matches("has max_age", cluster:live("status").out)
  end)

  it("can be read and reset while the store is full, which status and errors name", function()
    local cluster, options = configured("full", "jetstream { max_file_store: 100KB }")
    local host = cluster:boot("a", "--allow-faults"):said(" runs\n")
    local refusal = fill(cluster)
    host:said("the services cannot write: " .. FULL)
    assert.equal(11, refusal.code)
    assert.matches("max_file_store", refusal.text)
    assert.equal(7, read(cluster))
    assert.equal(11, cluster:ask("lin-kv", { type = "read", key = "none" }).code)
    assert.matches(FULL, cluster:ask("lin-tso", { type = "ts" }).text, 1, true)
    local status = cluster:live("status")
    assert.equal(1, status.status)
    assert.matches("is full", status.out)
    cluster:boot("b", "--nodes 2 --id n1"):said(FULL):signal("INT"):ended()

    sh:run(("kill -STOP %s; sleep 3; kill -CONT %s"):format(cluster.server.pid, cluster.server.pid))
    cluster:insist("n0", { type = "echo", echo = "the lease is renewed" })
    assert.equal(0, cluster:live("reset").status)
    sh:run("kill -INT " .. cluster.server.pid) -- NATS 2.9 counts purged bytes until it restarts
    lab.await("its end", function() return sh:read("full/log"):find("Server Exiting") end)
    lab.stop(cluster.server)
    cluster:serve(options)
    cluster:insist("lin-kv", { type = "write", key = 1, value = LARGE })
  end)

  it("keeps a key that is read while the server cannot open its files", function()
    local cluster = configured("unreadable")
    cluster:boot("a"):said(" runs\n")
    cluster:insist("lin-kv", { type = "write", key = "kept", value = 7 })
    local block = sh:path("unreadable/js/jetstream/$G/streams/KV_hearsay-demo/msgs/1.blk")
    sh:run("sleep 17") -- NATS drops its cache
    cluster:insist("lin-tso", { type = "ts" }) -- it opens the block, only to append
    assert(os.rename(block, block .. ".away"))
    local reply = cluster:ask("lin-kv", { type = "read", key = "kept" })
    assert(os.rename(block .. ".away", block))
    assert.not_equal(20, reply.code)
    assert.equal(7, read(cluster))
  end)

  it("names a full store on three servers", function()
    local cluster = clustered("full3", 3,
      "-c " .. sh:write("full3.conf", "jetstream { max_file_store: 100KB }"))
    cluster:boot("a"):said(" runs\n")
    assert.matches("max_file_store", fill(cluster).text)
    lab.await("the status", function() return cluster:live("status").out:find("is full") end)
  end)

  -- Fills the bucket to the brim, and reads each key twice. Returns how many reads were refused.
  local function check_at_limit(cluster, limit)
    local host = cluster:boot("a"):said("erase keys of the bucket hearsay-demo at " .. limit)
    host:said(" runs\n")
    assert.equal(0, cluster:live("status").status)
    cluster:insist("lin-kv", { type = "write", key = "kept", value = 7 })
    local value, count, refused = ("x"):rep(300), 0, 0
    repeat
      count = count + 1
      local reply = cluster:ask("lin-kv", { type = "write", key = count, value = value })
    until reply.type == "error" or count == 100
    assert.matches(FULL .. limit,
      cluster:ask("lin-kv", { type = "write", key = "kept", value = LARGE }).text, 1, true)
    assert.equal(7, read(cluster))
    for i = 1, 2 * (count - 1) do
      local reply = cluster:ask("lin-kv", { type = "read", key = i % (count - 1) + 1 })
      if reply.value ~= value then
        assert.matches(FULL, reply.text, 1, true)
        refused = refused + 1
      end
    end
    assert.matches("is full", cluster:live("status").out)
    host:said("the services cannot write: " .. FULL .. limit)
    host:signal("INT"):ended()
    cluster:boot("a")
    cluster:insist("n0", { type = "echo", echo = "the host restarts" })
    return refused
  end

  it("loses no key at max_bytes", function()
    local cluster = configured("bytes")
    set_stream(cluster, "CREATE", "demo", { max_bytes = 10000 })
    assert.equal(0, check_at_limit(cluster, "the stream's max_bytes"))
  end)

  it("loses no key at max_bytes with three replicas #full", function()
    local cluster = clustered("bytes3", 3)
    cluster:boot("b", "--cluster first"):said(" runs\n") -- the servers have a leader
    set_stream(cluster, "CREATE", "demo", { max_bytes = 10000, num_replicas = 3 })
    check_at_limit(cluster, "the stream's max_bytes")
  end)

  it("loses no key at the account's limit", function()
    local cluster = configured("quota", [[
      accounts { A { jetstream { max_file: 10000 }, users = [{ user: a, password: a }] } }
      no_auth_user: a]])
    assert.equal(0, check_at_limit(cluster, "the account's storage limit"))
  end)

  it("loses no key at the account's limit for one stream #full", function()
    local cluster = configured("each", [[
      accounts { A { jetstream { disk_max_stream_bytes: 10000 },
        users = [{ user: a, password: a }] } }
      no_auth_user: a]])
    if cluster:publish("$JS.API.INFO", "", "_INBOX.1"):find('"level"') then
      return pending("skipped: this server erases nothing there")
    end
    assert.equal(0, check_at_limit(cluster, "the account's max_stream_bytes"))
  end)

  it("gives an indefinite error for a write that reaches the account's limit", function()
    local cluster = configured("unseen", [[
      accounts { A { jetstream { max_file: 10000 }, users = [{ user: a, password: a,
        permissions: { publish: { deny: "$JS.API.INFO" } } }] } }
      no_auth_user: a]])
    cluster:boot("a"):said("cannot check the account's storage limit"):said(" runs\n")
    assert.equal(0, fill(cluster).code)
  end)

  it("is not healthy at max_msgs", function()
    local cluster = configured("messages")
    set_stream(cluster, "CREATE", "demo", { max_msgs = 8 })
    cluster:boot("a"):said(" runs\n")
    assert.matches("max_msgs", fill(cluster).text)
    assert.matches("max_msgs", cluster:live("status").out)
    assert.equal(7, read(cluster))
  end)

  it("is not healthy while it takes no writes", function()
    local cluster = configured("health")
    cluster:boot("a"):said(" runs\n")
    set_stream(cluster, "UPDATE", "demo", { subjects = { "other.>" } })
    local status = cluster:live("status")
    assert.equal(1, status.status)
    assert.matches("a write failed", status.out)
    lab.stop(cluster.server)
    lab.serve("bare", "-V", cluster.server.port)
    assert.matches("the server keeps no values", cluster:live("status --json").out)
  end)

  it("is left out of the status for an account that only imports the nodes", function()
    local cluster = configured("monitor", [[
      accounts {
        A { jetstream: enabled, users = [{ user: a, password: a }],
          exports = [{ service: "hearsay.>" }] }
        M { users = [{ user: m, password: m }],
          imports = [{ service: { account: A, subject: "hearsay.>" } }] }
      }
      no_auth_user: a]])
    cluster:boot("a"):said(" runs\n")
    lab.await("a healthy cluster", function()
      return sh:run(("NATS_URL=nats://m:m@127.0.0.1:%s ./live status"):format(cluster.server.port))
        .status == 0
    end)
  end)

  it("is not healthy when the hosts' account loses JetStream", function()
    local function configure(state) -- a reload would forget the flag -js
      return sh:write("lost.conf", ([[
        jetstream { store_dir: "%s" }
        accounts { A { jetstream: %s, users = [{ user: a, password: a }] } }
        no_auth_user: a]]):format(sh:path("lost/js"), state))
    end
    local cluster = machines.cluster("lost", { nodes = 1, program = ECHO,
      server = "-c " .. configure("enabled") })
    cluster:boot("a"):said(" runs\n")
    cluster:insist("lin-tso", { type = "ts" })
    configure("disabled")
    sh:run("kill -HUP " .. cluster.server.pid)
    lab.await("the problem", function()
      return cluster:live("status").out:find("not healthy:.*the services fail")
    end)
  end)

  it("names a missing permission", function()
    for _, name in ipairs({ "JS", "KV" }) do
      local cluster = configured("denied" .. name, ([[
        authorization { users = [{ user: a, password: a,
          permissions: { publish: { deny: "$%s.>" } } }] }
        no_auth_user: a]]):format(name))
      cluster:boot("a"):said('Permissions Violation for Publish to "$' .. name)
    end
  end)
end)
