-- #slow
-- Every run compares the objects that the library replicates. Its workload only sends "put".

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local KEY = "verdict-record"

local sh = shell.open(teardown)
sh:write("puts.lua",
  'return require("sim.workloads").from_fields { put = { key = "string", value = "any" } }')

local function sim(words)
  return sh:run(sh.root .. "/sim " .. words, { cwd = sh.folder })
end

-- Writes a node with a main part and the body of its handler, and returns the words that run it.
local function node_with(main, put)
  return sh:write("node.lua", ([[local node, crdt = require "hearsay", require "hearsay.crdt"
    local share, keep = require("hearsay.crdt.gossip").start, require("hearsay.durable").keep
    %s
    node.on("put", function(msg)
      local key, value = msg.body.key, msg.body.value
      %s
      return { type = "put_ok" }
    end)]]):format(main, put)) .. " -w puts.lua "
end

-- Returns a run's mark, its verdict, and the text of its warnings.
local function test(words)
  local ran = sim("test --json --no-report --time-limit 3 --node-count 3 " .. words)
  local results = assert(json.decode(ran.out), ran.err)
  return results[KEY].mark, results[KEY], json.encode(results.warnings)
end

local function assert_passes_silently(words)
  local mark, _, warnings = test(words)
  assert.same({ "VALID", "[]" }, { mark, warnings })
end

-- A map of the user's. The gap decides whether a peer's value replaces this node's.
local OWN_MAP = [[local values = {}
  local object = { state = function() return values end, merge = function(_, state)
    local has_changed = false
    for key, value in pairs(state) do
      if not values[key] or %s then values[key], has_changed = value, true end
    end
    return has_changed
  end }
  share(object, { name = "prices", window = %g, durable = false })]]
local PUT_OWN = "values[key] = math.max(values[key] or 0, value)"

describe("shared objects", function()
  it("agree if their states do, although each node has its own view as the value", function()
    local map = OWN_MAP:format("value > values[key]", 1)
    assert_passes_silently(node_with(map .. " function object.value() return { node.id } end",
      PUT_OWN))
  end)

  it("agree although each state names its sender", function()
    assert_passes_silently(node_with([[share({ merge = function() return false end,
      state = function() return { from = node.id, values = { a = 1 } } end })]], ""))
  end)

  it("fail a run if their merge keeps the first value, also when it is checked again", function()
    local words = node_with(OWN_MAP:format("false", 1), PUT_OWN)
    local mark, verdict, warnings = test(words)
    assert.same({ "INVALID", 'the replicas of "prices" differ in the end' },
      { mark, verdict.headline })
    assert.matches('field \\"%a\\": %d at n0', warnings)
    assert.matches("has the same results", sim("check").out)
    local search = json.decode(sim("explore --json --seeds 1 " .. words).out)
    assert.equal(2, search.failures[1].shrunk.operations)
  end)

  it("get the time that their window needs", function()
    for _, window in ipairs({ 1, 100 }) do
      assert_passes_silently(node_with(OWN_MAP:format("value > values[key]", window), PUT_OWN))
    end
  end)

  it("may list their elements in any order", function()
    assert_passes_silently(node_with([[local set = require("hearsay.seen").new()
      share({ state = function() return set:values() end,
        merge = function(_, state) return set:merge(state) > 0 end })]], "set:add(key .. value)"))
  end)

  it("agree for each of the library's types, after a partition", function()
    for class, put in pairs({ g_set = "add(value)", or_set = "add(value)", map = "put(key, value)",
      pn_counter = "add(value)", lww_register = "set(value)" }) do
      assert_passes_silently(node_with(("local object = crdt.%s.new() share(object)"):format(class),
        "object:" .. put) .. "--faults partition:n0@1-3")
    end
  end)

  it("may differ in entries that expire", function()
    assert_passes_silently(node_with([[local map = crdt.map.new() share(map)
      node.every(0.05, function() map:put(node.id, node.now(), { ttl = 0.01 }) end)]],
      "map:put(key, value)"))
  end)

  it("are not judged while the nodes keep changing them, and the run says so", function()
    local mark, _, warnings = test(node_with([[local last = crdt.lww_register.new() share(last)
      node.every(0.1, function() last:set(node.id) end)]], ""))
    assert.equal("VALID", mark)
    assert.matches("keep changing", warnings)
  end)

  it("are not judged after a crash or under loss, and the run says so", function()
    local words = node_with(OWN_MAP:format("false", 1), PUT_OWN)
    for option, why in pairs({ ["--faults crash:n1@1"] = "stay down", ["--loss 0.1"] = "loss" }) do
      local mark, _, warnings = test(words .. option)
      assert.equal("VALID", mark)
      assert.matches("whether the replicas agree", warnings)
      assert.matches(why, warnings)
    end
  end)
end)

describe("the values of a gossip policy", function()
  local START = 'local spread = require("hearsay.gossip").start { policy = %q } '

  it("are compared, unless the policy may lose them", function()
    local around = "spread.values:add(node.id .. value)" -- the policy never hears of it
    assert.equal("INVALID", (test(node_with(START:format("plumtree"), around))))
    assert_passes_silently(node_with(START:format("plumtree"), "spread:add(node.id .. value)"))
    assert_passes_silently(node_with(START:format("flood"), around))
  end)

  it("may differ between groups that the script keeps apart", function()
    local mark, _, warnings = test(node_with(START:format("batch") .. [[node.on_init(function()
      spread.neighbours = ({ n0 = { "n1" }, n1 = { "n0" }, n2 = {} })[node.id]
    end)]], "spread:add(node.id .. value)"))
    assert.equal("VALID", mark)
    assert.matches("do not connect", warnings)
  end)
end)

describe("an object that is only stored", function()
  local FLAGS, PUT = 'local flags = keep("flags", crdt.map.new()) ', "flags:put(key, value)"

  it("may be a shard, so a search only says that it is not compared", function()
    local words = node_with(FLAGS, PUT)
    assert_passes_silently(words)
    assert.matches('agree on "flags".*add %-%-converge',
      (sim("explore --seeds 1 " .. words).out:gsub("%s+", " ")))
  end)

  it("fails --converge, which says that it is never shared", function()
    local mark, verdict = test(node_with(FLAGS, PUT) .. "--converge")
    assert.same({ "INVALID", 'the nodes differ in "flags", which is stored but never shared' },
      { mark, verdict.headline })
  end)

  it("passes --converge if the script shares it by hand", function()
    assert_passes_silently(node_with(FLAGS .. [[
      node.on("copy", function(msg) flags:merge(msg.body.state) end)
      node.every(2, function()
        for _, id in ipairs(node.peers) do
          node.send(id, { type = "copy", state = flags:state() })
        end
      end)]], PUT) .. "--converge")
  end)

  it("passes --converge if the script's gossip needs many rounds", function()
    assert_passes_silently(node_with(FLAGS .. [[
      local round = 0
      node.on("copy", function(msg) flags:merge(msg.body.state) end)
      node.every(20, function()
        round = round + 1
        for _, id in ipairs(round > 10 and node.peers or {}) do
          node.send(id, { type = "copy", state = flags:state() })
        end
      end)]], PUT) .. "--converge")
  end)

  it("is not compared if it is a dict, which no node can merge", function()
    assert.matches("no data to compare", sim("test --converge "
      .. node_with('local own = keep("own", require("hearsay.dict").new())', "")).err)
  end)
end)
