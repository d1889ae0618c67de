-- #slow
-- The library's messages beside those of a script: their types, and when the first one goes out.

local lists = require "hearsay.internal.lists"
local policies = require "hearsay.gossip.policies"
local shell = dofile("tests/helpers/shell.lua")
local testing = require "hearsay.testing"

-- By name: code that defines `add` and `size`.
local PARTS = {
  ["a counter with a large state"] = [[
    local total = require("hearsay.crdt.g_counter").new()
    require("hearsay.crdt.gossip").start(total)
    local function add(text) total:merge({ [text] = 1 }) end
    local function size() return total:value() end
  ]],
  raft = [[
    local count = 0
    local group = require("hearsay.raft").start({ apply = function() count = count + 1 end,
      save = function() return count end, load = function(saved) count = saved end })
    local function add(text) assert(group:change(text)) end
    local function size() return count end
  ]],
  membership = [[
    local spread = require("hearsay.membership").start():serve(
      require("hearsay.gossip").start({ policy = "push" }))
    require("hearsay.swim").start()
    local function add(text) spread:add(text) end
    local function size() return #spread.values end
  ]],
}
for _, policy in ipairs(policies.names) do
  PARTS[policy] = ([[
    local spread = require("hearsay.gossip").start({ policy = %q })
    local function add(text) spread:add(text) end
    local function size() return #spread.values end
  ]]):format(policy)
end

local function script(before, part, after)
  return ([[
    local node = require "hearsay"
    local function take(kind) node.on(kind, function() return { type = "mine" } end) end
    %s %s %s
    node.on("add", function(msg) add(msg.body.text) return { type = "add_ok" } end)
    node.on("size", function() return { type = "size_ok", size = size() } end)
  ]]):format(before, part, after)
end

for name, part in pairs(PARTS) do
  it(name .. " works beside a script that handles all its message types", function()
    local types = lists.filter(testing.start(script("", part, "")).world:types("n0"),
      function(kind) return kind ~= "add" and kind ~= "size" end)
    local takes = ('take "%s"'):format(table.concat(types, '" take "'))
    for _, source in ipairs({ script(takes, part, ""), script("", part, takes) }) do
      local nodes = testing.start(source, { nodes = 3, latency = 10, strict = true })
      nodes:run(3)
      for i = 1, 30 do
        nodes:ask("n1", { type = "add", text = ("%04d"):format(i):rep(100) })
      end
      nodes:run(15)
      assert(nodes:ask("n0", { type = "size" }).size >= (name == "rumor" and 1 or 30))
      for _, kind in ipairs(types) do
        assert.equal("mine", nodes:ask("n0", { type = kind }).type)
      end
      for _, message in ipairs(nodes:sent()) do
        assert.is_false(lists.contains(types, message.body.type))
      end
    end
  end)
end

it("a script's links keep apart from those of a policy with the same type", function()
  local nodes = testing.start(script("", PARTS.batch, [[
    local link, mine = require "hearsay.gossip.link", require("hearsay.seen").new()
    local links = link.all(mine)
    link.on(links, "batch")
    node.on("mine", function()
      mine:add(node.id)
      links.n1:send("batch")
      return { type = "mine_ok", size = #mine }
    end)
  ]]), { nodes = 2, strict = true })
  nodes:ask("n0", { type = "mine" })
  nodes:run(5)
  assert.same({ 0, 2 },
    { nodes:ask("n1", { type = "size" }).size, nodes:ask("n1", { type = "mine" }).size })
end)

it("two handlers of a script for one type are still an error", function()
  local _, why = testing.load(script("", PARTS.batch, 'take "batch" take "batch"'),
    { nodes = { "n0" } })
  assert.matches('"batch" has a handler already', why)
end)

describe("after an init as Maelstrom sends it", function()
  local function start(path, args)
    local nodes = testing.start(path, { nodes = 3, args = args, init = false })
    for _, id in ipairs(nodes.ids) do
      nodes:ask(id, { type = "init", node_id = id, node_ids = nodes.ids })
    end
    nodes:run(30)
    return nodes
  end

  local function check_silence(nodes)
    for _, message in ipairs(nodes:sent()) do
      local is_between_nodes = lists.contains(nodes.ids, message.src)
        and lists.contains(nodes.ids, message.dest)
      assert(not is_between_nodes, message.body.type)
    end
  end

  it("no solution or variant writes to a peer", function()
    for _, path in ipairs(shell.lines(shell.output(
      "ls challenges/*.lua challenges/variants/*.lua challenges/membership/swim.lua"))) do
      -- Durable 5c also needs the envelope's `id`, so tests/node/restart_spec.lua checks it.
      if path ~= "challenges/variants/kafka_5c_durable.lua" then
        local is_silent, why = pcall(check_silence, start(path))
        assert(is_silent, path .. ": " .. tostring(why))
      end
    end
  end)

  it("no policy writes to a peer, with or without a disk", function()
    for _, policy in ipairs(policies.names) do
      for _, durable in ipairs({ false, true }) do
        check_silence(start("challenges/broadcast_3d.lua", { policy = policy, durable = durable }))
      end
    end
  end)

  it("a client's request shows that all have started", function()
    local nodes = start("challenges/broadcast_3e.lua")
    nodes:ask("n1", { type = "read" })
    nodes:run(3)
    assert.equal("hub_up", nodes:sent()[1].body.type)
  end)

  it("so do values on the disk", function()
    local nodes = start("challenges/g_set.lua", { durable = true })
    nodes:ask("n1", { type = "add", element = 7 })
    nodes:kill("n1")
    nodes.world:start("n1")
    nodes:ask("n1", { type = "init", node_id = "n1", node_ids = nodes.ids })
    nodes:run(5)
    assert.same({ 7 }, nodes:ask("n2", { type = "read" }).value)
  end)
end)

describe("a part of the library that starts after init", function()
  it("is refused, since it would never run", function()
    assert.error_matches(function()
      testing.start([[local node = require "hearsay"
        node.on_init(function() require("hearsay.gossip").start({ policy = "push" }) end)]])
    end, ":2: gossip.start: expected a call in the script's main part")
  end)
end)

describe("a user's own policy", function()
  it("gets no method on_change, but gossip.on_change follows its values", function()
    local nodes = testing.start([[local node, gossip = require "hearsay", require "hearsay.gossip"
      local spread = gossip.start({ policy = { start = function()
        return { values = require("hearsay.seen").new(),
          add = function(self, value) return self.values:add(value) end }
      end } })
      gossip.on_change(spread, function(value) print("got", value, spread.on_change) end)
      node.on_init(function() spread:add(7) end)]], { strict = true })
    nodes:run(1)
    assert.matches("got%s+7%s+nil", nodes:log("n0"))
  end)
end)
