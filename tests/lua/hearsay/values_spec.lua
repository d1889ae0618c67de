-- No object of the library keeps a table that its caller can still change, or hands out one of its
-- own. Each case runs twice. The second run overwrites every table that the script has given to the
-- library or got from it, and the nodes must end with the same data as in the first run.

local json = require "hearsay.json"
local testing = require "hearsay.testing"

local SCRIPT = [[
local json, node = require "hearsay.json", require "hearsay"
local function m(name) return require("hearsay." .. name) end
local function item(name) return { name = name or "milk", tags = json.array({ "fresh" }) } end

local function overwrite(value)
  if type(value) ~= "table" then return end
  for key, inner in pairs(value) do
    overwrite(inner)
    value[key] = nil
  end
  value.spoiled = true
end

-- Overwrites all tables in these values, if this is the second run.
local function spoil(...)
  for _, value in pairs(%s and { ... } or {}) do overwrite(value) end
end

-- Calls a method, and then spoils its arguments and its results.
local function call(object, method, ...)
  spoil(object[method](object, ...))
  spoil(...)
end

-- Calls a function that waits, and spoils a table while it does.
local function spoil_meanwhile(value, fn, ...)
  node.spawn(spoil, value)
  fn(...)
end

local use, show
%s
node.on("use", function() use() return { type = "use_ok" } end)
node.on("show", function() return { type = "show_ok", data = show() } end)
]]

--- Returns the case of a CRDT. `change` is code that changes the object `it`.
---@param name string
---@param change string
---@return string
local function crdt(name, change)
  return ([[
    local it, other = m("crdt.%s").new(), m("crdt.%s").new()
    m("crdt.gossip").start(it)
    it:on_change(spoil)
    local function change(it, name) %s end
    function use()
      change(it, "milk")
      call(it, "value") call(it, "state")
      other:merge(it:state())
      change(other, "tea")
      call(it, "merge", other:state())
      call(it, "value") call(it, "state")
    end
    function show() return it:value() end]]):format(name, name, change)
end

local CASES = {
  g_set = crdt("g_set", "call(it, 'add', item(name))"),
  g_counter = crdt("g_counter", "call(it, 'add', 3)"),
  pn_counter = crdt("pn_counter", "call(it, 'add', 3) call(it, 'add', -1)"),
  or_set = crdt("or_set", "call(it, 'add', item(name))"),
  lww_register = crdt("lww_register", "call(it, 'set', item(name))"),
  map = crdt("map", [[
    call(it, "put", name, item(), { ttl = 999 }) call(it, "add", "set", item(name))
    call(it, "add", "set", item("egg")) call(it, "discard", "set", item("egg"))
    call(it, "get", name) call(it, "get", "set") call(it, "keys")]]),

  registers = [[
    local it, other = m("registers").new(), m("registers").new()
    function use()
      call(it, "write", { { "a", item() } })
      call(it, "merge", other:write({ { "b", item("tea") } }))
      call(it, "get", "a") call(it, "get", "b") call(it, "all")
    end
    function show() return it:all() end]],

  clocks = [[
    local vector, lamport = m("clock.version_vector").new(), m("clock.lamport").new()
    local hybrid = m("clock.hybrid").new({ now = function() return 1 end })
    function use()
      call(vector, "merge", { a = 2 }) call(vector, "state") call(vector, "values")
      call(lamport, "receive", { 5, "a" }) call(lamport, "stamp")
      call(hybrid, "receive", { 5, 5, "a" }) call(hybrid, "stamp")
    end
    function show() return { vector:state(), lamport:stamp(), hybrid:stamp() } end]],

  seen = [[
    local first = json.array({ item("egg") })
    local it = m("seen").new(first)
    function use()
      spoil(first, it[1])
      call(it, "add", item()) call(it, "merge", json.array({ item("tea") }))
      call(it, "values") call(it, "digest") spoil(it:since(0)[1], it[2])
    end
    function show() return { it, it:digest(), it[1], it[2] } end]],

  logs = [[
    local it, synced = m("log").new(), m("synced_log").new({ file = "synced.log" })
    function use()
      call(it, "append", "k", item()) call(it, "insert", "k", 5, item("tea"))
      call(it, "entries", "k") call(it, "keys") spoil(it:read("k")[1])
      local value = item()
      spoil_meanwhile(value, synced.append, synced, "k", value)
      spoil(synced:read("k")[1])
    end
    function show() return { it:entries("k"), it:keys(), (synced:read("k")) } end]],

  outbox = [[
    local got = m("seen").new()
    local options = { name = "news", receive = function(_, entries)
      got:merge(entries)
      spoil(entries)
    end }
    local box = m("outbox").start(options)
    spoil(options)
    function use() call(box, "add", item()) end
    function show() return got end]],

  kv = [[
    local store = m("kv").seq
    function use()
      local key, default = item("key"), item()
      spoil_meanwhile({ key, default }, store.update, store, key, function(old)
        return { old = old }
      end, default)
    end
    function show()
      local key = item("key")
      node.spawn(spoil, key)
      return store:read_newest(key, "none")
    end]],

  quorum = [[
    local got = m("seen").new()
    node.on("keep", function(msg) got:add(msg.body.item) return { type = "keep_ok" } end)
    function use()
      local ids, body = { "n0", "n1", "n2" }, { type = "keep", item = item() }
      spoil(m("quorum").ask(ids, body, { count = 0 }))
      spoil(ids, body)
    end
    function show() return got end]],

  swim = [[
    local it = m("swim").start()
    it:on_metadata(function(_, metadata) spoil(metadata) end)
    function use() call(it, "set_metadata", item()) call(it, "metadata", "n0") end
    function show()
      call(it, "all", "alive")
      return { it:all("alive"), it:metadata("n0") }
    end]],

  raft = [[
    local got = m("seen").new()
    local group = m("raft").start({ apply = function(change) got:add(change) end,
      save = function() return got end, load = function(values) got:merge(values) end })
    function use()
      local change = item()
      spoil_meanwhile(change, group.change, group, change)
    end
    function show() return got end]],

  ["dict"] = [[
    local it = m("dict").new()
    function use() call(it, "set", "k", item()) call(it, "get", "k") spoil(it:parts()()) end
    function show() return it:get("k") end]],

  ["a graph"] = [[
    local given = { n0 = { "n1" }, n1 = { "n0", "n2" }, n2 = { "n1" } }
    local own, all = m("gossip").graph(given), m("gossip").graph("given")
    spoil(given)
    function use() spoil(all.neighbours) end
    function show() return { own.neighbours, node.peers } end]],

  topologies = [[
    local topology, ids = m("topology"), { "a", "b", "c", "d" }
    local graph = topology.ring(ids)
    function use()
      for _, name in ipairs(topology.names) do spoil(topology.build(name, ids)) end
      spoil(topology.neighbours(graph, "a"), topology.path_lengths(graph, "a"))
    end
    function show() return { ids, graph, topology.total(ids) } end]],

  errors = [[
    function use() spoil(m("errors").body(m("errors").new("abort")), m("errors").new("abort")) end
    function show() return m("errors").body(m("errors").new("abort")) end]],
}

for _, policy in ipairs({ "flood", "push", "batch", "plumtree", "hub", "direct", "push_pull",
  "anti_entropy", "rumor", "gossipsub" }) do
  CASES["the policy " .. policy] = ([[
    local options = { policy = "%s" }
    if options.policy == "gossipsub" then options.degree = 0 end -- so values come from its cache
    local spread = m("gossip").start(options)
    spoil(options)
    spread:on_change(spoil)
    function use() call(spread, "add", item()) end
    function show() return spread.values end]]):format(policy)
end

--- Returns what all nodes show in the end, as JSON.
---@param code string
---@param spoils boolean
---@return string
local function outcome(code, spoils)
  local nodes = testing.start(SCRIPT:format(spoils, code), { nodes = 3, strict = true })
  nodes:run(5)
  if code:find("plumtree") then -- so it must send its stored value in a repair
    nodes:drop("n0", "n1", "plum_values")
    nodes:drop("n2", "n1", "plum_values")
  end
  assert(nodes:ask("n0", { type = "use" }, 10))
  nodes:run(15)
  local shown = {}
  for _, id in ipairs(nodes.ids) do
    shown[id] = assert(nodes:ask(id, { type = "show" })).data
  end
  return json.encode(shown, true)
end

describe("changing its tables afterwards does not affect", function()
  for title, code in pairs(CASES) do
    it(title, function()
      assert.equal(outcome(code, false), outcome(code, true))
    end)
  end
end)

describe("a script that reorders node.ids and empties node.peers", function()
  for _, policy in ipairs({ "hub", "direct", "batch", "plumtree", "anti_entropy" }) do
    it("does not affect the policy " .. policy, function()
      local code = ([[
        node.on_init(function()
          if node.id == "n0" then
            table.sort(node.ids, function(a, b) return a > b end)
            table.remove(node.peers) table.remove(node.peers)
          end
        end)
        local spread = m("gossip").start { policy = %q }
        function use() spread:add(1) end
        function show() return spread.values end]]):format(policy)
      assert.equal('{"n0":[1],"n1":[1],"n2":[1]}', outcome(code, false))
    end)
  end
end)

describe("a value that is nested too deeply changes nothing in", function()
  for name, calls in pairs({
    ["crdt.or_set"] = { "it:add(deep)", "it:state()" },
    ["crdt.lww_register"] = { "it:set(deep)", "it:state()" },
    registers = { "it:write({ { 'a', 1 }, { 'b', deep } })", "it:all()" },
  }) do
    it(name, function()
      local nodes = testing.start(SCRIPT:format(false, ([[
        local it, deep = m("%s").new(), {}
        for _ = 1, 124 do deep = { deep } end
        function use() %s end
        function show() return json.encode(%s, true) end]]):format(name, calls[1], calls[2])))
      local before = nodes:ask("n0", { type = "show" }).data
      assert.equal(12, select(2, nodes:ask("n0", { type = "use" })).code)
      assert.equal(before, nodes:ask("n0", { type = "show" }).data)
    end)
  end
end)
