-- Every use of an object as a table is right, or raises at the script's line and names the method.

local lab = dofile("tests/lua/hearsay/durable/lab.lua")(teardown)

-- `fill` gives an object one item. `read`, `write` and `all` are the methods that the errors must
-- name. `right` has the results of the uses that work, and `reads` the calls that need a load.
local CLASSES = {
  dict = { new = "dict.new()", fill = 'it:set("k", 5)', read = "get", write = "set", all = "scan",
    right = { length = 1, pairs = { "k", 5 } }, reads = { 'get("k")', "scan()", "parts()" } },
  seen = { new = "seen.new()", fill = "it:add(5)", read = "has", write = "add",
    right = { length = 1, pairs = { 1, 5 }, ipairs = { 1, 5 } }, is_json = true, is_in_c = true,
    reads = { "has(5)", "values()", "version()", "since(0)", "digest()", "difference({ 0 })" } },
  log = { new = 'require("hearsay.log").new()', fill = 'it:append("k", 5)', read = "entries",
    write = "append", all = "keys", right = { length = 1 }, is_in_c = true },
  g_set = { new = "crdt.g_set.new()", fill = "it:add(5)", read = "has", write = "add",
    all = "value", reads = { "has(5)", "value()", "state()" } },
  or_set = { new = "crdt.or_set.new()", fill = "it:add(5)", read = "has", write = "add",
    all = "value", reads = { "has(5)", "value()", "state()" } },
  g_counter = { new = "crdt.g_counter.new()", fill = "it:add(5)", read = "value", write = "add",
    all = "value", reads = { "value()", "state()" } },
  pn_counter = { new = "crdt.pn_counter.new()", fill = "it:add(5)", read = "value", write = "add",
    all = "value", reads = { "value()", "state()" } },
  lww_register = { new = "crdt.lww_register.new()", fill = "it:set(5)", read = "value",
    write = "set", all = "value", reads = { "value()", "state()" } },
  map = { new = "crdt.map.new()", fill = 'it:put("k", 5)', read = "get", write = "put",
    all = "value", right = { pairs = { "k", 5 } },
    reads = { 'get("k")', 'has("k")', "keys()", "value()", "state()" } },
  registers = { new = "registers.new()", fill = 'it:write({ { "k", 5 } })', read = "get",
    write = "write", all = "all", reads = { 'get("k")', "all()" } },
  version_vector = { new = 'require("hearsay.clock.version_vector").new()', fill = "it:advance()",
    read = "get", write = "advance", all = "state" },
}

-- Each use, and the field of a class with the method that its error names.
local USES = {
  brackets = { 'return it["k"]', "read" },
  assignment = { 'it["k"] = 1', "write" },
  length = { "return #it", "all" },
  pairs = { "for key, value in pairs(it) do return { key, value } end", "all" },
  ipairs = { "for key, value in ipairs(it) do return { key, value } end", "all" },
}

local CONTAINERS = { 'dict.new():set("k", { it })', "seen.new():add({ it })",
  "crdt.g_set.new():add({ it })", "crdt.or_set.new():add({ it })", "json.encode({ it })",
  "crdt.lww_register.new():set({ it })", 'crdt.map.new():put("k", { it })',
  'registers.new():write({ { "k", { it } } })', 'node.send("n0", { type = "a", it = it })' }

local PRELUDE_LINES = 6

-- Runs each piece of code in the main part or in a handler, on a line of its own. Returns their
-- results. An error has `error`, which is its text after the right file and line.
local function run(head, codes, disk, is_main_part)
  local lines = { head .. " local tries = {" }
  for _, code in ipairs(codes) do
    table.insert(lines, ("function() %s end,"):format(code))
  end
  table.insert(lines, ([[}
    local function try()
      fill()
      local results = {}
      for i, fn in ipairs(tries) do
        local ok, result = pcall(fn)
        results[i] = { [ok and "value" or "error"] = result }
      end
      return results
    end
    local early = %s and try()
    on("run", function() return early or try() end)]]):format(is_main_part))
  local results = lab.ask(lab.start(table.concat(lines, "\n"), { disk = disk }), "run")
  for i, result in ipairs(results) do
    result.error = result.error and assert(result.error:match(("script%%d+%%.lua:%d: (.*)")
      :format(PRELUDE_LINES + 1 + i)), result.error)
  end
  return results
end

local function head(class, fill)
  return ("local it = %s local function fill() %s end"):format(
    class.reads and ('durable.keep("it", %s)'):format(class.new) or class.new, fill or "")
end

for name, class in pairs(CLASSES) do
  for _, disk in ipairs({ false, true }) do
    describe(("a %s with disk=%s"):format(name, disk), function()
      it("is right as a table, or names the method", function()
        local names, codes = {}, {}
        for use, how in pairs(USES) do
          table.insert(names, use)
          table.insert(codes, how[1])
        end
        for i, result in ipairs(run(head(class, class.fill), codes, disk, false)) do
          local right = class.right and class.right[names[i]]
          if right then
            assert.same({ value = right }, result)
          else
            assert.matches(class[USES[names[i]][2]], result.error or names[i] .. " has passed")
          end
        end
      end)

      if not class.is_in_c then
        it("takes methods, and cannot be inside a value", function()
          local results = run(head(class), { "function it:two() return 2 end return it:two()",
            table.unpack(CONTAINERS) }, disk, false)
          assert.same({ value = 2 }, table.remove(results, 1))
          for i, result in ipairs(results) do
            assert.matches("cannot encode an object.*:" .. class.all, result.error or CONTAINERS[i])
          end
        end)
      end

      if class.reads then
        it("cannot be read before it is loaded", function()
          local codes = { USES.length[1], USES.pairs[1], class.is_json and USES.ipairs[1] or nil }
          for _, read in ipairs(class.reads) do
            table.insert(codes, "it:" .. read)
          end
          for i, result in ipairs(run(head(class), codes, disk, true)) do
            assert.matches("loaded at init", result.error or codes[i])
          end
        end)
      end
    end)
  end
end

describe("the rule for objects", function()
  it("refuses a key that an object cannot have", function()
    local codes = { "dict.new():get(7)", "dict.new():get(nil)", "crdt.map.new():get(7)",
      "registers.new():get(nil)", "registers.new():get({})", "registers.new():get(0.5)" }
    for i, result in ipairs(run("local function fill() end", codes, false, false)) do
      assert.matches("get: expected .*key", result.error or codes[i])
    end
  end)

  for _, disk in ipairs({ false, true }) do
    it("covers what gossip stores, with disk=" .. tostring(disk), function()
      local results = run([[local gossip = require "hearsay.gossip" local function fill() end ]]
        .. [[local kept = gossip.start { policy = "flood", name = "kept" } ]]
        .. [[local other = gossip.start { policy = "push", name = "other", durable = false }]],
        { "return #kept.values", "return #other.values" }, disk, true)
      assert.matches("loaded at init", results[1].error)
      assert.equal(0, results[2].value)
    end)
  end

  it("refuses an early read that goes through other code", function()
    local codes = { "json.encode(set)", "seen.new(set)", "dict.new():set('k', { set })",
      "return #grown.elements", "error(select(2, pcall(d.get, d, 'k')), 0)" }
    local results = run([[local set, d = durable.keep("s", seen.new()), durable.keep("d", ]]
      .. [[dict.new()) local grown = durable.keep("g", crdt.g_set.new()) ]]
      .. "local function fill() end", codes, false, true)
    for i, result in ipairs(results) do
      assert.matches("loaded at init", result.error or codes[i])
    end
  end)

  it("refuses a set or a counter inside a reply", function()
    for _, class in ipairs({ CLASSES.or_set, CLASSES.g_counter }) do
      local nodes = lab.start(('on("read", function() return %s end)'):format(class.new))
      assert.equal(13, select(2, nodes:ask("n0", { type = "read" })).code)
      assert.matches("cannot encode an object.*:value", nodes:log("n0"))
    end
  end)

  it("lets the main part label an object, unless that is a dict", function()
    local results = run("local function fill() end", { "dict.new().milk = 1",
      'local it = crdt.map.new() it.name = "shop" return it.name',
      'local it = crdt.g_counter.new() it.name = "likes" return it.name' }, false, true)
    assert.matches("dict:set", results[1].error)
    assert.same({ "shop", "likes" }, { results[2].value, results[3].value })
  end)

  it("lets a handler set such a label to nil, read it, and set it again", function()
    local nodes = lab.start([[local it = crdt.g_counter.new()
      it.last = false
      on("go", function()
        it.last = nil
        it.last = it.last or 5
        return it.last
      end)]])
    assert.equal(5, lab.ask(nodes, "go"))
  end)

  it("lets the library look for optional methods through a script's wrapper", function()
    local nodes = lab.start([[local inner = crdt.g_counter.new()
      local it = durable.keep("it", setmetatable({}, { __index = function(_, name)
        local method = inner[name]
        return method and function(_, ...) return method(inner, ...) end
      end }))
      on("add", function() it:add(2) return it:value() end)]])
    lab.ask(nodes, "add")
    nodes:restart("n0")
    assert.equal(4, lab.ask(nodes, "add"))
  end)
end)

it("lets busted look for a metamethod that a class lacks", function()
  assert.is_nil(getmetatable(require("hearsay.crdt.g_counter").new()).__eq)
end)
