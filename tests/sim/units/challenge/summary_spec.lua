-- The last screen of challenge.

local summary = require "sim.challenge.summary"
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

it("the row of a missed limit keeps its figures, where another row is cut", function()
  local cause = "too many messages for challenge 3e: messages per operation 55.3 (limit 20)"
  local function row(kind)
    local result = { task = { name = "3e" }, verdict = verdicts.new("INVALID", kind, cause) }
    return (require("sim.challenge.show").row(result, { width = 60 }, true):gsub("%s+", " "))
  end
  assert.matches(cause, row("over the limits"), 1, true)
  assert.not_matches("limit 20", row("history"))
end)

it("the only row on a terminal says that a challenge with a long warning has passed", function()
  local result = { task = { name = "3e" },
    verdict = verdicts.new("DOUBT", "doubt", "with partitions: " .. ("a value lost; "):rep(30)) }
  local row = require("sim.challenge.show").row(result, { width = 80 }, false)
  assert.matches("3e Passed, with warnings: with partitions: [^\n]*\n$", row)
end)
