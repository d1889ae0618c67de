-- #host
local json = require "hearsay.json"
local text_parts = require "hearsay.internal.text_parts"

it("the parts of a text are valid strings within the limit, and add up to it", function()
  local text = json.encode({ ('"\\'):rep(40), ("€😀a"):rep(30), ("x"):rep(90), "\n\0" })
  for _, limit in ipairs({ 0, 1, 6, 7, 8, 9, 20.5, 101, #text, math.huge }) do
    local joined = ""
    while #joined < #text do
      local part = text_parts.at(text, #joined, limit)
      assert(utf8.len(part) > 0 and #json.encode(part) <= math.max(limit, 6), limit)
      joined = joined .. part
    end
    assert.equal(text, joined)
  end
end)

it("a value has the same text if the first try to encode it fails", function()
  local encode = json.encode
  finally(function() json.encode = encode end)
  function json.encode()
    json.encode = encode
    error("not enough memory")
  end
  assert.equal("[1,2]", text_parts.encode({ 1, 2 }))
end)
