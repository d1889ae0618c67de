-- #slow
-- A node whose state differs from the majority's. SEEDS in the environment runs more seeds.

local sh = dofile("tests/helpers/shell.lua").open(teardown)
local new_bank = dofile("tests/lua/hearsay/raft/raft_bank.lua")
local randoms = require "hearsay.random"

local OUTVOTED = "another state than the majority after"

local function await_verdict(bank)
  for _ = 1, 3000 do
    bank.nodes:run(0.01)
    if bank:count(OUTVOTED) > 0 then
      return
    end
  end
  error("no node was outvoted")
end

describe("invariant 13: a damaged Raft node", function()
  for place, role in ipairs({ "leader", "follower" }) do
    for _, edit in ipairs({ "forgetful = false", "forgetful = true" }) do
      it(("is repaired as a %s, with %s"):format(role, edit), function()
        local bank = new_bank(sh, { edit = edit })
        local victim = select(place, bank:roles())
        bank.nodes:run(3)
        bank.nodes:ask(victim, { type = "damage" })
        await_verdict(bank)
        assert.equal(300, bank.nodes:ask(victim, { type = "read" }).balance)
        assert.equal("300 300 300", bank:balances())
        assert.equal(edit == "forgetful = false",
          (bank.nodes:file(victim, "raft.rescue") or ""):find('balance\\":7', 1, true) ~= nil)
      end)
    end
  end

  it("remembers its verdict in a restart", function()
    local bank = new_bank(sh)
    local _, victim, other = bank:roles()
    bank.nodes:ask(victim, { type = "damage" })
    bank:deposit(0) -- so a checkpoint has the damage
    await_verdict(bank)
    bank.nodes:run(0.005) -- enough for a sync, but not for the next heartbeat
    bank.nodes:kill(bank.ids)
    bank:start({ victim, other }) -- without a majority of equal states
    assert.equal(300, bank.nodes:ask(victim, { type = "read" }).balance)
    assert.equal(1, bank:count(OUTVOTED))
  end)

  it("cannot outvote a right node together with a copy of its state", function()
    local bank = new_bank(sh)
    local leader, copier, right = bank:roles()
    bank.nodes:ask(leader, { type = "damage" })
    bank:deposit(0)
    bank.nodes:run(2.5)
    assert.equal(0, bank:count(OUTVOTED))
    bank:stop(leader)
    bank.nodes:kill({ copier, right })
    bank.nodes:file(copier, "raft.log", false)
    bank:start(bank.ids)
    bank.nodes:run(25)
    assert.equal(300, bank.nodes:ask(right, { type = "read" }).balance)
    assert.not_matches(OUTVOTED, bank.nodes:log(right))
  end)

  for seed = 1, tonumber(os.getenv("SEEDS")) or 6 do
    it("loses no write if faults hit its repair, with seed " .. seed, function()
      local random = randoms.stream(seed, "faults")
      local bank = new_bank(sh, { seed = seed, nodes = seed % 3 == 0 and 5 or 3 })
      local nodes, least, most = bank.nodes, 300, 300
      local function pick(list) return list[random:upto(#list)] end
      local function load(seconds)
        for _ = 0, seconds // 0.1 do
          most = most + 1
          nodes.cluster:client():request(pick(bank.ids), { type = "deposit", amount = 1 }, 3,
            function(reply) least = least + (reply and 1 or 0) end)
          nodes:run(0.1)
        end
      end
      nodes:run(18)
      nodes:ask(pick(bank.ids), { type = "damage" })
      bank:deposit(0)
      await_verdict(bank)
      for _ = 1, 4 do
        load(0.3 * random:unit())
        local id = pick(bank.ids)
        pick({ function() nodes:restart(id) end, function() nodes:restart(bank.ids) end,
          function()
            nodes:isolate(id)
            load(1.5)
            nodes:heal()
          end })()
      end
      nodes:run(8)
      local balance = bank:deposit(0)
      assert.is_true(least <= balance and balance <= most)
      assert.equal((balance .. " "):rep(#bank.ids), bank:balances() .. " ")
    end)
  end
end)

describe("an unchanged Raft script fails no request", function()
  for saves, most_repairs in pairs({ sum = 0, numbered = 0, cache = 4 }) do
    it("if `save` adds: " .. saves, function()
      local bank = new_bank(sh, { edit = ("saves = %q"):format(saves), rows = 30 })
      for i = 1, 130 do
        assert.equal(300 + i, bank:deposit(1))
        assert.equal(300 + i, assert(bank.nodes:ask("n0", { type = "read" })).balance)
        bank.nodes:run(0.4)
      end
      assert.is_true(bank:count(OUTVOTED) <= most_repairs)
    end)
  end
end)
