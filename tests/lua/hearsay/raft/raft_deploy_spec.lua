-- #slow
-- Faults during a deployment and a handover. SEEDS in the environment runs more seeds.

local sh = dofile("tests/helpers/shell.lua").open(teardown)
local start = dofile("tests/lua/hearsay/raft/raft_operator.lua")

-- Each item is stored times 10^version, so an upgrade that is missed or repeated changes the list.
local SCRIPT = [[
  local node, raft = require "hearsay", require "hearsay.raft"
  local options, items = node.parameters({ durable = true, snapshot = 1 }, ...), {}
  local group = raft.start { durable = true, snapshot = options.snapshot, version = %d,
    upgrade = function(from, to)
      for i, item in ipairs(items) do
        items[i] = item * 10 ^ (to - from)
        if %s then return nil, require("hearsay.errors").new("abort") end
      end
    end,
    apply = function(value) table.insert(items, value * 10 ^ raft.version()) end,
    save = function() return items end, load = function(saved) items = saved end }
  node.on("change", function(msg)
    local ok, err = group:change(msg.body.value)
    return ok and { type = "change_ok" }, err
  end)
  node.on("read", function()
    local list, ok, err = {}, group:read()
    for i, item in ipairs(items) do list[i] = item / 10 ^ raft.version() end
    return ok and { type = "read_ok", list = list, version = raft.version() }, err
  end)
  node.on("look", function() return { type = "look_ok", is_leader = group:is_leader() } end)]]

local function begin(seed, is_strict)
  local operator = start(sh:write("list.lua", SCRIPT:format(1, false)), seed, is_strict)
  operator:load(1)
  return operator
end

local function restart(operator, id)
  operator.nodes:restart(id)
end

local FAULTS = {
  restart,
  function(operator)
    for _, id in ipairs(operator.ids) do
      restart(operator, id)
    end
  end,
  function(operator, id)
    operator.nodes:isolate(id)
    operator:load(1)
    operator.nodes:heal()
  end,
  function(operator, id)
    operator.nodes:pause(id)
    operator:load(1)
    operator.nodes:resume(id)
  end,
}

local function strike(operator)
  operator:pick(FAULTS)(operator, operator:pick(operator.ids))
end

for seed = 1, tonumber(os.getenv("SEEDS")) or 6 do
  describe("a Raft group with seed " .. seed, function()
    it("upgrades once, whatever strikes meanwhile", function()
      local is_broken = seed % 3 == 0
      local operator = begin(seed, not is_broken) -- the two upgrades have different results
      for _, fails in ipairs({ is_broken, false }) do
        local script = sh:write(("list_%s.lua"):format(fails), SCRIPT:format(3, fails))
        for _, id in ipairs(operator.ids) do
          operator.nodes:stop(id)
          operator.nodes:start(id, { script = script })
          operator:load(operator.random:unit())
        end
        for _ = 1, 3 do
          strike(operator)
          operator:load(operator.random:unit())
        end
      end
      assert.equal(3, operator:check(assert).version)
    end)

    it("loses nothing in a handover, whatever strikes meanwhile", function()
      local operator, logs = begin(seed, true), ""
      for round = 1, 5 do
        local leader = operator:leader() or "n0"
        operator.nodes.cluster:client():request(leader, { type = "live_stop" }, 5, function() end)
        if round > 1 then
          operator.nodes:run(operator:pick({ 0.01, 0.1 }) * operator.random:unit())
          strike(operator)
        end
        operator:load(0.3)
        logs = logs .. operator.nodes:log(leader)
        restart(operator, leader)
        operator:load(1.5)
      end
      assert.matches("hands over", logs)
      operator:check(assert)
    end)
  end)
end
