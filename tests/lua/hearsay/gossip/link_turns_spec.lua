-- How a node lets its peers repair it in turn.

local link_lab = dofile("tests/lua/hearsay/gossip/link_lab.lua")

local lab

before_each(function()
  lab = link_lab()
  lab.news()
end)

local function ask(src, patience, kind)
  return lab.deliver(src, { type = "link_compare", kind = kind or "news", ranges = { 1 },
    patience = patience })
end

local function has_turn(call)
  return call.is_done == true and call.result.summaries ~= nil
end

local function leave(src, kind)
  lab.deliver(src, { type = "link_done", kind = kind or "news" })
end

-- Returns whether the peer must stop.
local function part(src, values)
  return lab.news({ values = values, link_repair = { 1, 0, 0, true } }, src)[1].must_stop == true
end

describe("turns", function()
  it("invariant 9: go to one peer at a time", function()
    assert.is_true(has_turn(ask("n1", 1)))
    local busy = ask("n2", 1)
    lab.run(1)
    assert.same({ type = "link_compare_ok", session = lab.session, is_busy = true }, busy.result)
    local second = ask("n2", 1)
    leave("n3")
    leave("n1", "other")
    assert.is_false(has_turn(second))
    leave("n1")
    assert.same({ true, false }, { has_turn(second), has_turn(ask("n1", 1)) })
  end)

  it("are not needed without `patience`, and not given to strangers", function()
    ask("n1", 1)
    assert.same({ true, true }, { has_turn(ask("n2")), has_turn(ask("n1", 1)) })
    assert.same({ false, false }, { has_turn(ask("stranger")), has_turn(ask("n2", nil, "other")) })
  end)

  it("invariant 9: let a further peer in after 2 s, then 6 s, and 2 s after all left", function()
    ask("n1", 1)
    local second, third = ask("n2", 10), ask("n3", 10)
    local function states_after(seconds)
      for _ = 1, 2 * seconds do
        ask("n1") -- renews its lease
        lab.run(0.5)
      end
      return { has_turn(second), has_turn(third) }
    end
    assert.same({ false, false }, states_after(1.5))
    assert.same({ true, false }, states_after(0.5))
    assert.same({ true, false }, states_after(5.5))
    assert.same({ true, true }, states_after(0.5))
    leave("n3")
    ask("n1", 1)
    second = ask("n2", 10)
    assert.same({ true, true }, states_after(2))
  end)

  it("invariant 9: end after 4 s without values", function()
    ask("n1", 1)
    lab.run(2)
    ask("n2", 1)
    local third = ask("n3", 10)
    lab.run(2)
    part("n2", {})
    lab.run(2)
    assert.is_false(has_turn(third))
    lab.run(0.5)
    assert.is_true(has_turn(third))
  end)

  it("invariant 9: go to more peers at once while they bring nothing, and peers wait", function()
    local turns = lab.require("hearsay.gossip.link.turns").of(lab.set)
    local calls = {}
    local function count_given()
      lab.run(0)
      local count = 0
      for _, call in ipairs(calls) do
        count = count + (call.result and 1 or 0)
      end
      return count
    end
    for i = 1, 7 do
      calls[i] = lab.call(turns.enter, turns, i, 1)
    end
    turns:note_part(1, 1, 1)
    turns:note_part(1, 1, 0)
    turns:leave(1)
    assert.equal(3, count_given())
    turns:note_part(2, 1, 1)
    turns:note_part(2, 1, 1)
    turns:leave(3)
    assert.equal(4, count_given())
    turns:leave(2)
    assert.equal(4, count_given())
    turns:leave(4)
    assert.equal(6, count_given())
    turns:leave(5)
    assert.equal(6, count_given())
  end)

  it("invariant 9: last while parts with values arrive", function()
    ask("n1", 1)
    lab.run(3)
    part("n1", { 1 })
    lab.run(3)
    assert.equal(1, lab.require("hearsay.gossip.link.turns").of(lab.set):count_held())
  end)
end)

describe("of two peers with a turn", function()
  local values

  before_each(function()
    ask("n1", 1)
    part("n1", lab.texts(50, 8))
    lab.run(2)
    ask("n2", 1)
    values = lab.texts(10, 8)
    part("n1", values)
  end)

  it("the one whose values come too late must stop, after a second", function()
    assert.is_false(part("n2", { values[1] }))
    lab.run(1)
    assert.is_false(part("n2", { "new" }))
    assert.is_true(part("n2", { values[2] }))
    leave("n1")
    assert.is_true(has_turn(ask("n3", 1)))
  end)

  it("one that is much faster may go on", function()
    part("n2", values)
    part("n2", values)
    lab.run(1)
    assert.is_false(part("n2", values))
  end)

  it("one may go on once the other's lease has ended", function()
    lab.run(4.5)
    assert.is_false(part("n2", values))
  end)

  it("a repair without a turn never stops", function()
    lab.run(1)
    assert.is_nil(lab.news({ values = values, link_repair = { 1, 0, 0 } }, "n3")[1].must_stop)
  end)
end)
