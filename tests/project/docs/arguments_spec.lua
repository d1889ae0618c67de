-- #slow
-- No function of the reference ignores an argument or an option.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")
local worlds = require "hearsay.world"

local sh = shell.open(teardown)

local SCRIPT = "tests/project/docs/wrong_calls.lua"

describe("a surplus argument or an unknown option raises in every function", function()
  it("of a simulated node", function()
    local world <close> = worlds.new({ seed = 1, no_sandbox = true })
    assert(world:add_node("n0", { SCRIPT, sh.folder .. "/result.json" }))
    local result = json.decode(shell.read(sh.folder .. "/result.json"))
    assert.same({}, result.faults)
    assert.is_true(result.checked > 200)
  end)

  it("of the simulator", function()
    local result = dofile(SCRIPT)(false)
    assert.same({}, result.faults)
    assert.is_true(result.checked > 40)
  end)
end)
