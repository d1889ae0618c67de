-- The checkers of the workloads echo and unique-ids.

local echo = require "sim.workloads.echo"
local history = dofile("tests/sim/units/checkers/history.lua")
local unique_ids = require "sim.workloads.unique_ids"
local value = require "sim.base.value"

local h
before_each(function()
  h = history.new()
end)

describe("echo", function()
  it("compares what came back with what was sent, as JSON values", function()
    for _, case in ipairs({
      { true, { x = 1, y = { 2.5, "z" } }, { y = { 2.5, "z" }, x = 1 } }, { false, 1, 1.0 },
      { false, 1, "1" }, { false, { 1, 2 }, { 1 } },
      { false, { a = { b = 1 } }, { a = { b = 2 } } },
      { false, { a = 1 }, { a = 1, b = 2 } }, { false, true, "true" },
    }) do
      h = history.new()
      h:did(10, "n1", "echo", case[2], case[3])
      assert.equal(case[1], echo.check(h.ops)["valid?"])
    end
  end)

  it("describes a wrong one", function()
    h:did(10, "n1", "echo", "a", "a")
    h:did(20, "n2", "echo", "b", "a")
    assert.same({ ["valid?"] = false, ["error-count"] = 1, ["unanswered-count"] = 0,
      errors = value.array({
        { expected = "b", received = "a", outcome = "ok", node = "n2", process = 2,
          time = 20000000 },
      }) }, echo.check(h.ops))
  end)

  it("is wrong where it was refused, and not where nobody knows", function()
    h:info(h:invoke(30, "n2", "echo", "c"), 5030)
    h:invoke(6000, "n3", "echo", "d")
    assert.is_true(echo.check(h.ops)["valid?"])
    h:fail(h:invoke(7000, "n1", "echo", "b"), 7001)
    local result = echo.check(h.ops)
    assert.same({ false, "temporarily_unavailable" }, { result["valid?"], result.errors[1].error })
  end)

  it("lets a live host refuse a request while its program is down", function()
    local op = h:invoke(10, "n1", "echo", "a")
    h:fail(op, 11)
    assert.is_true(echo.check(h.ops, { live = {} })["valid?"])
    op.error = { name = "not_supported" }
    assert.is_false(echo.check(h.ops, { live = {} })["valid?"])
  end)

  it("lists 48 wrong ones and counts all; is valid where nothing was sent", function()
    for i = 1, 60 do
      h:did(i, "n1", "echo", i, i + 1)
    end
    local result = echo.check(h.ops)
    assert.same({ 60, 48 }, { result["error-count"], #result.errors })
    assert.is_true(echo.check({})["valid?"])
  end)
end)

describe("unique-ids", function()
  local function generate(...)
    for i, id in ipairs({ ... }) do
      h:did(10 * #h.ops + 10, "n" .. i, "generate", nil, id)
    end
    return unique_ids.check(h.ops)
  end

  it("is valid where all ids differ", function()
    h:info(h:invoke(1, "n1", "generate"), 2).result = 3 -- a reply that was no success
    assert.same({
      ["valid?"] = true, ["attempted-count"] = 3, ["acknowledged-count"] = 2,
      ["duplicated-count"] = 0, duplicated = {}, ["worst-duplicated"] = value.array({}),
      range = value.array({ 1, 3 }), kinds = value.array({ "number" }),
    }, generate(3, 1))
  end)

  it("finds an id that was handed out twice, and who did", function()
    local result = generate("a", "b", "a")
    assert.same({ false, 1, { ['"a"'] = 2 } },
      { result["valid?"], result["duplicated-count"], result.duplicated })
    assert.same({
      element = "a", count = 2, ["given-by"] = value.array({
        { process = 1, node = "n1", time = 11000000 },
        { process = 3, node = "n3", time = 31000000 },
      }),
    }, result["worst-duplicated"][1])
  end)

  it("tells JSON values apart, and finds equal arrays and objects", function()
    assert.equal(0, generate(1, 1.0, "1", true, "true", { 1 }, { a = 1 },
      { a = 1.0 })["duplicated-count"])
    assert.same({ ["[1]"] = 2, ['{"a":1}'] = 2 }, generate({ 1 }, { a = 1 }).duplicated)
  end)

  it("is unknown where Jepsen cannot compare the ids", function()
    local null = require("hearsay.json").null
    for _, case in ipairs({ { "unknown", 1, "1" }, { "unknown", { a = 1 }, { a = 2 } },
      { true, { 1 }, { 2 } }, { true, 1, 2.5 }, { true, null, "x" }, { true } }) do
      h = history.new()
      assert.equal(case[1], generate(case[2], case[3])["valid?"])
    end
    h:fail(h:invoke(10, "n1", "generate"), 11)
    assert.same({ true, 1 }, { generate()["valid?"], generate()["attempted-count"] })
  end)

  it("lists the worst 48, eight of them in detail", function()
    for id = 1, 60 do
      for i = 1, id == 33 and 12 or 2 do
        h:did(id + i, "n1", "generate", nil, id)
      end
    end
    local result, listed = generate(), 0
    for _ in pairs(result.duplicated) do
      listed = listed + 1
    end
    local worst = result["worst-duplicated"]
    assert.same({ 60, 48, 8 }, { result["duplicated-count"], listed, #worst })
    assert.same({ 33, 12, 8, 1, 2 }, { worst[1].element, worst[1].count, #worst[1]["given-by"],
      worst[2].element, worst[3].element })
  end)
end)
