local fields = require "sim.show.story.fields"
local json = require "hearsay.json"
local shortened = dofile("tests/sim/units/show/shortened.lua")

describe("a message beside its twin", function()
  local function words(own, other)
    return fields.describer({})({ kind = "m", body = { x = own } },
      { kind = "m", body = { x = other } })
  end

  it("names a field that it lacks", function()
    assert.equal("m {x.a=1, no x.b}", words({ a = 1 }, { a = 1, b = 2 }))
    assert.equal("m {no x}", words(nil, 1))
  end)

  it("does not call an object missing that is empty in one of them", function()
    assert.equal("m {x.a=1}", words({ a = 1 }, {}))
    assert.equal("m {x={}}", words({}, { a = 1 }))
  end)

  it("does not miss the fields of an inner message of another type", function()
    assert.equal('m {x.type="a"}', words({ type = "a" }, { type = "b", msgs = 1 }))
  end)
end)

describe("a long value", function()
  it("is cut between its entries", function()
    local entries = { { op = { key = 12, type = "write", value = 30 }, term = 1 },
      { op = { key = 13, type = "write", value = 32 }, term = 1 } }
    assert.equal('[{"op":{"key":12,"type":"write","value":30},"term":1},..]',
      fields.shortened(entries, 60))
    assert.equal('[{"op":{"key":12,..},"term":1},..]', fields.shortened(entries, 44))
    assert.equal("[100,101,102,..,107]",
      fields.shortened({ 100, 101, 102, 103, 104, 105, 106, 107 }, 21))
  end)

  it("shows only entries that it has, each at its own key or place", function()
    math.randomseed(1)
    local function draw(depth)
      local kind = math.random(depth > 0 and 4 or 2)
      if kind == 1 then
        return math.random(-50, 10 ^ math.random(9) // 1 | 0)
      elseif kind == 2 then
        return ("é"):rep(math.random(0, 30)) .. math.random(99)
      end
      local all = kind == 3 and json.array() or {}
      for at = 1, math.random(0, 9) do
        all[kind == 3 and at or "k" .. math.random(30)] = draw(depth - 1)
      end
      return all
    end
    local cut = 0
    for _ = 1, 300 do
      local full, columns = draw(3), math.random(20, 200)
      local text = fields.shortened(full, columns)
      assert(shortened.is_part_of(text, full), text)
      assert(utf8.len(text) <= columns + 16, text)
      cut = cut + (text:find("..", 1, true) and 1 or 0)
    end
    assert(cut > 50)
  end)
end)
