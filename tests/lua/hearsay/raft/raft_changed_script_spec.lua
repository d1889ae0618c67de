-- #slow
-- Deployments of a changed script to a cluster that has acknowledged a balance of 300.

local sh = dofile("tests/helpers/shell.lua").open(teardown)
local new_bank = dofile("tests/lua/hearsay/raft/raft_bank.lua")

local RIGHT, HARMLESS, FEE = "300 300 300", "note = 1", "fee = 1"
local ALWAYS_RIGHT = ("%s, %s, %s"):format(RIGHT, RIGHT, RIGHT)
local SWITCHED = "- 300 300, - - 300, " .. RIGHT
local CANARY, OUTVOTED = "fee = 1, above = 500", "another state than the majority after"

-- A cluster whose writes have paused.
local function quiet(setup)
  local bank = new_bank(sh, setup)
  bank:balances()
  bank.nodes:run(2.5)
  return bank
end

describe("a harmless edit of a Raft script stops no node", function()
  for _, saves in ipairs({ "numbered", "sum", "set", "cache" }) do
    local setup = { edit = ("saves = %q"):format(saves), rows = 30 }

    it("node by node, if `save` adds: " .. saves, function()
      local bank = quiet(setup)
      assert.equal(ALWAYS_RIGHT, bank:roll(HARMLESS))
      assert.equal(0, bank:count(OUTVOTED))
    end)

    it("after a crash of all nodes, if `save` adds: " .. saves, function()
      local bank = quiet(setup)
      bank.nodes:kill(bank.ids)
      bank:start(bank.ids, HARMLESS)
      assert.equal(RIGHT, bank:balances())
    end)
  end

  for _, edit in ipairs({ 'loads = "default"', 'saves = "time"' }) do
    it("node by node while clients write, if it " .. edit, function()
      local bank = quiet({ edit = edit })
      for i, id in ipairs(bank.ids) do
        bank:roll(HARMLESS, { id })
        for _ = 1, 4 do
          bank:deposit(25, id)
          bank.nodes:run(1)
        end
        assert.equal(RIGHT:gsub("3", 3 + i), bank:balances())
      end
    end)

    it("after all nodes stop right after a write, if it " .. edit, function()
      local bank = quiet({ edit = edit })
      bank:deposit(100)
      bank:stop(bank.ids)
      bank:start(bank.ids, HARMLESS)
      assert.equal("400 400 400", bank:balances())
    end)
  end

  for _, ids in ipairs({ { "n0" }, { "n1", "n2" } }) do
    it(("if %d of them crash right after a write"):format(#ids), function()
      local bank = new_bank(sh)
      bank.nodes:kill(ids)
      bank:start(ids, HARMLESS)
      assert.equal(RIGHT, bank:balances())
    end)
  end

  it("if it runs alone with a cache", function()
    local bank = quiet({ nodes = 1, edit = 'saves = "cache"' })
    bank.nodes:kill("n0")
    bank:start("n0", HARMLESS)
    assert.equal("300", bank:balances())
  end)
end)

describe("a change of `save` or `load`", function()
  it("may add a default, and go back and forth", function()
    local bank, balance = quiet(), 300
    for _, edit in ipairs({ 'loads = "limit"', "", 'loads = "limit"', "" }) do
      bank:roll(edit)
      balance = balance + 1
      assert.equal(balance, bank:deposit(1))
      bank.nodes:run(5)
      assert.equal((RIGHT:gsub("300", balance)), bank:balances())
    end
  end)

  it("may replace both by a map", function()
    local bank = quiet({ edit = 'saves = "balance"' })
    assert.equal(SWITCHED, bank:roll('saves = "map"'))
    assert.equal(0, bank:count("states differ"))
  end)
end)

describe("a new version of a Raft script", function()
  it("can be rehearsed alone on the copy of a running node's log", function()
    local copy, trial = quiet().nodes:file("n1", "raft.log"), new_bank(sh, { nodes = 1 })
    trial:deposit(5)
    trial.nodes:kill("n0")
    trial.nodes:file("n0", "raft.log", copy)
    trial.nodes:file("n0", "raft.stamp", false)
    trial:start("n0", "version = 1")
    assert.same({ "300", 1 }, { trial:balances(), trial:count("upgraded the state") })
  end)

  it("can correct an `upgrade` that has failed", function()
    local bank = quiet()
    bank:roll("version = 1, slips = true", { "n0", "n1" })
    bank:deposit(100)
    assert.equal("- - -", bank:roll("version = 1, slips = true", { "n2" }))
    bank:stop(bank.ids)
    bank:start(bank.ids, "version = 1, " .. FEE) -- the correction may change `apply` too
    assert.equal("400 400 400", bank:balances())
  end)

  it("may change the data in `load`", function()
    local bank = quiet()
    assert.equal(SWITCHED, bank:roll('version = 1, loads = "default"'))
    assert.equal(0, bank:count(OUTVOTED))
  end)
end)

describe("a changed `apply` keeps the acknowledged balance", function()
  it("node by node", function()
    assert.equal(SWITCHED, new_bank(sh):roll(FEE))
  end)

  it("if all nodes stop while clients write", function()
    for seed = 1, 8 do
      local bank, highest, is_open = new_bank(sh, { seed = seed }), 300, true
      local function keep_writing(client, id)
        client:request(id, { type = "deposit", amount = 100 }, 1, function(reply)
          highest = math.max(highest, reply and reply.balance or 0)
          if is_open and reply then
            keep_writing(client, id)
          end
        end)
      end
      for _ = 1, 4 do
        keep_writing(bank.nodes.cluster:client(), (bank:roles()))
        bank.nodes:run(0.0013)
      end
      bank.nodes:run(0.05)
      bank:stop(bank.ids)
      is_open = false
      bank:start(bank.ids, "fee = 100") -- so a deposit that is applied now adds nothing
      bank.nodes:run(10)
      local balances = bank:balances()
      local balance = tonumber(balances:match("^(%d+) %1 %1$") or "0")
      assert.is_true(highest > 300 and balance >= highest, ("%s of %d"):format(balances, highest))
    end
  end)

  for name, setup in pairs({ ["three nodes"] = {}, ["nodes with a timer"] = { edit = "ticks = 1" },
    ["one node"] = { nodes = 1 }, ["one node with 300 kB"] = { nodes = 1, rows = 12000 } }) do
    local right = setup.nodes and "300" or RIGHT

    it("after a stop right after the write, of " .. name, function()
      local bank = new_bank(sh, setup)
      bank:stop(bank.ids)
      bank:start(bank.ids, FEE)
      assert.equal(right, bank:balances())
    end)

    it("after a crash soon after the write, of " .. name, function()
      local bank = quiet(setup)
      bank:deposit(0)
      bank.nodes:run(2.5)
      bank.nodes:kill(bank.ids)
      bank:start(bank.ids, FEE)
      assert.equal(right, bank:balances())
    end)
  end

  it("after a rollback, if all nodes had crashed before their checkpoint", function()
    local bank = new_bank(sh)
    bank.nodes:run(0.3)
    bank:deposit(0)
    bank.nodes:kill(bank.ids)
    bank:start(bank.ids, FEE)
    assert.equal("- - -", bank:balances())
    bank:stop(bank.ids)
    bank:start(bank.ids)
    assert.equal(RIGHT, bank:balances())
  end)
end)

describe("a canary whose `apply` differs for later entries", function()
  local function benched()
    local bank = quiet()
    bank:roll(CANARY, { "n0" })
    bank:deposit(1000)
    bank:deposit(1000)
    assert.equal("- 2300 2300", bank:balances())
    return bank
  end

  it("says what it waits for, and serves after a rollback", function()
    local bank = benched()
    assert.matches("waits until all running nodes have its script.*that of bank.lua",
      select(2, bank.nodes:ask("n0", { type = "read" })).text)
    assert.equal("2300 2300 2300", bank:roll("", { "n0" }))
  end)

  it("serves once the deployment has reached all nodes", function()
    local bank = benched()
    assert.equal("- - 2300, 2300 2300 2300", bank:roll(CANARY, { "n1", "n2" }))
    assert.same({ 3299, 0 }, { bank:deposit(1000), bank:count(OUTVOTED) })
  end)

  it("does not keep the others from electing a leader", function()
    local bank = benched()
    bank.nodes:isolate("n1")
    bank.nodes:run(2)
    bank:deposit(1, "n2")
    bank.nodes:kill("n2") -- only the canary has the last entry
    bank.nodes:heal()
    bank.nodes:run(5)
    assert.equal(2302, bank:deposit(1, "n1"))
  end)
end)

describe("invariant 14: a script whose `load` changes the data", function()
  for loads, field in pairs({ drops = "rows", forgets = "balance" }) do
    local edit = ("loads = %q"):format(loads)

    it("does not serve on the first node, and says why: " .. loads, function()
      local bank = quiet({ rows = 2 })
      assert.equal("- 300 300", bank:roll(edit, { "n0" }))
      assert.matches(('in the field "%s".*raise `version`'):format(field),
        select(2, bank.nodes:ask("n0", { type = "read" })).text)
      assert.equal(RIGHT, bank:roll("", { "n0" }))
    end)

    it("keeps its own snapshot for a corrected script: " .. loads, function()
      local bank = quiet({ rows = 2, edit = edit })
      bank:stop(bank.ids)
      bank:start(bank.ids)
      assert.equal(3, bank:count(('in the field "%s". raft.rescue has a copy'):format(field)))
      bank:stop(bank.ids)
      bank:start(bank.ids, "loads = false")
      assert.equal(RIGHT, bank:balances())
    end)

    it("leaves the data intact if all nodes run it: " .. loads, function()
      local bank = quiet({ rows = 2 })
      for _ = 1, 2 do
        bank:stop(bank.ids)
        bank:start(bank.ids, edit)
        assert.equal("- - -", bank:balances())
      end
      bank:stop(bank.ids)
      bank:start(bank.ids)
      assert.equal(RIGHT, bank:balances())
    end)
  end
end)

describe("a Raft node takes no checkpoint", function()
  local function saved(bank)
    return bank.nodes:ask("n0", { type = "look" }).saved
  end

  it("while changes keep coming", function()
    local bank = new_bank(sh, { nodes = 1, edit = 'saves = "map"' })
    for _ = 1, 10 do
      bank:deposit(1)
      bank.nodes:run(0.5)
    end
    assert.equal(0, saved(bank))
  end)

  it("beyond its budget, unless it stops", function()
    local bank = quiet({ nodes = 1, rows = 50000 })
    local first = saved(bank)
    bank:deposit(1)
    bank.nodes:run(5)
    assert.equal(first, saved(bank))
    bank:stop("n0")
    bank:start("n0")
    assert.equal(first + 1, saved(bank))
  end)
end)
