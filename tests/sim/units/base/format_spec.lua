-- sim.base.format: numbers, wrapped text and commands.

local format = require "sim.base.format"

describe("format", function()
  it("writes numbers with as many digits as matter", function()
    local texts = {}
    for i, n in ipairs({ 0, 7, 999, 1000, 1234567, -1234.4, 99.5 }) do
      texts[i] = format.whole(n)
    end
    assert.same({ "0", "7", "999", "1,000", "1,234,567", "-1,234", "100" }, texts)
    for i, n in ipairs({ 0, 0.25, 1.25, 99.96, 832, 1700.4 }) do
      texts[i] = format.milliseconds(n)
    end
    assert.same({ "0", "0.25", "1.2", "100.0", "832", "1,700" }, table.move(texts, 1, 6, 1, {}))
    for i, n in ipairs({ 0, 0.0045, 0.336, 9.994, 24.04 }) do
      texts[i] = format.ratio(n)
    end
    assert.same({ "0.0", "0.0045", "0.34", "9.99", "24.0" }, table.move(texts, 1, 5, 1, {}))
    assert.same({ "1 value", "2,000 values", "0 echoes" }, { format.count(1, "value"),
      format.count(2000, "value"), format.count(0, "echo", "echoes") })
    assert.equal("1.250 s", format.seconds(1250000000))
  end)

  it("breaks lines at spaces", function()
    assert.same({ "one two", "three", "fourfourfour", "é é é é" },
      format.wrap("one two  three fourfourfour é é é é", 7))
    assert.same({}, format.wrap("  ", 7))
  end)

  it("measures a text in the columns of a terminal", function()
    assert.same({ 5, 1, 2 }, { format.columns("a東京"), format.columns("e\u{301}"),
      format.columns("✔…") })
    assert.same({ "東京 ", "東.." }, { format.pad("東京", 5), format.cut("東京大阪", 5) })
  end)

  it("cuts what is too long", function()
    assert.equal("éééé", format.cut("éééé", 4))
    assert.equal("éé..", format.cut("ééééé", 4))
    assert.equal("\255ab..", format.cut("\255abcdefgh", 5))
    assert.equal(40, #format.short(("x"):rep(100)))
  end)

  it("breaks a command before its options, outside of quotes", function()
    assert.same({ "./sim test \\", '  --bin "a -b -c -d" \\', "  --rate 5 -- x" },
      format.shell_lines('./sim test --bin "a -b -c -d" --rate 5 -- x', 22))
    assert.same({ "./sim" }, format.shell_lines("./sim", 3))
  end)
end)
