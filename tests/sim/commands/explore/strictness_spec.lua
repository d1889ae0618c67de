-- #full
-- For each of our faulty nodes, `explore --challenge` is at least as strict as `challenge`.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local CHALLENGES = { broadcast = "3c", counter = "4", g = "g-set", kafka = "5b", lin = "lin-kv",
  raft = "lin-kv", txn = "6c", unique = "2" }
local MODULES = { kafka_logs = true, txn_db = true }

describe("explore --challenge is no milder than challenge", function()
  local sh = shell.open(teardown)

  for name in sh:run("ls tests/sim/broken").out:gmatch("([%w_]+)%.lua") do
    local challenge = not MODULES[name] and CHALLENGES[name:match("%a+")]
    if challenge then
      it("for " .. name, function()
        local rest = ("%s tests/sim/broken/%s.lua --seeds 1 --threads 1"):format(challenge, name)
        local ran = sh:run("./sim explore --json --no-shrink --challenge " .. rest)
        local found = assert(json.decode(ran.out), ran.err)
        if ran.status ~= 1 then
          local graded = sh:run("./sim challenge " .. rest)
          assert.not_equal(1, graded.status, graded.out)
          assert.is_true(found.doubt ~= nil or not graded.out:find("Warning: "), graded.out)
        end
      end)
    end
  end
end)
