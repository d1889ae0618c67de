-- #host
-- hearsay.registers: of two writes to a key, the later one wins.

local json = require "hearsay.json"
local randoms = require "hearsay.random"

-- The module asks its node for names of writers; here the test gives them.
local before, given = package.loaded["hearsay.ids"], 0
package.loaded["hearsay.ids"] = { counter = function()
  given = given + 1
  return "n0-" .. given
end }
local registers = require "hearsay.registers"
package.loaded["hearsay.ids"], package.loaded["hearsay.registers"] = before, nil

local function unit(text)
  return json.decode(text)
end

-- The value of each key, as text in the order of keys.
local function state(values)
  local texts = {}
  for i, write in ipairs(values:all()) do
    texts[i] = write[1] .. "=" .. json.encode(values:get(write[1]))
  end
  table.sort(texts)
  return table.concat(texts, " ")
end

describe("registers", function()
  it("have the values that were written", function()
    local values = registers.new()
    assert.is_nil(values:get(1))
    values:write({ { 1, "a" }, { "1", "b" }, { 2, false }, { 3, json.null } })
    values:write({ { 1, "c" } })
    assert.same({ "c", "b", false, json.null },
      { values:get(1), values:get("1"), values:get(2), values:get(3) })
  end)

  it("keep the later of two writes: the greater clock, and then the greater writer", function()
    for text, expected in pairs({
      ['[[1,"b",[4,"n9.a"]]]'] = "a", ['[[1,"b",[5,"n0.a"]]]'] = "a",
      ['[[1,"b",[5,"n1.a"]]]'] = "a", ['[[1,"b",[5,"n1.b"]]]'] = "b",
      ['[[1,"b",[6,"n0.a"]]]'] = "b",
    }) do
      local values = registers.new()
      values:merge(unit('[[1,"a",[5,"n1.a"]]]'))
      local news = values:merge(unit(text))
      assert.same({ expected, expected == "b" and 1 or 0 }, { values:get(1), #news })
    end
  end)

  it("write later than everything that they have merged", function()
    local one, two = registers.new(), registers.new()
    one:merge(unit('[[1,"old",[70,"n9"]],[2,"old",[60,"n9"]]]'))
    two:merge(one:all())
    two:merge(one:write({ { 1, "new" } }))
    assert.equal("new", two:get(1))
  end)

  it("are the same everywhere when two starts of a node write at the same clock", function()
    local one, two = registers.new(), registers.new()
    local a, b = one:write({ { 1, "a" } }), two:write({ { 1, "b" } })
    one:merge(b)
    two:merge(a)
    assert.equal(one:get(1), two:get(1))
  end)

  it("come to the same in any order, any grouping and any number of times", function()
    local random = randoms.stream(7, "registers")
    for _ = 1, 50 do
      local units = {}
      for i = 1, 12 do
        units[i] = json.array()
        for at = 1, random:upto(3) do
          -- A stamp stands for one value only.
          local clock, writer, key = random:upto(4), "n" .. random:upto(3), random:upto(4)
          units[i][at] = json.array({ key, clock .. writer, json.array({ clock, writer }) })
        end
      end
      local expected
      for _ = 1, 6 do
        local parts = { registers.new(), registers.new() }
        for _ = 1, 2 do -- each unit at least twice, here or there
          local order = table.move(units, 1, #units, 1, {})
          while order[1] do
            parts[random:upto(2)]:merge(table.remove(order, random:upto(#order)))
          end
        end
        parts[1]:merge(parts[2]:all())
        expected = expected or state(parts[1])
        assert.equal(expected, state(parts[1]))
      end
    end
  end)

  it("refuse a unit of another form, and keep their values", function()
    local values = registers.new()
    for _, text in ipairs({ "7", "{}", "[7]", "[[1,2]]", '[[1,2,[-1,"n1"]]]', "[[1,2,3]]",
      '[[1,2,[1.5,"n1"]]]', "[[1,2,[3,4]]]", '[[1.5,2,[3,"n1"]]]', '[[1,2,[3,"n1"],4]]',
      '[[1,2,[9223372036854775807,"n1"]]]' }) do
      local good_first = text:find("^%[%[") and '[[8,8,[8,"n1"]],' .. text:sub(2) or text
      local ok, err = pcall(values.merge, values, unit(good_first))
      assert.is_false(ok)
      assert.equal("malformed_request", err.name)
    end
    assert.equal("", state(values))
  end)
end)
