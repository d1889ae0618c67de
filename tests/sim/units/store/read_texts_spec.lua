-- The texts of reads are what the encoder writes, whether reads continue each other or not.

local json = require "hearsay.json"
local read_texts = require "sim.store.read_texts"

describe("the text of a read", function()
  it("is its JSON, also when it is asked for again", function()
    local text_of, ops = read_texts.new(), {}
    for i, case in ipairs({
      { "a", "[1]" }, { "a", "[1,2,3]" }, { "b", "[1,2]" }, { "a", "[1,2,3]" },
      { "a", "[1,2]" }, { "a", "[2,1,-3]" }, { "a", "[2,1.0,-3,4]", true }, { "a", "[]", true },
      { "a", '[2,1,-3,"x"]', true }, { "a", "[2,1,-3,5]" }, { "b", "7", true },
      { "b", '{"x":1}', true } }) do
      ops[i] = { f = "read", outcome = "ok", node = case[1], result = json.decode(case[2]),
        expected = not case[3] and case[2] or nil }
    end
    for _ = 1, 3 do
      for _, op in ipairs(ops) do
        assert.equal(op.expected, text_of(op))
      end
      collectgarbage()
    end
  end)
end)
