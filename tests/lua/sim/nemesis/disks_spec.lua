-- Faults of disks in whole runs. tests/native/disks_spec.lua has their rules.

local kinds = require "sim.base.kinds"
local schedule = require "sim.nemesis.schedule"
local sorted = require "hearsay.sorted"
local trial = require "sim.run.trial"

local KAFKA = "challenges/variants/kafka_5c_durable.lua --rate 20 --time-limit 4 --strict --seed 2 "

local function run(line)
  return assert(trial.of(kinds.command_words(KAFKA .. line), "test"))
end

describe("faults of disks", function()
  it("damage only a minority of the nodes, which lose nothing", function()
    for count, minority in pairs({ [2] = 0, [3] = 1, [5] = 2 }) do
      local result = run("--nemesis flip-bit,cut-file --nemesis-interval 0.2 --node-count "
        .. count)
      local is_damaged = {}
      for _, window in ipairs(result.faults) do
        for _, id in ipairs(window.struck) do
          is_damaged[id] = true
        end
      end
      assert.equal(minority, #sorted.keys(is_damaged))
      assert.is_true(result.decision.valid)
    end
  end)

  it("repeat when the call and the nodes that they drew are named", function()
    local drawn = run("--faults disk-error@1-2")
    local named = run(("--faults disk-error=%s:%s@1-2"):format(drawn.fault_origins[1].kind,
      table.concat(drawn.faults[1].struck, "+")))
    assert.is_true(drawn.faults[1].effects > 0)
    assert.equal(drawn.fingerprint, named.fingerprint)
  end)

  it("list the valid calls for an unknown one", function()
    assert.same({ nil, "disk-error=read: expected one of write, sync" },
      { schedule.parse("disk-error=read@1-2") })
  end)
end)
