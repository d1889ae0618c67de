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
    for _, version in ipairs({ 2, 1 }) do
      for id in ALL:gmatch("%S+") do
        assert.is_nil(operator:follow(PAGE, "Deploy a script", id))
        operator:type(id, "cp /srv/previous.lua /srv/new.lua")
        local status = operator.cluster:live("status").out
        assert.equal(id ~= "n2", status:find("a deployment is under way") ~= nil)
      end
      operator:check(assert, version)
    end
  end)

  it("stops a rollback that drops data of a snapshot, and gets the data back", function()
    local newer = "snapshot = 1"
    local operator = start(sh, lab, "lossy", { raft = newer })
    operator:put("n0", "new.lua", 0,
      'load = function(saved) items, saved["item 1"] = saved, nil end')
    assert.equal("a script changed the data", operator:follow(PAGE, "Deploy a script", "n0"))
    operator:put("n0", "new.lua", 1, newer)
    operator:follow(PAGE, "Deploy a script", "n0")
    operator:check(assert, 1)
  end)

  it("replaces a machine, and the old one cannot return", function()
    local operator = start(sh, lab, "replace", { is_rolling = true })
    operator:install("new")
    operator:follow(PAGE, "Replace a machine", { "n2", "new", "new" })
    local status, why = operator:start("n2"):ended()
    assert.not_equal(0, status)
    assert.matches("n2", why)
    operator:check(assert, 1)
  end)

  it("backs up, rehearses and deploys an upgrade, and restores the older backup", function()
    local operator = start(sh, lab, "hot", {})
    operator:follow(PAGE, "Back up", "n0")
    operator:put(ALL, "new.lua", 2,
      "version = 1, upgrade = function() for item in pairs(items) do items[item] = 1 end end")
    for _ = 1, 2 do -- as after a correction
      operator:follow(PAGE, "Convert the data of Raft", "n0")
      operator.foreground:said("upgraded the state")
    end
    operator:check(assert, 1)
    for id in ALL:gmatch("%S+") do
      operator:follow(PAGE, "Deploy a script", id)
    end
    operator.hosts.n0:said("upgraded the state")
    operator.cluster:insist("n0", { type = "add", item = "later" })
    operator:put(ALL, "service.lua", 1)
    operator:follow(PAGE, "Restore", "n0")
    operator:write("n2")
    operator:check(assert, 1)
  end)

  -- The page describes these steps in prose.
  for name, restore in pairs({
    ["the archives of all machines"] = "mv store old; tar -xf hearsay.tar store/live; "
      .. "rm store/live/demo/*/*/raft.stamp",
    ["a single raft.log"] = "cd store/live/demo/*/*/; mv raft.log raft.stamp ../../../../..; "
      .. "cp ../../../../../../n0/copy raft.log",
  }) do
    it("restores " .. name .. ", as the procedures of 0.19.0 have saved them", function()
      local operator = start(sh, lab, name:gsub("%W", ""), {})
      local function each(...)
        for _, line in ipairs({ ... }) do
          for id in ALL:gmatch("%S+") do
            local output, ok = operator:type(id, line)
            assert(ok, output)
          end
        end
      end
      operator:check(assert, 1)
      for id in ALL:gmatch("%S+") do -- one after another, as during an upgrade
        for _, line in ipairs({ "systemctl stop hearsay", "cp store/live/demo/*/*/raft.log copy",
          "tar -chf hearsay.tar store/live", "systemctl start hearsay" }) do
          assert(select(2, operator:type(id, line)))
        end
        operator:check(assert, 1)
      end
      operator.cluster:insist("n0", { type = "add", item = "later" })
      each("systemctl stop hearsay", restore, "systemctl start hearsay")
      operator:write("n2")
      operator:check(assert, 1)
    end)
  end
end)
