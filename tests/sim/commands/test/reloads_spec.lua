-- #full
-- The simulator's trial of a Raft script's `save` and `load`, as the commands show it.

local shell = dofile("tests/helpers/shell.lua")

local SCRIPT = [[
local node = require "hearsay"
local last = 0
local group = require("hearsay.raft").start {
  apply = function() last = last + %d return last end,
  save = function() return { %s } end,
  load = function(saved) last = saved.last or 0 end,
}
node.on("generate", function()
  local id, err = group:change({})
  return id and { type = "generate_ok", id = id }, err
end)
]]

describe("a trial of `save` and `load`", function()
  local sh = shell.open(teardown)

  local function output(command, step, saved)
    local path = sh:write("ids.lua", SCRIPT:format(step, saved))
    return (sh:run(("%s/sim %s %s --node-count 1 --time-limit 1"):format(sh.root, command, path))
      .out:gsub("%s+", " "))
  end

  it("is in the story and the replay of a run that fails through it", function()
    local TRIAL = "`save` and `load` at n0, after entry 2: `save` returns {}. That lacks `last`"
    local story = output("shrink", 1, "")
    assert.matches(TRIAL, story, 1, true)
    assert.matches("Maelstrom cannot produce this exact run: it has no early trial", story)
    assert.matches(TRIAL, output("replay --full", 1, ""), 1, true)
  end)

  it("is folded if the run also fails without it", function()
    local story = output("shrink", 0, "last = last")
    assert.not_matches("tries `save`", story)
    assert.matches("can%salso%shappen%sunder%sMaelstrom", story)
  end)
end)
