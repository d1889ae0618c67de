-- What a search says if time has decided. No recording can hold that, since it needs a slow run.

local options = require "sim.options"
local screen = require "sim.explore.search_screen"
local totals_of = require "sim.explore.totals"

-- Returns the end of a search, as one line.
local function shown(totals)
  local texts, stdout = {}, io.stdout
  local function write(_, text)
    table.insert(texts, text)
  end
  rawset(io, "stdout", { write = write })
  local is_done, why = pcall(screen.totals, totals, totals_of.verdict(totals),
    { run = options.describe({ "challenges/echo_1.lua" }), merge = true }, { workload = "echo" })
  rawset(io, "stdout", stdout)
  assert(is_done, why)
  return (table.concat(texts):gsub("%s+", " "))
end

describe("a search", function()
  local totals

  before_each(function()
    totals = totals_of.new({})
    totals_of.add(totals, 176, { is_slow = true, command = "./sim test mine.lua --seed 176" },
      { style = "random" })
    totals.seeds, totals["valid-count"], totals.operations = 200, 199, 5000
  end)

  it("names a seed that took too long, with its command", function()
    local text = shown(totals)
    assert.matches("Seed 176 took too long, and was stopped.", text, 1, true)
    assert.matches("To see why seed 176 took too long: ./sim test mine.lua --seed 176", text, 1,
      true)
    assert.not_matches("Not judged", text)
  end)

  it("says how long a thorough search would take", function()
    totals["seconds-needed"] = 96
    assert.matches("For 300 seeds, search for about 96 s: --for 96", shown(totals), 1, true)
  end)
end)
