-- #slow
-- Faults of single messages, and the adversary that decides on them.

local bench = dofile("tests/helpers/bench.lua")
local journal = require "sim.diagnosis.journal"
local lists = require "sim.base.lists"
local options = require "sim.options"
local printer = require "sim.options.printer"
local runs = require "sim.run"
local scenario = require "sim.shrink.scenario"
local schedule = require "sim.nemesis.schedule"

local PAXOS = "challenges/examples/caspaxos.lua --node-count 3 --latency 5 "
  .. "--latency-dist exact --no-head-of-line --concurrency 4n --time-limit 3 "
  .. "--load-style unique-values "

local function run_of(opts)
  opts = type(opts) == "string" and options.describe(lists.matches(opts, "%S+")) or opts
  return assert(runs.make(opts, function(world) world:journal() end))
end

describe("a fault of one message", function()
  -- Ten times a second, n0 sends n1 a ping and then a number.
  local function received(fault)
    local run = bench.run([[
      local count = 0
      node.on("echo", function(msg) return { type = "echo_ok", echo = msg.body.echo } end)
      node.on("ping", function() end)
      node.on("data", function(msg) print("got " .. msg.body.count) end)
      node.on_init(function()
        node.every(0.1, function()
          count = count + 1
          if node.id == "n0" then
            node.send("n1", { type = "ping" })
            node.send("n1", { type = "data", kind = "count", count = count })
          end
        end)
      end)]], "--node-count 2 --time-limit 1 --rate 0 --faults " .. fault)
    return table.concat(lists.matches(run.world:log("n1"), "got (%d+)"), " ", 1, 6)
  end

  it("strikes the first of its kind", function()
    assert.equal("1 2 4 5 6 7", received("drop=count:n0/n1@0.15-0.45"))
    assert.equal("1 2 4 5 3 6", received("delay=count:n0/n1@0.15-0.45"))
    assert.equal("1 2 3 4 5 3", received("replay=count:n0/n1@0.15-0.45"))
    assert.equal("1 2 3 4 5 6", received("drop=ping:n0/n1@0.15-0.45"))
    assert.equal("1 2 3 4 5 6", received("drop=data:n0/n1@0.15-0.45")) -- `kind` comes first
  end)

  it("is printed as it is parsed, and only it takes a kind", function()
    local text = "drop=a.b-c:n0/n1@1-2,delay=x@3-4"
    assert.equal(text, schedule.format(schedule.parse(text)))
    assert.matches("kill cannot target one message", select(2, schedule.parse("kill=a:n0@1-2")))
  end)
end)

describe("the adversary", function()
  it("lets most broadcasts reach a bare majority in time", function()
    local bare, all = 0, 0
    for seed = 1, 5 do
      local late = {}
      for _, m in ipairs(journal.read(run_of(PAXOS .. "--adversary delay --seed " .. seed))
        .messages) do
        if m.kind == "accept" and m.src ~= m.dest then
          late[m.body.ballot] = (late[m.body.ballot] or 0)
            + (m.received_us > m.sent_us + 5000 and 1 or 0)
        end
      end
      for _, count in pairs(late) do
        bare, all = bare + (count == 1 and 1 or 0), all + 1
      end
    end
    assert.is_true(all > 30 and bare > all / 2, bare .. " of " .. all)
  end)

  it("uses each fault that it is given, and no other", function()
    local names, used = "cut,one-way,pause,kill,hold,delay,replay,drop,slow-disk", {}
    for seed = 1, 8 do
      for _, window in ipairs(run_of(PAXOS .. ("--adversary %s --seed %d"):format(names, seed))
        .faults) do
        used[window.fault] = true
      end
    end
    for name in names:gmatch("[^,]+") do
      assert.is_true(used[name], name)
    end
    for _, window in ipairs(run_of(PAXOS .. "--adversary drop").faults) do
      assert.equal("drop", window.fault)
    end
  end)

  it("makes decisions that --faults and --load repeat", function()
    local same = 0
    for seed = 1, 10 do
      local run = run_of(PAXOS .. "--adversary delay,drop,replay,kill --contention 30% "
        .. "--read-back 30% --seed " .. seed)
      local written = scenario.describe(scenario.with_options({ opts = run.opts,
        faults = scenario.faults_of(run), load = scenario.written_load_of(run) },
        { ["time-limit"] = 30 }))
      local again = run_of(options.describe(printer.words(written)))
      local function outcomes(of)
        return table.concat(lists.map(of.history, function(op)
          return ("%s %s %s"):format(op.outcome, op.result, op.complete_us)
        end), ",")
      end
      assert.is_nil(written.given.adversary)
      same = same + (outcomes(run) == outcomes(again) and 1 or 0)
    end
    assert.is_true(same >= 9, same) -- events of one microsecond may change their order
  end)

  it("does not shift later messages when a fault is taken away", function()
    local LOAD = '--load [[0.1,0,"write",{"key":0,"value":1}],[1,1,"write",{"key":1,"value":2}]]'
    local function ended(faults)
      return run_of(PAXOS .. LOAD .. faults).history[2].complete_us
    end
    assert.equal(ended(""), ended(" --faults drop=prepare:n0/n1@0.1-0.2"))
  end)
end)

describe("an exact latency", function()
  it("lets time pass for nodes that answer each other for ever", function()
    for _, latency in ipairs({ 0, 5 }) do
      local run = bench.run([[
        node.on("echo", function(msg)
          node.sleep(0.01)
          return { type = "echo_ok", echo = msg.body.echo }
        end)
        node.on("token", function(msg) node.send(msg.src, { type = "token" }) end)
        node.on_init(function() node.send(node.ids[1], { type = "token" }) end)
      ]], "--node-count 2 --time-limit 0.2 --recovery 5 --latency-dist exact --latency " .. latency)
      assert.same({}, run.problems)
    end
  end)
end)

describe("the load", function()
  it("never writes a value twice, or a key twice", function()
    for style, field in pairs({ ["unique-values"] = "value", ["write-once"] = "key" }) do
      local seen = {}
      for _, op in ipairs(run_of(PAXOS .. "--rate 20 --load-style " .. style).history) do
        if op.f ~= "read" then
          local mark = op.value[field] or op.value.to
          assert.is_nil(seen[mark])
          seen[mark] = true
        end
      end
      assert.is_true(#seen > 10)
    end
  end)

  it("gives operations a rival at another node", function()
    local history = run_of(PAXOS .. "--rate 1 --time-limit 10 --contention 1").history
    assert.is_true(#history > 10)
    for i = 2, #history, 2 do
      assert.not_equal(history[i - 1].node, history[i].node)
      assert.is_true(history[i].invoke_us - history[i - 1].invoke_us <= 20000)
    end
  end)

  it("reads each change back at every node", function()
    local readers, keys = {}, 0
    for _, op in ipairs(run_of(PAXOS .. "--load-style write-once --read-back 0").history) do
      if op.f == "write" and op.outcome == "ok" then
        readers[op.value.key], keys = {}, keys + 1
      elseif op.invoke_us > 3e6 and op.outcome == "ok" then
        readers[op.value.key][op.node] = true
      end
    end
    assert.is_true(keys > 5)
    for _, nodes in pairs(readers) do
      assert.same({ n0 = true, n1 = true, n2 = true }, nodes)
    end
  end)

  it("keeps its pace after an operation that ends at once", function()
    local history = run_of("challenges/kafka_5a.lua --node-count 1 --concurrency 2 --time-limit 1")
      .history
    assert.equal("crash", history[1].f)
    assert.is_true(history[2].invoke_us > history[1].invoke_us)
  end)

  it("is refused if the workload cannot draw it", function()
    local function why(words)
      return select(2, runs.make(options.describe(lists.matches(words, "%S+"))))
    end
    assert.matches("echo cannot read back", why("challenges/echo_1.lua --read-back 1"))
    assert.matches("echo has none", why("challenges/echo_1.lua --load-style write-once"))
    assert.matches("did you mean write%-once", why(PAXOS .. "--load-style write-onec"))
  end)
end)
