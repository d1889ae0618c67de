-- sim.store.edn_reader: the JSON value of each form of EDN, and the lines that it reports.

local edn_reader = require "sim.store.edn_reader"
local failure = require "sim.base.failure"
local value = require "sim.base.value"

-- Returns each top-level value as "LINE=JSON", or the error.
local function read(text)
  local found = {}
  local _, why = failure.catch(edn_reader.each, text, function(v, line)
    table.insert(found, line .. "=" .. value.text(v))
  end)
  return why or table.concat(found, " ")
end

describe("The reader of EDN", function()
  for _, case in ipairs({
    { "nil true false nils :a/b :", '[null,true,false,"nils","a/b",":"]' },
    { "0 -1 +2 3N 1.5M 1e2", "[0,-1,2,3,1.5,100.0]" },
    { "9223372036854775807 9223372036854775808N", "[9223372036854775807,9223372036854775808]" },
    { "-1/3 0x1f ##Inf - +x", '["-1/3","0x1f","##Inf","-","+x"]' },
    { "\\a \\newline \\( \\é", '["a","\\n","(","é"]' },
    { '"a\\n\\"\\u00e9" "a\nb\\q\\t"', '["a\\n\\"é","a\\nbq\\t"]' },
    { "[] () #{1} {}", "[[],[],[1],{}]" },
    { "#{10 :b -1 [2 1] 2 :a} #{#{3 1} #{2}}", '[[-1,2,10,"a","b",[2,1]],[[1,3],[2]]]' },
    { "#{} {#{2 1} 3}", '[[],{"[1,2]":3}]' },
    { '{1 2, [:a "b"] 3, nil 4}', '[{"1":2,"[\\"a\\",\\"b\\"]":3,"null":4}]' },
    { "#a.B{:c 1} #_ #_ 2 3 ; 4\n 5 #_ 6", '[{"c":1},5]' },
  }) do
    it("converts " .. case[1]:gsub("\n", " "), function()
      assert.equal("1=" .. case[2], read("[[" .. case[1] .. "]]"))
    end)
  end

  it("keeps the order of a list of any length", function()
    local items = {}
    for length = 1, 100 do
      items[length] = length
      assert.equal("1=[" .. table.concat(items, ",") .. "]",
        read("[[" .. table.concat(items, " ") .. "]]"))
    end
  end)

  it("reads long lists that are nested as deeply as it allows", function()
    local text = (("[" .. ("1,"):rep(31)):rep(99) .. "2" .. ("]"):rep(99))
    assert.equal("1=" .. text, read("[" .. text .. "]"))
  end)

  it("gives the line in which each value begins", function()
    assert.equal('2=1 2="\\n" 5={}', read('; note\r\n[1 "\n"\n\n{\n}]'))
  end)

  it("refuses numbers that JSON lacks", function()
    assert.equal("line 2: 007 is not a number", read("1\n007"))
    assert.equal("line 1: 1e999 is not a number", read("1e999"))
  end)

  it("refuses a text that ends in the middle of a form", function()
    assert.equal("line 1: this string is never closed", read('"a\\'))
    assert.equal("line 2: expected a value, got the end of the file", read("#tag\n"))
    assert.equal("line 2: expected a text, got a NUL byte", read("1\n\0 2"))
  end)
end)
