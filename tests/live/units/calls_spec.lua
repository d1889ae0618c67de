local calls = require "live.calls"

describe("the calls of a program to outside services", function()
  it("are remembered for as long as a script can wait for them, and no longer", function()
    local made = calls.new()
    assert.is_false(made:has(1))
    for msg_id = 1, 500000 do
      made:add(msg_id)
    end
    assert.same({ true, true, false }, { made:has(1), made:has(500000), made:has(500001) })
    made:add(500001)
    assert.same({ false, true, true }, { made:has(250000), made:has(250001), made:has(500001) })
  end)
end)
