-- #host
-- Traced messages: their columns, how they are cut, and how control characters are removed.

local trace = require "cli.trace"

local function shown(direction, line, columns, used, color)
  return trace.format(direction, line, { columns = columns, used = used, color = color })
end

describe("a message is shown with", function()
  it("whom, what, which, and the rest", function()
    local echo = [[{"id":3,"src":"c1","dest":"n1","body":{"type":"echo","msg_id":2,"echo":"hi", ]]
      .. [["x":[1,{"type":2}]}}]]
    assert.equal('<- c1      echo            #2       {"echo":"hi","x":[1,{"type":2}]}',
      shown("in", echo))
    assert.equal('-> n1      echo            #2       {"echo":"hi","x":[1,{"type":2}]}',
      shown("out", echo))
    assert.equal("<- a-long-name a_type_of_18_bytes #-1 re 7 {\"a\":null}", shown("in",
      [[{"src":"a-long-name","dest":"n1","body":{"in_reply_to":7,"msg_id":-1,]]
      .. [["type":"a_type_of_18_bytes","a":null}}]]))
  end)

  it("the line as it is where it is none", function()
    for _, line in ipairs({ "nonsense", '{"src":"c1"}', "7", '{"body":7}' }) do
      assert.equal("<- " .. line, shown("in", line))
    end
    assert.equal("<-", shown("in", ""))
  end)

  it("as much as there is room for", function()
    local line = [[{"src":"c1","dest":"n1","body":{"type":"t","a":"0123456789éééé"}}]]
    local head = "<- c1      t                        "
    assert.equal(head .. '{"a":"0123456789éééé"}', shown("in", line, 58))
    assert.equal(head .. '{"a":"0123456789ééé..', shown("in", line, 57))
    assert.equal(head .. '{"a":"0123456789ééé..', shown("in", line, 67, 10))
    assert.equal(head .. "..", shown("in", line, 40, 30))
  end)

  it("question marks for what a terminal would obey", function()
    assert.equal('<- c?[2J   ???                      {"a":"\\u001b?"}', shown("in",
      [[{"src":"c\u001b[2J","dest":"n1","body":{"type":"\u0007\u007f\u009b","a":"\u001b]]
      .. "\x7f\"}}"))
    assert.equal("<- ?[2J??é", shown("in", "\x1b[2J\x01\té"))
    assert.equal("<- a?b", shown("in", "a\xffb"))
  end)

  it("colours when they are asked for", function()
    assert.equal("\27[32m->\27[0m b       \27[1mt\27[0m               \27[2m#1\27[0m",
      shown("out", [[{"src":"a","dest":"b","body":{"type":"t","msg_id":1}}]], nil, nil, true))
  end)
end)
