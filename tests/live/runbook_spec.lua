-- #slow
-- The commands of lua/docs/operations.md keep every acknowledged write.

local isolation = dofile("tests/helpers/isolation.lua")
local shell = dofile("tests/helpers/shell.lua")
local start = dofile("tests/live/operator.lua")

local PAGE, ALL = "operations.md", "n0 n1 n2"

describe("an operator who types the manual's commands", function()
  if isolation.obstacle() then
    return pending(isolation.obstacle())
  end
  if not os.execute("[ -x live ] && [ $(uname) = Linux ] && command -v nats-server >/dev/null") then
    pending("skipped: it needs Linux, ./live and nats-server")
    return
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  after_each(lab.close)

  it("deploys a script, and rolls it back", function()
    local operator = start(sh, lab, "deploy", { is_rolling = true })
    for _, case in ipairs({ { "Deploy a script", 2 }, { "Roll back", 1 } }) do
      for id in ALL:gmatch("%S+") do
        assert.is_nil(operator:follow(PAGE, case[1], id))
        local status = operator.cluster:live("status").out
        assert.equal(id ~= "n2", status:find("a deployment is under way") ~= nil)
      end
      operator:check(assert, case[2])
    end
  end)

  it("stops a rollback that drops data of a snapshot, and gets the data back", function()
    local newer = "snapshot = 1"
    local operator = start(sh, lab, "lossy", { raft = newer })
    operator:put("n0", "previous.lua", 0,
      'load = function(saved) items, saved["item 1"] = saved, nil end')
    assert.equal("a script changed the data", operator:follow(PAGE, "Roll back", "n0"))
    operator:put("n0", "new.lua", 1, newer)
    operator:follow(PAGE, "Deploy a script", "n0")
    operator:check(assert, 1)
  end)

  it("replaces a machine, and the old one cannot return", function()
    local operator = start(sh, lab, "replace", { is_rolling = true })
    operator:install("new")
    operator:follow(PAGE, "Replace a machine", { "n2", "new", "new", "new" })
    local status, why = operator:start("n2"):ended()
    assert.not_equal(0, status)
    assert.matches("n2", why)
    operator:check(assert, 1)
  end)

  it("backs up Raft, rehearses and deploys an upgrade, and restores the older backup", function()
    local operator = start(sh, lab, "hot", {})
    operator:follow(PAGE, "Back up a running Raft cluster", "n0")
    operator:put(ALL, "new.lua", 2,
      "version = 1, upgrade = function() for item in pairs(items) do items[item] = 1 end end")
    for _ = 1, 2 do -- as after a correction
      operator:follow(PAGE, "Change a script that uses Raft", "n0")
      operator.foreground:said("upgraded the state")
    end
    operator:check(assert, 1)
    for id in ALL:gmatch("%S+") do
      operator:follow(PAGE, "Deploy a script", id)
    end
    operator.hosts.n0:said("upgraded the state")
    operator.cluster:insist("n0", { type = "add", item = "later" })
    operator:share_backup("n0")
    operator:follow(PAGE, "Restore a Raft log", ALL)
    operator:write("n2")
    operator:check(assert, 1)
  end)

  it("backs up, and restores onto two old machines and a new one", function()
    local operator = start(sh, lab, "backup", {})
    local cluster = operator.cluster
    cluster:insist("lin-kv", { type = "write", key = 1, value = "kept" })
    operator:follow(PAGE, "Back up", { ALL, ALL, "nats", ALL, "n0" })
    operator:check(assert, 1)

    cluster:insist("n0", { type = "add", item = "later" })
    cluster:insist("lin-kv", { type = "write", key = 1, value = "later" })
    operator:install("new")
    operator:put("n0 n1 new", "service.lua", 2)
    local archive = "var/backups/hearsay.tar"
    assert(os.rename(operator:path("n2", archive), operator:path("new", archive)))
    operator:follow(PAGE, "Restore", { ALL, "nats", "n0 n1 new", "n0" })
    operator:write("n2")
    operator:check(assert, 1)
    assert.equal("kept", cluster:insist("lin-kv", { type = "read", key = 1 }).value)
  end)
end)
