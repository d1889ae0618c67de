-- The last screen of challenge.

local summary = require "sim.grade.summary"
local verdicts = require "sim.show.verdict"

it("a challenge whose seeds were interrupted does not count as passed", function()
  local graded = {
    { task = { name = "1" }, is_passed = true, doubts = {},
      verdict = verdicts.new("UNKNOWN", "interrupted", "interrupted") },
    { task = { name = "2" }, is_passed = false, doubts = {},
      verdict = verdicts.new("INVALID", "history", "1 id twice") },
  }
  assert.matches("\n0 of 2 passed; 1 could not be judged.\n",
    summary({ graded = graded, light = {} }, {}))
end)
