-- #slow
-- The evidence of a checker is a witness: those operations alone fail the same checker.

local bench = dofile("tests/helpers/bench.lua")
local linearizable = require "sim.checkers.linearizable"
local lists = require "sim.base.lists"
local model = dofile("tests/sim/units/checkers/register_model.lua")
local randoms = require "hearsay.random"
local sorted = require "hearsay.sorted"
local txn = require "sim.checkers.txn"
local witness = require "sim.diagnosis.witness"

local function witness_of(history, case)
  return lists.map(witness.places(case, witness.finder(history)), function(place)
    return history[place]
  end)
end

describe("the witness of a register", function()
  -- Returns a linearizable history, and one of its operations that passes a test.
  local function draw(seed, test)
    local random = randoms.stream(seed, "witness")
    local ops = model.history(random, { operations = 60, workers = 1 + random:upto(4), values = 4,
      unknown = seed % 3 / 10 })
    return ops, random:shuffle(lists.filter(ops, test))[1] or {}
  end

  it("fails alone, and only because of the operation that it blames", function()
    local count, size = 0, 0
    for seed = 1, 500 do
      local ops, read = draw(seed, function(op) return op.f == "read" and op.outcome == "ok" end)
      read.result = ((read.result or 0) + 1) % 4
      local case = linearizable.check(ops)["worst-failures"][1]
      if case then
        local alone = witness_of(ops, case)
        count, size = count + 1, size + #alone
        assert.same(case.op, linearizable.check(alone)["worst-failures"][1].op, seed)
        assert.is_true(#alone > 8 or not model.has_order(alone), seed)
        assert.is_true(lists.contains(alone, read), seed)
      end
    end
    assert.is_true(count > 150 and size < 8 * count, count .. " " .. size)
  end)

  it("fails alone if a failed operation has seen the wrong thing", function()
    local count = 0
    for seed = 1, 300 do
      local ops, op = draw(seed, function(of) return of.f ~= "write" and of.outcome == "ok" end)
      op.outcome, op.result = "fail", nil
      op.error = { name = op.f == "cas" and "precondition_failed" or "key_does_not_exist" }
      local case = linearizable.check(ops).contradictions[1]
      if case then
        local alone = witness_of(ops, case)
        local result = linearizable.check(alone)
        assert.is_truthy(result.failures[1] or result.contradictions[1], seed)
        count = count + 1
      end
    end
    assert.is_true(count > 100, count)
  end)
end)

describe("the witness of an anomaly of transactions", function()
  -- A store that now and then waits between steps, reads an old state, or refuses what it has done.
  local SLOPPY = [[
    local states = {}
    node.on("txn", function(msg)
      for _, step in ipairs(msg.body.txn) do
        local all = states[step[2] ] or { json.null }
        states[step[2] ] = all
        local seen = all[math.max(1, #all - (node.random(12) == 1 and 1 or 0))]
        if step[1] == "r" then
          step[3] = seen
        elseif step[1] == "w" then
          table.insert(all, step[3])
        else
          table.insert(all, { table.unpack(all[2] and all[#all] or {}) })
          table.insert(all[#all], step[3])
        end
        if node.random(6) == 1 then node.sleep(0.02) end
      end
      if node.random(40) == 1 then return nil, errors.new("abort") end
      return { type = "txn_ok", txn = msg.body.txn }
    end)
  ]]

  for workload, is_list in pairs({ ["txn-list-append"] = true, ["txn-rw-register"] = false }) do
    it("shows it alone, in " .. workload, function()
      local seen = {}
      for seed = 1, 12 do
        local history = bench.run(SLOPPY, ("-w %s --node-count 1 --concurrency 5 --rate 100 "
          .. "--time-limit 1 --key-count 3 --seed %d"):format(workload, seed)).history
        for _, name in ipairs({ "strict-serializable", "serializable", "read-atomic" }) do
          local options = { consistency_models = { name } }
          for anomaly, cases in pairs(txn.check(history, options, is_list).anomalies) do
            local alone = witness_of(history, cases[1])
            for i, op in ipairs(alone) do
              local steps = cases[1].witness[i].value
              alone[i] = setmetatable({ value = steps, result = steps }, { __index = op })
            end
            local result, title = txn.check(alone, options, is_list), seed .. " " .. anomaly
            assert.is_truthy(result.anomalies[anomaly]
              or result["valid?"] == false and not result["nothing-to-judge"], title)
            assert.equal(0, result["unwritten-count"], title)
            seen[anomaly] = true
          end
        end
      end
      assert.is_true(#sorted.keys(seen) >= 6, table.concat(sorted.keys(seen), " "))
    end)
  end
end)
