-- #slow
-- ./sim challenge: our own solutions pass.

local batch = require "sim.batch"
local challenges = require "sim.options.challenges"
local json = require "hearsay.json"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local options = require "sim.options"
local shell = dofile("tests/helpers/shell.lua")

describe("./sim challenge", function()
  local sh = shell.open(teardown)

  it("knows Maelstrom's other workloads", function()
    for _, task in ipairs(challenges.others) do
      local ran = sh:run(("%s/sim challenge %s challenges/%s.lua --seeds 1 --json")
        :format(sh.root, task.name, task.script), { cwd = sh.folder })
      local result = json.decode(ran.out).challenges[1]
      assert.same({ task.name, true, {} }, { result.name, result.passed, result.doubts })
    end
  end)

  -- tests/challenges has longer runs of the solutions in the landing check.
  for tier, more in pairs({ [", in a short run"] = "--time-limit 2", [" #full"] = "" }) do
    it("is passed by each of our solutions" .. tier, function()
      local lines = {}
      for i, task in ipairs(challenges.tasks) do
        lines[i] = kinds.command_words(("challenges/%s.lua %s %s"):format(task.script, task.options,
          more))
      end
      for i, outcome in ipairs(batch.run(lists.map(lines, options.describe))) do
        assert(outcome.valid == true, challenges.tasks[i].name)
      end
    end)
  end
end)
