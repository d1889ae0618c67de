-- #slow
-- A crash that coincides with a deployment, and a script that starts on another service's data.
-- Each cluster has acknowledged a balance of 300, and has no snapshot of it yet.

local sh = dofile("tests/helpers/shell.lua").open(teardown)
local new_bank = dofile("tests/lua/hearsay/raft/raft_bank.lua")
local testing = require "hearsay.testing"

local RIGHT, NONE, FEE, WAITS = "300 300 300", "- - -", "fee = 1", "waits until all running"

local function crashed(setup)
  local bank = new_bank(sh, setup)
  bank.nodes:kill(bank.ids)
  return bank
end

local function refusal(bank)
  return select(2, bank.nodes:ask("n0", { type = "read" })).text
end

describe("invariant 18: after all Raft nodes have crashed", function()
  it("a changed script refuses to serve, also after a stop, and names the earlier one", function()
    local bank = crashed()
    for _ = 1, 2 do
      bank:start(bank.ids, FEE)
      assert.equal(NONE, bank:balances())
      assert.matches("Run bank.lua %(script %x+%) on this node", refusal(bank))
      bank:stop(bank.ids)
    end
  end)

  it("a node without peers says so too, and that way out works", function()
    local bank = crashed({ nodes = 1 })
    bank:start("n0", FEE)
    assert.matches("Run bank.lua", refusal(bank))
    bank:roll("")
    assert.same({ "300", 399 }, { bank:roll(FEE), bank:deposit(100) })
  end)

  it("the earlier script brings the data back, and the deployment then works", function()
    local bank = crashed()
    bank:start(bank.ids, FEE)
    bank.nodes:kill(bank.ids)
    bank:start(bank.ids)
    bank:stop(bank.ids)
    bank:start(bank.ids, FEE)
    assert.equal(RIGHT, bank:balances())
  end)

  it("a stop does not count if the earlier script has applied nothing", function()
    local bank = crashed()
    for _, id in ipairs(bank.ids) do
      bank:start(id)
      bank:stop(id)
    end
    bank:start(bank.ids, FEE)
    assert.equal(NONE, bank:balances())
  end)

  it("a stop does not cover a change that only the crashed leader has applied", function()
    local bank = new_bank(sh)
    local leader, follower, other = bank:roles()
    bank:deposit(100, leader)
    bank.nodes:kill(leader, other)
    bank:stop(follower)
    bank:start(bank.ids, FEE)
    assert.equal(NONE, bank:balances())
    bank.nodes:kill(bank.ids)
    bank:start(bank.ids)
    assert.equal("400 400 400", bank:balances())
  end)

  for place = 1, 3 do
    it("any node with the earlier script gives the state to all: " .. place, function()
      local bank = new_bank(sh)
      local ids = { bank:roles() }
      bank.nodes:isolate(ids[3]) -- so its log is the shortest
      bank:deposit(0, ids[1])
      bank.nodes:kill(bank.ids)
      bank.nodes:heal()
      bank:start(bank.ids, FEE)
      assert.equal(NONE, bank:balances())
      assert.matches("300", bank:roll("", { ids[place] }))
      assert.same({ RIGHT, 399 }, { bank:roll(FEE, { ids[place] }), bank:deposit(100) })
    end)
  end

  for name, edit in pairs({ unchanged = "", ["with a new comment"] = "--[[ a note ]]",
    ["with another handler"] = "ticks = 1" }) do
    it("the script serves " .. name, function()
      local bank = crashed()
      bank:start(bank.ids, edit)
      assert.same({ RIGHT, 0 }, { bank:balances(), bank:count(WAITS) })
    end)
  end

  it("a version that the group has not reached can be rolled back", function()
    local bank = new_bank(sh)
    bank:roll("version = 1", { "n0", "n1" })
    bank:deposit(100)
    bank.nodes:kill(bank.ids)
    bank:start(bank.ids)
    assert.equal("400 400 400", bank:balances())
  end)

  it("a scheduled operation counts as a change", function()
    local source = [[
      local node, raft, total, group = require "hearsay", require "hearsay.raft", 0, nil
      group = raft.start { durable = true, save = function() return total end,
        load = function(saved) total = saved end,
        apply = function(op)
          if op == "plan" then group:schedule("due", 5, "add") else total = total + %d end
        end }
      node.on("plan", function()
        local ok, err = group:change("plan")
        return ok and { type = "plan_ok" }, err
      end)
      node.on("look", function() return { type = "look_ok", total = total } end)
      node.on_init(function() require("hearsay.internal.cluster").skips_reloads = true end)]]
    local nodes = testing.start(sh:write("plan.lua", source:format(1)), { strict = false })
    assert(nodes:ask("n0", { type = "plan" }))
    nodes:eventually(10, function() return nodes:ask("n0", { type = "look" }).total == 1 end)
    nodes:kill("n0")
    sh:write("plan.lua", source:format(2))
    nodes:start("n0")
    assert.matches("Run plan.lua", select(2, nodes:ask("n0", { type = "plan" })).text)
  end)
end)

describe("invariant 18: a Raft node that restarts alone with a changed `apply`", function()
  it("drops an entry that the group never committed", function()
    local bank = new_bank(sh)
    local leader = bank:roles()
    bank.nodes:isolate(leader)
    bank.nodes:ask(leader, { type = "deposit", amount = 5 }, 0.1)
    bank.nodes:kill(leader)
    bank.nodes:heal()
    bank.nodes:run(2)
    bank:start(leader, FEE)
    assert.matches(RIGHT .. "$", bank:roll(FEE))
  end)
end)

describe("invariant 19: a Raft script", function()
  local function restart(bank, edit)
    bank:stop("n0")
    pcall(bank.start, bank, "n0", edit)
    return bank:balances()
  end

  it("does not start on the data of another service, and leaves it intact", function()
    local bank = new_bank(sh, { nodes = 1, edit = 'name = "bank"' })
    for edit, why in pairs({ ['name = "shop"'] = 'is "shop"', ["name = nil"] = "has no name" }) do
      assert.equal("-", restart(bank, edit))
      assert.matches('data of the service "bank", and this script ' .. why, refusal(bank))
    end
    assert.equal("300", restart(bank))
  end)

  it("does not serve with an empty disk in the group of another service", function()
    local bank = new_bank(sh, { edit = 'name = "bank"' })
    bank.nodes:kill("n0")
    bank.nodes:file("n0", "raft.log", false)
    bank:start("n0", 'name = "shop"')
    assert.equal("- 300 300", bank:balances())
    assert.matches('runs the service "shop", but n1 runs "bank"', refusal(bank))
    bank:stop("n0")
    bank:start("n0")
    assert.equal(RIGHT, bank:balances())
  end)

  it("may give its data a name, and roll that back", function()
    local bank = new_bank(sh, { nodes = 1 })
    assert.equal("300", restart(bank, 'name = "bank"'))
    assert.equal("-", restart(bank, 'name = "shop"'))
    assert.equal("300", restart(bank))
  end)
end)
