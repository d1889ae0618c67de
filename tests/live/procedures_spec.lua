-- #slow
-- The manual's procedures for Raft, on real hosts.

local json = require "hearsay.json"
local isolation = dofile("tests/helpers/isolation.lua")
local shell = dofile("tests/helpers/shell.lua")

describe("an operator of Raft", function()
  if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    pending("skipped: there is no ./live or no nats-server")
    return
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  local machines = dofile("tests/live/machines.lua")(sh, lab)
  after_each(lab.close)

  local IDS = { "n0", "n1", "n2" }
  local PROGRAM = machines.NODE .. " --data {data} " .. sh:write("total.lua", [[
    local node = require "hearsay"
    local options = node.parameters({ applies = true, offers = true, snapshot = 1000 }, ...)
    local total, operations, group = 0, {}, nil
    group = require("hearsay.raft").start { durable = true, snapshot = options.snapshot,
      apply = function(body) total = operations[body.type](body.n) end,
      save = function() return total end, load = function(saved) total = saved end, deadline = 4 }
    node.on_init(function() -- a replay must wait for this
      function operations.add(n) return total + n end
      function operations.tick() -- changes that never pause prevent a checkpoint
        group:schedule("tick", 0.1, { type = "tick" })
        return total
      end
      operations.double = options.applies and function() return 2 * operations.tick() end
    end)
    for _, name in ipairs({ "add", options.offers and "double" or nil }) do
      node.on(name, function(msg)
        local ok, err = group:change(msg.body)
        return ok and { type = name .. "_ok" }, err
      end)
    end
    node.on("read", function()
      local ok, err = group:read()
      return ok and { type = "read_ok", total = total }, err
    end)]])

  local cluster, hosts

  local function boot(id, parameters, options)
    cluster.program = PROGRAM .. " " .. (parameters or "")
    hosts[id] = cluster:boot(id, ("--id %s %s"):format(id, options or ""))
    return hosts[id]
  end

  local function stop(...)
    for _, id in ipairs({ ... }) do
      machines.stop({ hosts[id] }, "INT")
    end
  end

  local function total_at(id)
    return cluster:insist(id, { type = "read" }).total
  end

  local function await_status(pattern)
    return lab.await(pattern, function() return cluster:live("status").out:match(pattern) end)
  end

  local function expect_everywhere(total)
    for _, id in ipairs(IDS) do
      assert.equal(total, total_at(id))
    end
    await_status("\nhealthy\n")
  end

  local function log_of(id)
    return sh:path(("%s/%s/store/live/demo/%s/%s/raft.log"):format(cluster.name, id, id, id))
  end

  local function start(name)
    cluster, hosts = machines.cluster(name, {}), {}
    for _, id in ipairs(IDS) do
      boot(id)
    end
    expect_everywhere(0)
    cluster:insist("n0", { type = "add", n = 5 })
    expect_everywhere(5)
  end

  it("rolls a script back, and retires an operation", function()
    start("back")
    cluster:insist("n0", { type = "double" })
    assert.equal(13, cluster:ask("n0", { type = "add", n = "bad" }).code)
    expect_everywhere(10)
    local report = json.decode(cluster:live("status", "--json").out).nodes[2]
    assert.equal(1, report.script_errors)
    assert.matches("total.lua:8: ", report.latest_script_error.text)

    machines.stop({ hosts.n0 }, "KILL") -- a clean stop would leave no entry to apply again
    boot("n0", "offers=false applies=false")
    await_status("n0 notes: raft: this node waits until all running nodes.*\nhealthy\n")
    assert.equal(11, cluster:ask("n0", { type = "read" }).code)
    assert.equal(10, total_at("any"))

    for _, parameters in ipairs({ "", "snapshot=1", "applies=false" }) do
      for _, id in ipairs(IDS) do
        stop(id)
        boot(id, "offers=false " .. parameters)
        assert.equal(10, total_at(parameters == "applies=false" and "any" or id))
        local screen = await_status(".*\nhealthy\n")
        assert.equal(id ~= "n2", screen:find("a deployment is under way") ~= nil)
      end
    end
    assert.equal(10, cluster:ask("n0", { type = "double" }).code)
  end)

  it("deploys the manual's script with a version, and rolls back only before that", function()
    if isolation.obstacle() then
      return pending(isolation.obstacle())
    end
    local new = shell.read("lua/docs/operations.md"):match("```lua\n(.-)```") .. [[
      require("hearsay").on("add", function()
        local ok, err = group:change("nail")
        return ok and { type = "add_ok", row = rows.nail }, err
      end)]]
    new = new:gsub('name = "inventory",', "%0 deadline = 4,")
    local old = new:gsub("version = 1,.-\n  end,", ""):gsub(", revision = 0", "")
      :gsub(", row%.revision %+ 1", ""):gsub(", row%.revision", "")
    cluster, hosts = machines.cluster("version", {}), {}
    local function deploy(id, script)
      stop(id)
      cluster.program = machines.NODE .. " --data {data} " .. sh:write(id .. ".lua", script)
      hosts[id] = cluster:boot(id, "--restart --id " .. id)
    end
    for _, id in ipairs(IDS) do
      deploy(id, old)
    end
    await_status("\nhealthy\n")
    for count, step in ipairs({ { "n0", new }, { "n0", old }, { "n0", new }, { "n1", new } }) do
      deploy(table.unpack(step))
      assert.same({ count = count }, cluster:insist("n2", { type = "add" }).row)
    end
    await_status("n1 notes: raft: this node waits until.*\nhealthy\n")
    deploy("n2", new)
    await_status("raft version = 1")
    for i, id in ipairs(IDS) do
      assert.same({ count = 4 + i, revision = i }, cluster:insist(id, { type = "add" }).row)
    end
    deploy("n0", old)
    await_status("n0 is down: .*the data has version 1, and the script has version 0")
  end)

  it("stops a leader, which hands over and does not wait for the end of its drain", function()
    cluster, hosts = machines.cluster("handover", {}), {}
    for _, id in ipairs(IDS) do
      boot(id, "", "--drain 100000")
    end
    expect_everywhere(0)
    local leader = await_status("(n%d):[^\n]*raft role = leader")
    cluster:insist(leader, { type = "add", n = 5 })
    assert.equal(0, (hosts[leader]:signal("TERM"):said("hands over to"):ended()))
    boot(leader)
    expect_everywhere(5)
  end)

  it("stops a node without peers right after a write, and changes its `apply`", function()
    cluster, hosts = machines.cluster("lone", { nodes = 1 }), {}
    boot("n0")
    cluster:insist("n0", { type = "double" }) -- so changes never pause
    cluster:insist("n0", { type = "add", n = 5 })
    assert.equal(0, (hosts.n0:signal("TERM"):ended()))
    boot("n0", "applies=false")
    assert.equal(5, total_at("n0"))
  end)

  it("lets only a new version drop a field, and gets that field back", function()
    cluster = machines.cluster("rescue", { nodes = 1 })
    local script = sh:write("tags.lua", [[
      local node = require "hearsay"
      local options = node.parameters({ has_tags = true, version = 0 }, ...)
      local tags = {}
      local group = require("hearsay.raft").start { durable = true, snapshot = 1, deadline = 4,
        version = options.version,
        apply = function(op) tags = op.tags or tags end,
        save = function() return { shop = { tags = options.has_tags and tags or nil } } end,
        load = function(saved) tags = saved.shop.tags or {} end }
      node.on("change", function(msg)
        local ok, err = group:change(msg.body)
        return ok and { type = "change_ok", tags = tags }, err
      end)]])
    hosts = {}
    local function restart(parameters)
      machines.stop({ hosts.n0 }, "INT")
      cluster.program = ("%s --data {data} %s %s"):format(machines.NODE, script, parameters)
      hosts.n0 = cluster:boot("n0")
    end
    local function deploy(parameters)
      restart(parameters)
      return cluster:insist("n0", { type = "change" }).tags
    end
    deploy("")
    cluster:insist("n0", { type = "change", tags = { a = "red" } })
    restart("has_tags=false")
    await_status("does not serve.*raise%s+`version`")
    assert.same({ a = "red" }, deploy(""))
    deploy("has_tags=false version=1")
    assert.same({}, deploy("version=1"))
    local index = await_status("n0 reports: .*data of snapshot (%d+) ")
    local copies = sh:run("./sim data --object raft.rescue " .. log_of("n0"):match("^(.*)/")).out
    local saved = json.decode(copies:match('"name":"snapshot ' .. index .. '","value":(%b{})'))
    cluster:insist("n0", { type = "change", tags = saved.shop.tags })
    assert(os.remove((log_of("n0"):gsub("log$", "rescue"))))
    assert.same({ a = "red" }, deploy("version=1"))
    assert.not_matches("changed the data", await_status(".*\nhealthy\n"))
  end)

  it("keeps n0 alone for good, and is not told to start another machine as n0", function()
    if isolation.obstacle() then
      return pending(isolation.obstacle())
    end
    start("single")
    stop("n0", "n1", "n2")
    assert.matches("Give %-%-nodes 3", (select(2, cluster:boot("n1", "--nodes 1"):ended())))
    cluster.program = machines.NODE .. " --data {data} "
      .. sh:write("regroup.lua",
        shell.read("lua/docs/operations.md"):match("alone for good.-```lua\n(.-)```"))
    machines.stop({ cluster:boot("n0", "--nodes 1"):said("the group is now n0") }, "INT")
    boot("n0", "", "--nodes 1")
    assert.equal(5, total_at("n0"))
    await_status("\nhealthy\n")
  end)

  it("cannot bring the log of another machine that ran alone as n0 into the group", function()
    start("other")
    stop("n0", "n1", "n2")
    local alone = cluster:boot("n1", "--nodes 1 --id n0"):said("waits for its data")
    assert.equal(0, cluster:live("start-empty", "n0").status)
    assert.equal(0, total_at("n0"))
    cluster:insist("n0", { type = "add", n = 1 })
    await_status("not healthy:\n  n0 reports: raft: this node runs without a majority")
    machines.stop({ alone }, "INT")
    assert.equal(1, (cluster:boot("n1"):said("n0 took writes without a majority"):ended()))
    sh:run(("cd %s && rm -r n1/store/live/demo/n0* n0/store/live/demo/n0.claim")
      :format(sh:path("other")))
    for _, id in ipairs(IDS) do
      boot(id)
    end
    expect_everywhere(5)
  end)

  for kept, total in pairs({ group = 6, node = 10 }) do
    it("keeps the data of the " .. kept .. " after a node has taken a write alone", function()
      start(kept)
      stop("n0", "n1", "n2")
      boot("n0", "", "--nodes 1"):said("warning raft: this node runs without a majority")
      assert.equal(5, total_at("n0"))
      cluster:insist("n0", { type = "double" })
      await_status("not healthy:\n  n0 reports: raft: this node runs without a majority")
      stop("n0")
      boot("n1")
      boot("n2")
      assert.equal(5, total_at("n1"))
      cluster:insist("n1", { type = "add", n = 1 })
      assert.equal(1, (boot("n0"):said("n0 took writes without a majority"):ended()))
      if kept == "node" then
        stop("n1", "n2")
        for _, id in ipairs({ "n1", "n2" }) do
          sh:run(("cp %s %s"):format(log_of("n0"), log_of(id)))
          boot(id)
        end
      end
      assert(os.remove(log_of("n0")))
      boot("n0"):said("joins the group")
      expect_everywhere(total)
    end)
  end
end)
