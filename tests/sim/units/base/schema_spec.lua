-- sim.base.schema: the messages for malformed values.

local json = require "hearsay.json"
local schema = require "sim.base.schema"

local any, integer, list = schema.any, schema.integer, schema.list

-- The schema of a field x; the JSON text of the field, or of a whole reply; what is wrong with it.
local cases = {
  { any, "null" }, { any, "false" }, { any, "{}" },
  { any, '{"type":"ok"}', 'the field "x" is missing' },
  { any, '{"type":"add","x":1}', 'type is "add", not "ok"' },
  { any, "{}{}", 'the field "type" is missing' },
  { any, '{"type":"ok","x":1,"in_reply_to":1,"msg_id":2}' },
  { any, '{"type":"ok","x":1,"y":5}', "y does not belong there" },
  { any, '{"type":"ok","x":1,"msg_id":"2"}', 'msg_id is "2", not a whole number' },
  { integer, "7" }, { integer, "7.0", "x is 7.0, not a whole number" },
  { schema.boolean, "false" }, { schema.boolean, "0", "x is 0, not true or false" },
  { schema.text, '""' }, { schema.text, "1", "x is 1, not a string" },
  { list(integer), "[1,2]" }, { list(integer), "[1,null]", "x[1] is null, not a whole number" },
  { list(any), "{}",
    "x is {}, not a list; an empty list is [], which a Lua script writes as json.array()" },
  { list(any), '{"a":1}', 'x is {"a":1}, not a list' },
  { schema.map(list(schema.tuple(integer, any))), '{"7":[[0,1],[1,null]],"8":[],"9":null}' },
  { schema.map(list(schema.tuple(integer, any))), '{"7":[[0,1],[1.5,2]]}',
    'x.7[1][0] is 1.5, not a whole number' },
  { schema.map(schema.tuple(any, any)), '{"7":[1]}', 'x.7 is [1], not a list of 2' },
  { schema.map(any), "null", "x is null, not an object" },
  { schema.map(any), "[]", "x is [], not an object" },
  { schema.object({ a = any }, { b = integer }), '{"a":1}' },
  { schema.object({ a = any }, { b = integer }), '{"a":1,"b":"c"}',
    'x.b is "c", not a whole number' },
  { schema.object({ a = any }), '{"b":1}', "x has no a" },
  { schema.object({ a = any }), '{"a":1,"b":1}', "x.b does not belong there" },
  { schema.either(integer, list(any), "a number or a list"), "[1]" },
  { schema.either(integer, list(any), "a number or a list"), '"1"',
    'x is "1", not a number or a list' },
}

describe("a schema", function()
  for _, case in ipairs(cases) do
    local field, text, expected = table.unpack(case)
    it(("says of %s: %s"):format(text, expected or "nothing"), function()
      local body = text == "{}{}" and "{}" or text:find('"type"') and text
        or ('{"type":"ok","x":%s}'):format(text)
      assert.equal(expected, (schema.reply("ok", { x = field })((assert(json.decode(body))))))
    end)
  end

  it("puts an empty list in the place of null, as Go writes it", function()
    local body = assert(json.decode('{"type":"ok","x":null,"y":{"a":null}}'))
    assert.is_nil((schema.reply("ok", { x = list(any), y = schema.map(list(any)) })(body)))
    assert.equal('{"type":"ok","x":[],"y":{"a":[]}}', json.encode(body, true))
  end)

  it("shortens what it quotes", function()
    assert(#schema.text({ ("x"):rep(1000) }, "x") < 100)
  end)
end)
