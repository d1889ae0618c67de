-- #slow
-- Large states: hearsay.dict, snapshots in the background, and states beyond the longest line.

local json = require "hearsay.json"
local map = require "hearsay.dict"
local shell = dofile("tests/helpers/shell.lua")
local testing = require "hearsay.testing"

local LIN_KV = "challenges/lin_kv.lua"

describe("a map", function()
  it("keeps its parts as they were, while many keys change", function()
    local values, count = map.new(), 20000
    for i = 1, count do
      values:set("k" .. i, i)
    end
    local saved, removed = {}, 0
    for part in values:parts() do
      for key, value in pairs(part) do
        saved[key] = value
      end
      for i = 1, count do
        values:set("k" .. i, i % 2 == 0 and -i or nil)
      end
    end
    for i = 1, count do
      assert(saved["k" .. i] == i and values:get("k" .. i) == (i % 2 == 0 and -i or nil))
      removed = removed + (values:get("k" .. i) and 0 or 1)
    end
    assert.equal(count / 2, removed)
    assert.equal(count - removed, #values)
  end)

  local function contents(values, meanwhile)
    local all, count = {}, 0
    for part in values:parts() do
      count = count + 1
      for key, value in pairs(part) do
        all[key] = value
      end
      if meanwhile then
        meanwhile()
      end
    end
    return all, count
  end

  it("gives its parts as they were at the start, and keeps what was set meanwhile", function()
    local values, before, long = map.new(), { no = false }, ("x"):rep(100000)
    for i = 1, 9 do
      before["k" .. i] = i % 2 == 0 and long or { long }
    end
    values:add(before)
    local all, count = contents(values, function()
      for i = 1, 9 do
        values:set("k" .. i, nil)
      end
      values:set("k1", false)
      values:set("new", 1)
      assert.same({ false, 1, false }, { values:get("k1"), values:get("new"), values:get("no") })
      assert.is_nil(values:get("k2"))
    end)
    assert.same({ before, 5 }, { all, count })
    assert.same({ k1 = false, new = 1, no = false }, (contents(values)))
  end)

  it("loses nothing when a snapshot is abandoned", function()
    local values = map.new()
    values:set("a", 1)
    values:parts()
    values:set("b", 2)
    assert.same({ a = 1, b = 2 }, (contents(values)))
    assert.error_matches(function() values:set(1, 1) end, "expected a key, a string")
  end)
end)

describe("raft.start", function()
  it("needs either save and load, or a state", function()
    for options, why in pairs({
      ["save = print"] = "load must be a function, got nil",
      ["state = {}"] = "state.parts must be a function, got nil",
      ["state = {}, save = print"] = "give either state, or save and load",
    }) do
      local _, err = testing.load(('require("hearsay.raft").start { apply = print, %s }\n')
        :format(options), { nodes = { "n0" } })
      assert.matches(why, err, 1, true)
    end
  end)
end)

describe("a snapshot of many parts", function()
  local KEYS = 60

  local function write(nodes, key, version)
    nodes:tell("n0", { type = "write", key = key, value = { version, ("x"):rep(30000) } })
  end

  local function assert_versions(nodes, id, version)
    for key = 1, KEYS do
      assert.equal(version, assert(nodes:ask(id, { type = "read", key = key })).value[1])
    end
  end

  it("loses nothing, whenever its node is killed", function()
    local nodes = testing.start(LIN_KV, { args = { durable = true, window = 0 }, strict = true })
    for version = 1, 12 do
      nodes:run(1)
      for key = 1, KEYS - 1 do
        write(nodes, key, version)
      end
      assert(nodes:ask("n0", { type = "write", key = KEYS, value = { version } }))
      nodes:run(version / 1500)
      nodes:restart("n0")
      nodes:run(1)
      assert_versions(nodes, "n0", version)
    end
  end)

  it("reaches a new disk though the leader makes newer ones, which serves clients", function()
    local nodes = testing.start(LIN_KV,
      { nodes = 3, latency = 5, args = { durable = true }, strict = true })
    local function write_all(version, pause)
      for key = 1, KEYS do
        write(nodes, key, version)
        nodes:run(pause)
      end
    end
    nodes:run(1)
    for version = 1, 3 do
      write_all(version, 0.01)
    end
    nodes:kill("n2")
    nodes:file("n2", "raft.log", false)
    nodes.world:link_latency("n0", "n2", 0.3)
    nodes:start("n2")
    for version = 4, 6 do
      write_all(version, 0.02)
    end
    nodes:run(3)
    assert_versions(nodes, "n2", 6)
    assert.equal(1, select(2, nodes:log("n2"):gsub("installs a snapshot", "")))
    assert.not_matches("no longer leads", nodes:log("n0"))
  end)
end)

describe("a state of many times --max-line", function()
  local sh = shell.open(teardown)

  -- Runs a real node, which gets each request once it has answered the one before.
  local function talk(script, bodies)
    local lines = {}
    table.insert(bodies, 1, { type = "init", node_id = "n0", node_ids = { "n0" } })
    for i, body in ipairs(bodies) do
      body.msg_id = i
      lines[i] = json.encode({ src = "c1", dest = "n0", body = body }) .. "\n"
    end
    sh:write("in", table.concat(lines))
    local ran = sh:run(([[cd %s && rm -f back && mkfifo back && while read -r line; do
      printf '%%s\n' "$line"; read -r reply <&3; printf '%%s\n' "$reply" >last; done <in 3<back |
      %s/node --max-line 8192 --data data %s/%s durable=true window=0 snapshot=5 deadline=60 >back
      cat last]]):format(shell.quote(sh.folder), shell.quote(sh.root), shell.quote(sh.root),
      script))
    assert.not_matches("traceback", ran.err)
    return json.decode(ran.out).body
  end

  for script, case in pairs({
    [LIN_KV] = { last = { type = "read", key = 1 } },
    ["tests/lua/fixtures/raft.lua"] = { type = "change", last = { type = "change", value = 1 } },
  }) do
    it("is saved and loaded by " .. script, function()
      sh:run("rm -rf " .. shell.quote(sh:path("data")))
      local value, bodies = ("x"):rep(1000), {}
      for key = 1, 100 do
        bodies[key] = { type = case.type or "write", key = key, value = value }
      end
      assert.matches("_ok", talk(script, bodies).type)
      local reply = talk(script, { case.last })
      assert(reply.value == value or reply.place == 101, json.encode(reply))
    end)
  end
end)

describe("a snapshot of save and load", function()
  local REGISTER = [[
    local node = require "hearsay"
    local value, loads = nil, 0
    local group = require("hearsay.raft").start {
      apply = function(change) value = change.keeps and value or change.value end,
      save = function() return %s end,
      load = function(saved)
        loads = loads + 1
        assert(%s)
        value = saved
      end,
      snapshot = 3,
    }
    node.on("change", function(msg) return group:change(msg.body) and { type = "change_ok" } end)
    node.on("read", function()
      assert(group:read())
      return { type = "read_ok", value = value }
    end)
  ]]

  -- What n2 reads after it has missed a change to `value`, and has got a snapshot.
  local function read_after(value, saved, condition)
    local nodes = testing.start(REGISTER:format(saved, condition), { nodes = 3, strict = false })
    assert(nodes:ask("n2", { type = "change", value = "old" }))
    nodes:isolate("n2")
    nodes:run(2)
    for i = 1, 10 do
      assert(nodes:ask("n0", { type = "change", value = value, keeps = i > 1 }))
    end
    nodes:heal()
    nodes:run(3)
    return assert(nodes:ask("n2", { type = "read" })).value
  end

  it("may be nil", function()
    assert.is_nil(read_after(nil, "value", "true"))
  end)

  it("is only the first result of save", function()
    assert.equal("new", read_after("new", "value, 7", "saved ~= 7"))
  end)

  it("is loaded again after load has raised", function()
    assert.equal("new", read_after("new", "value", "loads > 1"))
  end)
end)
