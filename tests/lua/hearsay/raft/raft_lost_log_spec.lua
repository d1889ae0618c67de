-- Nodes that restart without their log, or with a copy of it.

local sh = dofile("tests/helpers/shell.lua").open(teardown)
local new_bank = dofile("tests/lua/hearsay/raft/raft_bank.lua")

-- The leader and one follower commit a deposit. `restart` then brings that follower back, while
-- only the node that lacks the deposit can reach it.
local function assert_keeps_deposit(bank, restart)
  local nodes, leader, follower, other = bank.nodes, bank:roles()
  nodes:isolate(other)
  bank:deposit(1, leader)
  nodes:heal()
  nodes:isolate(leader)
  nodes:kill(follower)
  restart(follower)
  nodes:run(3)
  assert.is_nil(nodes:ask(follower, { type = "read" }))
  nodes:heal()
  nodes:run(3)
  assert.equal("301 301 301", bank:balances())
end

local function quiet(setup)
  local bank = new_bank(sh, setup)
  bank.nodes:run(3)
  return bank
end

describe("invariant 9: a Raft follower rejoins before it votes", function()
  it("if it has no disk", function()
    local bank = quiet({ edit = "forgetful = true" })
    assert_keeps_deposit(bank, function(id) bank:start(id) end)
  end)

  for place, whose in pairs({ [2] = "its own", [3] = "another node's" }) do
    it("if it gets a copy of " .. whose .. " log", function()
      local bank = quiet()
      local copy = bank.nodes:file((select(place, bank:roles())), "raft.log")
      assert_keeps_deposit(bank, function(id)
        bank.nodes:file(id, "raft.log", copy)
        bank:start(id)
        bank.nodes:restart(id) -- it must not forget that the log is a copy
      end)
    end)
  end
end)

describe("a Raft group", function()
  it("does not wait for a dead node after a restart with its own logs", function()
    local bank = new_bank(sh)
    bank.nodes:kill(bank.ids)
    bank:start({ "n0", "n1" })
    assert.equal("300 300 -", bank:balances())
  end)

  it("serves a backup that is restored on every node", function()
    local bank = quiet()
    local copy = bank.nodes:file("n1", "raft.log")
    bank:deposit(1)
    bank.nodes:kill(bank.ids)
    for _, id in ipairs(bank.ids) do
      bank.nodes:file(id, "raft.log", copy)
      bank.nodes:file(id, "raft.stamp", false)
    end
    bank:start(bank.ids)
    assert.equal("300 300 300", bank:balances())
  end)

  it("stops, and says what to do, if a majority has lost its memory", function()
    local bank = quiet({ edit = "forgetful = true" })
    bank.nodes:kill({ "n1", "n2" })
    bank:start({ "n1", "n2" })
    bank.nodes:run(2)
    assert.equal("- - -", bank:balances())
    assert.matches("stop all nodes, and then start them", bank.nodes:log("n1"))
  end)
end)
