local drains = dofile("lua/live/drain.lua")

describe("a drain of live", function()
  -- Drains for up to 9 s from time 0. Returns when the input was closed, and when it was over.
  local function run(idle_from, second_signal_at)
    local drain, closings = drains.new(0, 9), {}
    for now = 0, 20, 0.125 do
      local process = { close_input = function() table.insert(closings, now) end }
      if now == second_signal_at then
        drain:hurry(now)
      end
      if drain:advance(now, process, math.min(now, idle_from)) then
        return { closings, now }
      end
    end
  end

  it("invariant 8: closes the input of a busy program at the limit, and ends 1 s later", function()
    assert.same({ { 9 }, 10 }, run(math.huge))
  end)

  it("closes the input after a third of the limit without a message", function()
    assert.same({ { 5 }, 6 }, run(2))
  end)

  it("closes the input at a second signal, unless that comes at once", function()
    assert.same({ { 1 }, 2 }, run(math.huge, 1))
    assert.same({ { 9 }, 10 }, run(math.huge, 0.125))
  end)

  it("is over when the program has ended", function()
    assert.is_true(drains.new(0, 9):advance(0, nil, 0))
  end)
end)
