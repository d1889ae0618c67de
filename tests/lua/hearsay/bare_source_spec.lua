-- #host

local bare = require "hearsay.internal.bare_source"

describe("the bare text of a source", function()
  it("ignores comments and the amount of white space", function()
    assert.equal(bare("local a = b - 1\nreturn a[1]"),
      bare("-- it's\nlocal  a --[==[ ]] \n ]==] = b - 1 -- \"\r\n\treturn a[1] --"))
  end)

  it("ignores the spaces between tokens, unless they separate two", function()
    assert.equal(bare("total=f(a,b.c)..'x'if t[1]<=-0.5 then end"),
      bare("total = f( a, b . c ) .. 'x' if t[ 1 ] <= - 0.5 then end"))
    assert.not_equal(bare("local a b = 1"), bare("local ab = 1"))
  end)

  it("keeps what only looks like a comment", function()
    for _, source in ipairs({ 'x = "-- %s"', "x = '\\'-- %s'", 'x = "\\\\" .. "-- %s"',
      "x = [=[ ]] -- %s ]=]", "--[[ a ]] x = %s", "--[ a\nx = %s", "x = a - -%s" }) do
      assert.not_equal(bare(source:format("a")), bare(source:format("b")), source)
    end
    assert.not_equal(bare('x = "a b"'), bare('x = "a  b"'))
  end)

  it("is still Lua, and cannot be reduced further", function()
    for _, name in ipairs({ "lin_kv", "txn_list_append", "examples/lock" }) do
      local file <close> = assert(io.open("challenges/" .. name .. ".lua"))
      local source = file:read("a"):gsub("^#[^\n]*", "")
      assert.truthy(load(bare(source)))
      assert.equal(bare(source), bare(bare(source)))
    end
  end)
end)
