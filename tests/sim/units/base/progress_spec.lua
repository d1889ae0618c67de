-- The progress of a long command: a bar that fits the terminal, lines in a log.

local progress = require "sim.base.progress"

describe("progress", function()
  local written, now

  -- A terminal with so many columns, or a log without them; its clock is `now`.
  local function world(columns)
    written, now = {}, 100
    return { columns = columns, now = function() return now end,
      write = function(text) written[#written + 1] = text end }
  end

  it("is a bar and a sentence on a terminal, and disappears", function()
    local shown = progress.new("seeds", 2000, world(100))
    shown:clear()
    shown:step(500, "3 invalid")
    shown:step(2001)
    shown:clear()
    shown:clear()
    assert.same({ "\r[#######.......................] 500 of 2,000 seeds, 3 invalid\27[K",
      "\r[" .. ("#"):rep(30) .. "] 2,001 of 2,000 seeds\27[K", "\r\27[K" }, written)
    progress.new("run", nil, world(80)):step(7, "3 nodes")
    assert.equal("\rrun 7, 3 nodes\27[K", written[1])
  end)

  it("fits the terminal, with room for ^C", function()
    for columns = 12, 100 do
      progress.new("seeds", 100000, world(columns)):step(12345, "10 invalid, 3 unknown")
      local text = written[1]:match("^\r(.*)\27%[K$")
      assert(#text + #"^C" < columns, text)
      assert.equal(columns >= 62, text:find("[", 1, true) ~= nil)
    end
  end)

  it("leaves out an estimate that has grown", function()
    local shown = progress.new("seeds", 100, world())
    for s, done in ipairs({ 50, 50, 90 }) do
      now = 100 + 30 * s
      shown:step(done)
    end
    assert.same({ "50 of 100 seeds, 30 s left\n", "50 of 100 seeds\n",
      "90 of 100 seeds, 10 s left\n" }, written)
  end)

  it("is a line every thirty seconds in a log, with the time left", function()
    local shown = progress.new("seeds", 1000, world())
    for s = 1, 75 do
      now = 100 + s
      shown:step(s * 10, "0 invalid")
      shown:step(s * 10, "0 invalid")
    end
    shown:clear()
    assert.same({ "300 of 1,000 seeds, 0 invalid, 70 s left\n",
      "600 of 1,000 seeds, 0 invalid, 40 s left\n" }, written)
  end)
end)
