-- #slow
-- A sweep needs no memory for the numbers that it has not reached.

local machine = require "hearsay.machine"

describe("a sweep of 2^60 numbers", function()
  for _, is_eager in ipairs({ false, true }) do
    it("hands over each once" .. (is_eager and ", eagerly" or ""), function()
      local seen, count, wrong = {}, 0, nil
      machine.sweep({ module = "tests.lua.fixtures.sweep_module", argument = "return tostring",
        first = 1, count = 1 << 60, threads = 2, is_eager = is_eager }, function(number, text)
        if number then
          count = count + 1
          local is_right = text == tostring(number) and not seen[number]
          wrong, seen[number] = not (is_right and (is_eager or number == count)) and number, true
        end
        return wrong or count == 70000
      end)
      assert.same({ 70000, false }, { count, wrong })
    end)
  end
end)
