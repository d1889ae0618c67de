-- #host
-- Data types that merge: whatever is lost, late or doubled, replicas become equal, and no change is
-- lost.

local crdt = require "hearsay.crdt"
local json = require "hearsay.json"
local randoms = require "hearsay.random"

local REPLICAS = 4

-- Each type with a random change, and the value that follows from all changes.
local TYPES = {
  g_set = {
    change = function(set, _, random)
      local element = random:upto(30)
      set:add(element)
      return element
    end,
    value = function(changes)
      local elements = {}
      for _, element in ipairs(changes) do
        elements[element] = true
      end
      return elements
    end,
    read = function(set)
      local elements = {}
      for _, element in ipairs(set:value()) do
        assert(set:has(element) and not elements[element])
        elements[element] = true
      end
      return elements
    end,
  },
}

for name, least in pairs({ g_counter = 0, pn_counter = -5 }) do
  TYPES[name] = {
    change = function(counter, id, random)
      local delta = random:upto(10) - 5
      delta = math.max(delta, least)
      assert(counter:add(id, delta))
      return delta
    end,
    value = function(changes)
      local sum = 0
      for _, delta in ipairs(changes) do
        sum = sum + delta
      end
      return sum
    end,
    read = function(counter) return counter:value() end,
  }
end

for name, kind in pairs(TYPES) do
  describe("crdt." .. name, function()
    it("is equal everywhere in the end, whichever states arrive in which order", function()
      for seed = 1, 30 do
        local random = randoms.stream(seed, name)
        local replicas, changes, states = {}, {}, {}
        for i = 1, REPLICAS do
          replicas[i] = crdt[name].new()
        end
        for _ = 1, 60 do
          local i = random:upto(REPLICAS)
          if random:upto(2) == 1 or not states[1] then
            changes[#changes + 1] = kind.change(replicas[i], "n" .. i, random)
          else -- an old state, or one that has arrived before
            local before = kind.read(replicas[i])
            local state = assert(json.decode(states[random:upto(#states)]))
            local is_changed = replicas[i]:merge(state)
            assert.is_false(replicas[i]:merge(state))
            if not is_changed then
              assert.same(before, kind.read(replicas[i]))
            end
          end
          states[#states + 1] = json.encode(replicas[i]:state())
        end
        for i = 1, REPLICAS do
          for j = 1, REPLICAS do
            replicas[i]:merge(assert(json.decode(json.encode(replicas[j]:state()))))
          end
          assert.same(kind.value(changes), kind.read(replicas[i]), "seed " .. seed)
        end
      end
    end)

    it("refuses what is not a state, and does not change", function()
      local object = crdt[name].new()
      kind.change(object, "n0", randoms.stream(1, name))
      local before = kind.read(object)
      for _, text in ipairs({ "5", '"x"', "null", '{"a":-1}', '{"a":1.5}', '{"p":{"a":1}}',
        '{"p":{"a":1},"n":{"a":"1"}}', '{"p":{"a":7},"n":[]}' }) do
        local is_changed, err = object:merge(json.decode(text))
        assert.is_nil(is_changed, text)
        assert.equal("malformed_request", err.name)
      end
      assert.same(before, kind.read(object))
    end)
  end)
end

describe("a counter", function()
  it("returns the change of an add, and a state that later adds leave alone", function()
    local up, both = crdt.g_counter.new(), crdt.pn_counter.new()
    up:add("n0", 1)
    up:add("n1", 2)
    local state = up:state()
    assert.same({ n1 = 5 }, up:add("n1", 3))
    assert.same({ n0 = 1, n1 = 2 }, state)
    assert.same({ p = {}, n = { n1 = 3 } }, both:add("n1", -3))
  end)

  it("refuses a delta that does not fit 64 bits, and does not change", function()
    for _, name in ipairs({ "g_counter", "pn_counter" }) do
      local counter = crdt[name].new()
      assert(counter:add("n0", math.maxinteger))
      local ok, err = counter:add("n1", 1)
      assert.is_nil(ok)
      assert.equal("abort", err.name)
      assert.equal(math.maxinteger, counter:value())
    end
    local _, err = crdt.pn_counter.new():add("n0", math.mininteger)
    assert.equal("abort", err.name)
  end)

  it("says so when what replicas accepted apart from each other does not fit", function()
    local one, other = crdt.g_counter.new(), crdt.g_counter.new()
    one:add("n0", math.maxinteger)
    other:add("n1", 1)
    assert.is_true(one:merge(other:state()))
    local value, err = one:value()
    assert.is_nil(value)
    assert.equal("abort", err.name)
  end)

  it("that only grows refuses to count down", function()
    local counter = crdt.g_counter.new()
    local _, err = pcall(counter.add, counter, "n0", -1)
    assert.equal("malformed_request", err.name)
    assert.equal("add: expected a delta from 0, got -1", err.text)
  end)
end)
