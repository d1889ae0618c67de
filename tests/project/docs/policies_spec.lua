-- #slow
-- The page on policies shows an edit under watch, which simulator_spec.lua cannot run.

local changes = require "sim.show.changes"
local isolation = dofile("tests/helpers/isolation.lua")
local kinds = require "sim.base.kinds"
local parser = require "sim.options.parser"
local shell = dofile("tests/helpers/shell.lua")
local watch = require "sim.commands.watch"

local text = shell.read("lua/docs/policies.md")

describe("the page on policies", function()
  -- The run before and after the edit, as watch shows them.
  it("shows what the edit changes", function()
    if isolation.obstacle() then
      return pending(isolation.obstacle())
    end
    local shown = text:match("```lua\n.-```\n.-```\n(.-)```")
    local args = text:match("\nhearsay watch (broadcast_3d.lua [^\n]*)")
    local script = shell.read("challenges/broadcast_3d.lua")
    local edited, edits = script:gsub("parameters%(policies%.hub,", "parameters(policies.direct,")
    assert.equal(1, edits)
    local path = os.tmpname() .. ".lua"
    finally(function() os.remove(path) end)
    local function run(source)
      shell.write(path, source)
      local words = kinds.command_words((args:gsub("^%S+", path)))
      return watch.run(assert(parser.parse(words, parser.RUN)))
    end
    local printed = changes.render(run(script), run(edited), { is_terminal = true })
    local at = 1
    for line in shown:gmatch("[^\n]+") do
      if line ~= "..." then
        local _, stop = printed:find(line, at, true)
        at = assert(stop, ("no line %q in\n%s"):format(line, printed))
      end
    end
  end)

  it("shows the policy's lines as they are in the script", function()
    local lines = text:match("```lua\n(local policies = .-)```")
    assert.is_truthy(shell.read("challenges/broadcast_3d.lua"):find(lines, 1, true))
  end)
end)
