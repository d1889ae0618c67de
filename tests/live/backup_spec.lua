-- #slow
-- `./live backup` and `./live restore`. restore_kills_spec.lua interrupts them.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

describe("a backup", function()
  if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    pending("skipped: there is no ./live or no nats-server")
    return
  end

  local sh = shell.open()
  local lab = dofile("tests/live/lab.lua")(sh)
  local machines = dofile("tests/live/machines.lua")(sh, lab)
  local shop = dofile("tests/live/shop.lua")(sh, lab)
  teardown(function()
    lab.close()
    sh:close()
  end)

  local LONG_KEY = ("k"):rep(300)
  local servers, cluster

  local function run(command)
    return sh:run(command, { cwd = sh.folder })
  end

  local function expect(status, text, ran)
    assert.equal(status, ran.status, ran.out .. ran.err)
    assert.matches(text, shell.flat(ran.out .. ran.err), 1, true)
  end

  setup(function()
    servers = lab.serve_configured("nats")
    cluster = shop.start("one", { on = servers.node,
      program = shop.PROGRAM .. " db=pg://ann:secret@db password=secret" })
    cluster:insist("n0", { type = "add", n = 1 })
    cluster:insist("lin-kv", { type = "write", key = LONG_KEY, value = { "long" } })
    expect(0, "It has every write", cluster:live("backup", "one.backup"))
  end)

  it("is a private tar file with the script and its modules, and without passwords", function()
    assert.matches("^%-rw%-%-%-%-%-%-%-", run("ls -l one.backup").out)
    assert.same({ 0, "" }, { run("tar -xf one.backup").status, run("tar -tf one.backup").err })
    for _, name in ipairs({ "shop.lua", "shop/keys.lua" }) do
      assert.equal(sh:read(name), sh:read("hearsay-backup/nodes/n2/script/" .. name))
    end
    local manifest = json.decode(sh:read("hearsay-backup/manifest.json"))
    assert.same({ "shop.lua", "db=pg://db", "password=***" }, manifest.nodes.n2.words)
    for _, password in ipairs({ "secret", servers.node.url:match(":(%w+)@") }) do
      assert.is_nil(sh:read("one.backup"):find(password, 1, true))
    end
    expect(255, "one.backup exists", cluster:live("backup", "one.backup"))
  end)

  it("can be read with ./sim data", function()
    local function data(object)
      return run(("%s/sim data one.backup --object %s"):format(sh.root, object)).out
    end
    assert.equal('{"object":"lin-kv","kind":"service","key":"k1","value":true}\n'
      .. '{"object":"lin-kv","kind":"service","key":"' .. LONG_KEY .. '","value":["long"]}\n',
      data("lin-kv"))
    assert.matches('{"node":"n0","object":"map","kind":"map","key":"k1",', data("map"), 1, true)
    -- On a slow machine, Raft has had time to put the entry into a snapshot.
    local raft = data("raft.log")
    assert.truthy(raft:find('"kind":"entry",[^\n]*"value":"k1"')
      or raft:find('"kind":"snapshot",[^\n]*"value":{"k1":true}'), raft)
  end)

  it("is closed to the clients' login", function()
    for _, command in ipairs({ "backup client.backup", "restore --yes one.backup",
      "start-empty n1" }) do
      expect(255, "this login may not", run(("NATS_URL=%s %s/live %s --cluster one")
        :format(servers.client.url, sh.root, command)))
    end
    assert.equal("", run("ls client.backup*").out)
    local request = 'transfer 1\n{"step":"describe","session":"a"}\n'
    local answer = cluster.cluster:publish("hearsay-nodes.one.n0", request, "_INBOX.a")
    assert.matches("live_status_ok", answer) -- no data goes to an inbox that clients can read
  end)

  it("is not restored if it is damaged, cut or newer, or without a yes", function()
    local whole = sh:read("one.backup")
    local at = whole:find("HEARSAY\n", 1, true) + 60
    for text, bytes in pairs({
      ["has a wrong checksum"] = whole:sub(1, at) .. "\xff" .. whole:sub(at + 2),
      ["it is cut short"] = whole:sub(1, -2000),
      ["the header at byte 1536 is damaged"] = whole:sub(1, 1540) .. "?" .. whole:sub(1542),
      ["has format 2"] = whole:sub(1, 1024) .. "2" .. whole:sub(1026),
      ["is not a backup"] = "text",
    }) do
      sh:write("bad.backup", bytes)
      expect(255, text, cluster:live("restore", "--yes bad.backup"))
    end
    expect(1, "nothing has changed", cluster:live("restore", "one.backup", "no\n"))
    expect(1, "give --yes", cluster:live("restore", "one.backup"))
    assert.not_matches("restore", cluster.hosts.n0:log())
  end)

  it("is not restored on another size or script, or without all hosts", function()
    local other = machines.cluster("other", { on = servers.node, nodes = 1,
      program = shop.PROGRAM })
    local function restore()
      return run(("NATS_URL=%s %s/live restore --yes one.backup"):format(servers.node.url, sh.root))
    end
    local host = other:boot("a"):said(" runs")
    expect(255, "has 3 nodes, and the cluster demo has 1. Start the nodes with --nodes 3",
      restore())
    machines.stop({ host }, "INT")
    expect(255, "lacks n0, n1 and n2. Start them", restore())
    other.nodes = 3
    host = other:boot("a"):said("waits for n1")
    expect(255, "tar -xf one.backup hearsay-backup/nodes/n0/script/", restore())
    machines.stop({ host }, "INT")
  end)

  it("lets the nodes go on if a restore fails before it has replaced anything", function()
    cluster:insist("n0", { type = "add", n = 2 })
    local services = lab.spawn(("env NATS_URL=%s ./live services --cluster one")
      :format(servers.node.url), "services.out")
    finally(function() sh:run("kill " .. services) end)
    lab.await("the services", function() return sh:read("services.out") ~= "" end)
    expect(255, "Stop it first The cluster goes on", cluster:live("restore", "--yes one.backup"))
    cluster:expect({ 1, 2 }, {})
    assert.equal("", run("ls -d one/*/store/live/one/*.incoming one.before*").out)
  end)

  it("names a node that is down, and is restored in place without its data", function()
    local down = cluster.hosts.n2
    machines.stop({ down }, "KILL")
    cluster:insist("n0", { type = "add", n = 3 })
    expect(1, "The data of n2 is missing, since n2 does not run. Raft's data is whole",
      cluster:live("backup", "two.backup"))
    cluster:boot(down.machine):said(" runs")
    cluster:insist("n2", { type = "add", n = 4 })
    local timestamp = cluster:insist("lin-tso", { type = "ts" }).ts
    expect(0, "has the data of the backup", cluster:live("restore", "two.backup", "yes\n"))
    cluster:expect({ 1, 2, 3 }, { 4 })
    assert.is_true(cluster:insist("lin-tso", { type = "ts" }).ts > timestamp)
    assert.same({ "long" }, cluster:insist("lin-kv", { type = "read", key = LONG_KEY }).value)
    assert.matches('"key":"k4"', run(("%s/sim data one/%s/store/live/one/n2.before-* --object map")
      :format(sh.root, down.machine)).out)
  end)

  it("is restored with an empty machine beside two nodes that have their data", function()
    local lost = cluster.hosts.n1
    machines.stop({ lost }, "KILL")
    run("rm -r one/" .. lost.machine)
    local program = cluster.cluster.program
    cluster.cluster.program = shop.PROGRAM
    local wrong = cluster:boot(lost.machine):said("waits for an id")
    expect(255, "the host that waits on", cluster:live("restore", "--yes one.backup"))
    machines.stop({ wrong }, "KILL")
    assert.not_matches("restore", wrong:log())
    cluster.cluster.program = program
    cluster:boot(lost.machine):said("waits for an id")
    expect(0, "has the data of the backup", cluster:live("restore", "--yes one.backup"))
    cluster:expect({ 1 }, { 2, 3 })
  end)

  it("is restored after NATS has lost the bucket, also into the folders of --data", function()
    cluster:stop("KILL")
    cluster.cluster.server = lab.serve("second", "-js -sd " .. sh:path("second/js"))
    cluster.cluster.program = shop.PROGRAM:gsub(" ", " --data own ")
      .. " db=pg://ann:rotated@db password=rotated"
    for i = 1, 3 do
      run(("cd one/m%d && mkdir own && mv store/live/one/n?/n? own"):format(i))
    end
    cluster:boot_all("m")
    cluster:await_programs()
    cluster.hosts.n0:said("NATS has lost their bucket")
    expect(1, "The values of the services are missing", cluster:live("backup", "lost.backup"))
    expect(0, "has the data of the backup", cluster:live("restore", "--yes one.backup"))
    cluster:expect({ 1 }, { 2, 3 })
    cluster:stop("KILL")
  end)

  it("is restored after a long question", function()
    local single = machines.cluster("pings", { nodes = 1, program = shop.PROGRAM,
      server = "-c " .. sh:write("pings.conf",
        ('ping_interval: "500ms"\njetstream { store_dir: %q }'):format(sh:path("pings/js"))) })
    local host = single:boot("a", "--restart"):said(" runs")
    single:insist("n0", { type = "add", n = 1 })
    expect(0, "It has every write", single:live("backup", sh:path("pings.backup")))
    expect(0, "has the data of the backup", run(("(sleep 5; echo yes) | NATS_URL=%s %s/live "
      .. "restore pings.backup"):format(single.server.url, sh.root)))
    machines.stop({ host }, "INT")
  end)

  it("says that it lacks a file that another program changes, or data in memory", function()
    local INIT = [[read -r line; echo '{"src":"n0","dest":"live","body":{"type":"init_ok"}}'; ]]
    for name, case in pairs({
      busy = { INIT .. 'while :; do echo x >>"$HEARSAY_DATA/db"; done', "changed db during" },
      memory = { INIT .. "cat >/dev/null", "Data that is only in memory is in no backup" },
    }) do
      local single = machines.cluster(name, { on = servers.node, nodes = 1,
        program = "sh " .. sh:write(name .. ".sh", case[1]) })
      local host = single:boot("a", "--cluster " .. name):said(" runs")
      -- On a busy machine the copy may end before the program runs again, and is then complete.
      local path, ran = sh:path(name .. ".backup"), nil
      lab.await("a backup that the program disturbs", function()
        os.remove(path)
        ran = single:live("backup", ("--cluster %s %s"):format(name, path))
        return name ~= "busy" or ran.status ~= 0
      end)
      expect(1, case[2], ran)
      machines.stop({ host }, "INT")
    end
  end)
end)
