-- #slow
-- A workload's model finds races through every command that judges a run.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local KEY = "verdict-record"

local sh = shell.open(teardown)

local function sim(words)
  return sh:run(sh.root .. "/sim " .. words, { cwd = sh.folder })
end

local function results(words)
  local ran = sim(words .. " --json")
  return assert(json.decode(ran.out), ran.err)
end

sh:write("quota.lua", [[local errors = require "hearsay.errors"
local kv = require "hearsay.kv"
local node = require "hearsay"
local settings = node.parameters({ bug = true }, ...)
errors.define(1001, "over_quota", { definite = true })
node.on("create", { user = "string", code = "string" }, function(msg)
  local used, err = kv.lin:read(msg.body.user, 0)
  if not used then return nil, err end
  if used >= 2 then return nil, errors.new("over_quota") end
  used, err = kv.lin:update(msg.body.user, function(n)
    if n >= 2 and not settings.bug then return nil, errors.new("over_quota") end
    return n + 1
  end, 0)
  return used and { type = "create_ok" }, err
end)
node.on("usage", { user = "string" }, function(msg)
  local used, err = kv.lin:read(msg.body.user, 0)
  return used and { type = "usage_ok", used = used }, err
end)]])

local WORKLOAD = [[local workload = require("sim.workloads").from_fields {
  create = { user = "string", code = "string" }, usage = { user = "string" } }
workload.model = {
  key = function(op) return op.value.user end,
  init = function() return { used = 0 } end,
  step = function(state, op)
    if op.f == "usage" then return not op.result or op.result.used == state.used end
    if op.error then return state.used == 2 end
    state.used = state.used + 1
    return state.used <= 2, "the quota was used up"
  end }
%s
return workload]]

local function with(code)
  sh:write("w.lua", WORKLOAD:format(code or ""))
  return " quota.lua -w w.lua "
end

local BUSY = "--no-report --node-count 2 --concurrency 12 --rate 300 --time-limit 1 --latency 20 "

describe("a workload's model", function()
  it("fails a race in `test`, and again in `check`", function()
    local ran = sim("test" .. with() .. BUSY)
    assert.equal(1, ran.status)
    assert.matches("create {.*got ok {}, which fits no order.*quota was used up",
      (ran.out:gsub("%s+", " ")))
    assert.matches("w.lua:10 %(return state.used <= 2.* state {used=2}.* s n%d gets create",
      (ran.out:gsub("%s+", " ")))
    assert.matches("INVALID.*has the same results", sim("check").out)
  end)

  it("lets a search find the race at once, and show the test that both clients passed", function()
    local found = results("explore --seeds 5" .. with()).failures[1]
    assert.equal("contention", found.style)
    assert.same({ 0, 3 }, { found.shrunk.faults, found.shrunk.operations })
    local tests = 0
    for _, event in ipairs(found.shrunk.story) do
      for _, line in ipairs(event.lines or {}) do
        tests = tests + (line.text:find("if used >= 2", 1, true) and 1 or 0)
      end
    end
    assert.equal(3, tests)
  end)

  it("passes the correct script, also if requests have unknown outcomes", function()
    local found = results("test" .. with() .. BUSY .. "bug=false --nemesis loss "
      .. "--nemesis-interval 0.1")
    assert.is_true(found.stats["info-count"] > 0)
    assert.is_true(found.workload["valid?"])
  end)

  it("judges a program that is no script, with the errors that the workload defines", function()
    sh:write("full.py", [[import json, sys
for line in sys.stdin:
    msg = json.loads(line)
    body = {"type": "init_ok"} if msg["body"]["type"] == "init" else {"type": "error", "code": 1001}
    body["in_reply_to"] = msg["body"]["msg_id"]
    print(json.dumps({"src": msg["dest"], "dest": msg["src"], "body": body}), flush=True)]])
    with('require("hearsay.errors").define(1001, "over_quota", { definite = true })')
    assert.matches("got over_quota, which fits no order",
      results("test full.py -w w.lua --no-report --node-count 1 --time-limit 1")[KEY].headline)
  end)

  it("is checked beside `check`", function()
    local run = "test" .. with([[workload.check = function(history)
      return { ["valid?"] = false, errors = { "own error" }, count = #history } end]]) .. BUSY
    assert.matches("fits no order", results(run)[KEY].headline)
    local found = results(run .. "bug=false")
    assert.same({ "own error", found.stats.count }, { found[KEY].headline, found.workload.count })
  end)

  it("leaves alone a field of that name which a checker keeps for itself", function()
    assert.equal("own error", results("test" .. with([[workload.model = "strict"
      workload.check = function() return { errors = { "own error" }, ["valid?"] = false } end]])
      .. BUSY)[KEY].headline)
  end)

  it("never passes a run on which its search has run out of budget, however short", function()
    local found = results("test" .. with('require("sim.checkers.model").budget = -1')
      .. [=[--no-report --load '[[0,0,"usage",{"user":"a"}]]']=])[KEY]
    assert.equal("UNKNOWN", found.mark)
    assert.matches("ran out of budget", found.headline)
  end)

  it("never passes a search in which that has happened in one seed", function()
    local found = results("explore --seeds 40 bug=false" .. with([[local draw = workload.generator
      function workload.generator(opts, random)
        require("sim.checkers.model").budget = opts.seed == 2 and -1 or 1e6
        return draw(opts, random)
      end]]))
    assert.same({ "DOUBT", 1 }, { found[KEY].mark, found["unknown-count"] })
    assert.matches("in seed 2, the model's search ran out of budget", found[KEY].headline)
  end)

  it("passes a script whose `update` gives up under contention", function()
    sh:write("hasty.lua", [[local store = require("hearsay.kv").lin:with { deadline = 0.01 }
      require("hearsay").on("hit", function()
        local n, err = store:update("hits", function(n) return n + 1 end, 0)
        return n and { type = "hit_ok" }, err
      end)]])
    sh:write("hits.lua", [[local workload = require("sim.workloads").from_fields { hit = {} }
      workload.model = { init = function() return {} end,
        step = function(_, op) return not op.error end }
      return workload]])
    local found = results("test hasty.lua -w hits.lua " .. BUSY)
    assert.is_true(found.stats["fail-count"] > 0)
    assert.same({ "VALID", "the requests fit the model" }, { found[KEY].mark, found[KEY].headline })
  end)

  it("judges an error that the function of `update` has returned", function()
    sh:write("picky.lua", [[local store = require("hearsay.kv").lin:with { deadline = 0.01 }
      local refusal = require("hearsay.errors").new("precondition_failed")
      require("hearsay").on("create", function()
        return store:update("used", function() return nil, refusal end, 0)
      end)]])
    with()
    assert.matches("got precondition_failed, which fits no order", results("test picky.lua "
      .. [=[-w w.lua --no-report --load '[[0,0,"create",{"user":"a"}]]']=])[KEY].headline)
  end)

  it("is refused if it is misspelt, instead of being ignored", function()
    for code, why in pairs({
      ["workload.model.keys, workload.model.key = workload.model.key"] = "not read model.keys",
      ["workload.spec, workload.model = workload.model"] = "not read spec; write model =",
      ["workload.init, workload.step, workload.model = print, print"] = "not read step",
    }) do
      local ran = sim("test" .. with(code))
      assert.matches(why, (ran.err:gsub("%s+", " ")))
      assert.not_equal(0, ran.status)
    end
  end)

  it("has its mistakes shown with their lines", function()
    assert.matches("model.step must be a function",
      sim("test" .. with("workload.model.step = nil")).err)
    assert.matches("checker failed: w.lua:12: attempt to index", results("test" .. with(
      "function workload.model.step(state) return state.a.b end") .. BUSY)[KEY].headline)
  end)
end)

describe("a search with a model #full", function()
  it("uses no more clients than the model can check, and says so", function()
    local ran = sim("explore --seeds 60 bug=false" .. with([[local draw = workload.generator
      function workload.generator(opts, random)
        assert(opts.concurrency <= 12, "too many clients")
        return draw(opts, random)
      end]]))
    assert.matches("many clients at once.*model cannot check.* VALID", (ran.out:gsub("%s+", " ")))
  end)

  it("finds the stale read of a Raft leader among its first seeds", function()
    sh:write("stale.lua", [[local node = require "hearsay"
      local data = require("hearsay.dict").new()
      local group = require("hearsay.raft").start { state = data,
        apply = function(change) data:set(change[1], change[2]) end }
      node.on("set", function(msg)
        local ok, err = group:change { msg.body.key, msg.body.value }
        return ok and { type = "set_ok" }, err
      end)
      node.on("get", function(msg)
        if not group:is_leader() then
          local ok, err = group:read()
          if not ok then return nil, err end
        end
        return { type = "get_ok", value = data:get(msg.body.key) }
      end)]])
    sh:write("registers.lua", [[local workload = require("sim.workloads").from_fields {
        get = { key = "string" }, set = { key = "string", value = "integer" } }
      workload.model = { key = function(op) return op.value.key end,
        init = function() return {} end,
        step = function(state, op)
          if op.f == "set" then state.value = op.value.value end
          return op.f == "set" or not op.result or op.result.value == state.value
        end }
      return workload]])
    local found = results("explore stale.lua -w registers.lua --seeds 45").failures[1]
    assert.equal("stale leader", found.style)
  end)
end)

describe("a checker that answers unknown", function()
  it("has its own reason shown", function()
    assert.equal("nobody paid", results("test" .. with([[workload.model = nil
      workload.check = function() return { ["valid?"] = "unknown", errors = { "nobody paid" } } end
    ]]) .. BUSY)[KEY].headline)
  end)
end)
