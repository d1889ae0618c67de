-- #servers
-- The next steps that `new` prints for real servers run, see
-- tests/sim/commands/all_commands/next_steps_spec.lua.

local next_steps = dofile("tests/helpers/next_steps.lua")
local shell = dofile("tests/helpers/shell.lua")
local starters = dofile("tests/helpers/starters.lua")

describe("the next steps", function()
  for _, name in ipairs(starters.under(shell.output("./sim new"), "Real servers")) do
    it("of new " .. name .. " run", function()
      assert.matches("\nhearsay explore ", next_steps.follow("hearsay new " .. name, 2))
    end)
  end
end)
