-- #slow
-- No function of the reference ignores an argument or an option.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local SCRIPT = "tests/project/docs/wrong_calls.lua"

describe("a surplus argument or an unknown option raises in every function", function()
  it("of a node", function()
    local result = json.decode(shell.output(("./node %s node </dev/null"):format(SCRIPT)))
    assert.same({}, result.faults)
    assert.is_true(result.checked > 200)
  end)

  it("of the simulator", function()
    local result = dofile(SCRIPT)(false)
    assert.same({}, result.faults)
    assert.is_true(result.checked > 40)
  end)
end)
