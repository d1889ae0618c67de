-- #slow
-- #split full 2
local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

describe("once memory is back, without a restart,", function()
  local sh = shell.open(teardown)

  local function check(script, first, last)
    for seed = first, last do
      local command = ("./sim test challenges/%s --node-count 3 --rate 30 --time-limit 6 "
        .. "--latency 10 --nemesis tests/challenges/low_memory_only.lua --nemesis-interval 1 "
        .. "--recovery 30 --seed %d --json --no-report --store %s")
        :format(script, seed, sh:path("store"))
      assert.equal("valid", json.decode(shell.output(command))["verdict-record"].kind, command)
    end
  end

  for _, script in ipairs({ "broadcast_3c.lua", "broadcast_3d.lua", "broadcast_3e.lua",
    "broadcast_3e.lua durable=true", "broadcast_3e.lua topology=ring",
    "kafka_5b.lua --concurrency 2n --converge", "g_counter_4.lua -w g-counter",
    "lin_kv.lua durable=true -w lin-kv --concurrency 2n" }) do
    it(script .. " recovers", function() check(script, 1, 1) end)
    it(script .. " recovers in many seeds #full", function() check(script, 2, 40) end)
  end
end)

describe("the fault low-memory", function()
  local sh = shell.open(teardown)

  it("says which nodes it has restarted", function()
    local command = "./sim test challenges/broadcast_3e.lua --time-limit 3 --rate 200 --store "
      .. sh:path("store") .. " --faults low-memory:n1@0-3 --verbose "
    assert.matches("; then n1%s+restarted", shell.output(command .. "durable=true"))
    assert.not_matches("restarted", shell.output(command .. "durable=false"))
  end)
end)
