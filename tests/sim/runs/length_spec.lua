-- #full
-- The work of `test` must grow in proportion to the length of a run, whether the run passes or
-- fails. We compare instructions and messages, so the results do not depend on the machine.
--
-- #split full 2

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")
local workloads = require "sim.workloads"

local SECONDS, FACTOR = 10, 8 -- the short run, and how much longer the long run is
local ALLOWED = 1.25 * FACTOR -- leaves room for sorting, and for chance
local OPTIONS = "--node-count 3 --rate 100 --concurrency 12 --latency 10 --seed 1"
local COMMITTED = "--consistency-models read-committed"
local PARTITIONS = " --nemesis partition --nemesis-interval 2"

-- Gives the same answer to every request of three workloads.
local STUBBORN = [[
local node = require "hearsay"
node.on("echo", function() return { type = "echo_ok", echo = "no" } end)
node.on("generate", function() return { type = "generate_ok", id = 1 } end)
node.on("members", function()
  return { type = "members_ok", alive = { node.id }, suspect = {}, dead = node.peers }
end)
]]

local function solution(name, options)
  return ("challenges/%s.lua %s"):format(name, options or "")
end

local function broken(name, options)
  return ("tests/sim/broken/%s.lua %s"):format(name, options or "")
end

describe("the work of a run grows in proportion to its length", function()
  local sh = shell.open(teardown)
  local stubborn = sh:write("stubborn.lua", STUBBORN)

  -- For each workload, a program that passes and a program that fails.
  local CASES = {
    echo = { solution("echo_1"), stubborn },
    ["unique-ids"] = { solution("unique_ids_2"), stubborn },
    broadcast = { solution("broadcast_3c", PARTITIONS), solution("broadcast_3b", PARTITIONS) },
    ["g-set"] = { solution("g_set"), broken("g_set_flood", PARTITIONS) },
    ["g-counter"] = { solution("g_counter_4"), broken("counter_fire_and_forget", PARTITIONS) },
    ["pn-counter"] = { solution("pn_counter"), broken("counter_fire_and_forget", PARTITIONS) },
    kafka = { solution("kafka_5c"), broken("kafka_apart") },
    ["lin-kv"] = { solution("lin_kv"), broken("lin_kv_apart") },
    ["txn-list-append"] = { solution("txn_list_append"), broken("txn_alone") },
    ["txn-rw-register"] = { solution("txn_6c", COMMITTED), broken("txn_alone") },
    membership = { "challenges/membership/swim.lua", stubborn },
  }

  -- A user's run does not read its store back, as a run under test does.
  local function work_of(workload, program, seconds, status)
    local ran = sh:run(("env -u HEARSAY_CHECK_STORE ./node --lua tests/sim/runs/counted.lua "
      .. "test %s -w %s %s --time-limit %d --store %s"):format(program, workload, OPTIONS, seconds,
      sh:path("store")))
    assert.equal(status, ran.status, ran.out .. ran.err)
    return { instructions = tonumber(ran.out:match("instructions (%d+)\n$")),
      messages = json.decode(sh:read("store/latest/results.json")).net.all["send-count"] }
  end

  for _, workload in ipairs(workloads.names) do
    for i, outcome in ipairs({ "passes", "fails" }) do
      it(("for a program of %s that %s"):format(workload, outcome), function()
        local program = assert(CASES[workload], "this spec has no programs for it")[i]
        local short = work_of(workload, program, SECONDS, i - 1)
        local long = work_of(workload, program, FACTOR * SECONDS, i - 1)
        for _, unit in ipairs({ "instructions", "messages" }) do
          local growth = long[unit] / short[unit]
          assert(growth < ALLOWED, ("the %s grew %.1f times"):format(unit, growth))
        end
      end)
    end
  end
end)
