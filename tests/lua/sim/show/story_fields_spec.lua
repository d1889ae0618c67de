local fields = require "sim.show.story.fields"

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
