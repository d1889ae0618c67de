-- #slow
-- Deploys another `apply` under load, and compares every answer with the final state. SEEDS in the
-- environment runs more seeds.

local randoms = require "hearsay.random"
local testing = require "hearsay.testing"

local Run = {}
Run.__index = Run

function Run:pick()
  return self.ids[self.random:upto(#self.ids)]
end

-- Sends a request every 30 ms, until the run is over.
function Run:send()
  local op = { type = self.random:unit() < 0.7 and "add" or "read", id = #self.ops + 1,
    size = self.random:upto(6) }
  table.insert(self.ops, op)
  local body = { type = op.type, id = op.id, size = op.size }
  self.nodes.cluster:client():request(self:pick(), body, 6, function(reply, err)
    op.reply, op.code = reply, err and err.code
  end)
  if not self.is_over then
    self.nodes.world:after(0.03, function() self:send() end)
  end
end

-- Starts nodes with some parameters, besides those of the whole run.
function Run:start(ids, changes)
  local args = { limit = 3 }
  for _, more in ipairs({ self.args, changes }) do
    for name, value in pairs(more) do
      args[name] = value
    end
  end
  self.nodes:start(ids, { args = args })
  self.nodes:run(1.5 + self.random:unit())
end

function Run:roll(changes, ids, how)
  for _, id in ipairs(ids or self.ids) do
    self.nodes[how or "stop"](self.nodes, id)
    self:start(id, changes)
  end
end

function Run:refusal(id)
  return (select(2, self.nodes:ask(id, { type = "read" })) or {}).text
end

-- Checks that all nodes serve one state, which has this limit and agrees with every answer.
function Run:check(limit)
  self.is_over = true
  self.nodes:run(2)
  local state, kept, sums = nil, {}, { [0] = 0 }
  for _, id in ipairs(self.ids) do
    local its = assert(self.nodes:ask(id, { type = "read", is_final = true })).state
    state = state or its
    assert.same(state, its)
  end
  for i, id in ipairs(state.ids) do
    kept[id], sums[i] = true, sums[i - 1] + id
  end
  for _, op in ipairs(self.ops) do
    if op.type == "read" and op.reply then
      assert.equal(sums[op.reply.count], op.reply.sum)
    elseif op.type == "add" and (op.reply or op.code == 22 or op.code == 11) then
      assert.equal(op.reply ~= nil, kept[op.id] == true)
    end
  end
  assert.truthy(self.nodes:ask(self:pick(), { type = "add", id = 0, size = limit }))
  assert.equal(22, select(2, self.nodes:ask("n0", { type = "add", id = 0, size = limit + 1 })).code)
  return state
end

local function begin(seed, count, args, network)
  local self = setmetatable({ random = randoms.stream(seed, "load"), ops = {}, args = args or {} },
    Run)
  self.nodes = testing.start("tests/lua/fixtures/raft_limit.lua",
    { nodes = count or 3, seed = seed, latency = not network and 2 or nil, network = network,
      disk = self.args.durable ~= false, args = args })
  self.ids = self.random:shuffle({ table.unpack(self.nodes.ids) })
  self.nodes:run(1)
  self:send()
  self.nodes:run(1)
  return self
end

local NEW = { limit = 5 }

for seed = 1, tonumber(os.getenv("SEEDS")) or 1 do
  describe("invariant 18, with seed " .. seed .. ": a new `apply`", function()
    for name, args in pairs({ plain = {}, ["with a schedule"] = { ticks = true },
      ["without a disk"] = { durable = false },
        ["with a read in on_init"] = { reads_at_init = true },
    }) do
      it("is deployed node by node, and then rolled back: " .. name, function()
        local run = begin(seed, seed % 3 == 0 and 5 or 3, args)
        run:roll(NEW)
        assert.truthy(run.nodes:ask("n0", { type = "add", id = 0, size = 5 }))
        run:roll({})
        run:check(3)
      end)
    end

    it("converts the data once", function()
      local run = begin(seed)
      run:roll({ limit = 5, version = 1 })
      assert.equal(1, run:check(5).upgrades)
    end)

    it("is rolled back after two nodes, although it has a higher version", function()
      local run = begin(seed)
      local two = { run.ids[1], run.ids[2] }
      run:roll({ limit = 5, version = 1 }, two)
      run:roll({}, two)
      assert.equal(0, run:check(3).upgrades)
    end)

    it("serves as soon as the last old node has stopped", function()
      local run = begin(seed)
      run:roll(NEW, { run.ids[1], run.ids[2] })
      run.nodes:stop(run.ids[3])
      assert.truthy(run.nodes:ask(run.ids[1], { type = "add", id = 0, size = 5 }))
      run:start(run.ids[3], {})
      assert.matches("that of raft_limit.lua.* limit=5", run:refusal(run.ids[3]))
      run:roll(NEW, { run.ids[3] })
      run:check(5)
    end)

    it("does not hold up the last old node for a large state, and the others catch up", function()
      local run = begin(seed, nil, { ballast = 600000 },
        { regions = { "slow" }, latency = { { 2 } }, bandwidth = { default = 1 } })
      run:roll(NEW, { run.ids[1], run.ids[2] })
      local began = run.nodes:now()
      run.nodes:stop(run.ids[3])
      assert.is_true(run.nodes:now() - began < 6) -- the transfer would outlast the drain's 9 s
      run:start(run.ids[3], NEW)
      assert.truthy(run.nodes:ask(run.ids[3], { type = "add", id = 0, size = 5 }))
      run.nodes:run(15)
      for _, id in ipairs(run.ids) do
        assert.is_nil(run:refusal(id))
      end
    end)

    it("converts the data while a node is down, which then catches up", function()
      for _, returns_with in ipairs({ {}, { limit = 5, version = 1 } }) do
        local run, new = begin(seed), { limit = 5, version = 1 }
        run.nodes:kill(run.ids[3])
        run:roll(new, { run.ids[1], run.ids[2] })
        assert.truthy(run.nodes:ask(run.ids[1], { type = "add", id = 0, size = 5 }))
        run:start(run.ids[3], returns_with)
        assert.equal(returns_with.version == nil, run:refusal(run.ids[3]) ~= nil)
        run:roll(new, { run.ids[3] })
        assert.equal(1, run:check(5).upgrades)
      end
    end)

    for count = 1, 5 do
      it(("serves after %d nodes have stopped, together or in turn"):format(count), function()
        local run = begin(seed + 1, count, { ticks = true })
        run.nodes:stop(run.ids)
        run:start(run.ids, NEW)
        assert.truthy(run.nodes:ask("n0", { type = "add", id = 0, size = 5 }))
        for _, id in ipairs(run.ids) do
          run.nodes:stop(id)
        end
        run:start(run.ids, { limit = 4 })
        run:check(4)
      end)
    end

    it("needs the old script on any one node after a crash of the last", function()
      local run = begin(seed)
      run:roll(NEW, nil, "kill")
      run.nodes:run(2)
      local id = run:pick()
      assert.matches("Run raft_limit.lua %(script %x+%) on this node", run:refusal(id))
      run:roll({}, { id })
      run:roll(NEW, { id })
      run:check(5)
    end)

    it("gives no wrong answer, whichever script a node gets after a crash or a stop", function()
      local run = begin(seed, nil, { snapshot = 40, ticks = seed % 2 == 0 })
      for _ = 1, 6 do
        if run.random:unit() < 0.4 then
          run.nodes:isolate(run:pick())
        end
        run:roll(run.random:unit() < 0.6 and NEW or {}, { run:pick() },
          run.random:unit() < 0.5 and "kill" or "stop")
        run.nodes:heal()
      end
      run:roll(NEW)
      run.nodes:run(2)
      if run:refusal("n0") then
        run:roll({}, { "n0" })
        run:roll(NEW, { "n0" })
      end
      run:check(5)
    end)

    it("keeps the log of a waiting node short", function()
      local run = begin(seed, nil, { snapshot = 20 })
      run:roll(NEW, { "n0" })
      run.nodes:run(15)
      assert.is_true(run.nodes:ask("n0", { type = "look" }).entries < 60)
    end)
  end)

  it("an edit that `apply` cannot notice lets no node wait, with seed " .. seed, function()
    local run = begin(seed)
    run:roll({ greeting = "hi" }, nil, "kill")
    for _, id in ipairs(run.ids) do
      assert.not_matches("waits until", run.nodes:log(id))
    end
    run:check(3)
  end)
end
