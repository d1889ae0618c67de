-- #slow
-- A run: clients, the load, the outcome of operations, and the final reads.

local bench = dofile("tests/helpers/bench.lua")
local clients = require "sim.run.client"
local clusters = require "sim.run.cluster"
local json = require "hearsay.json"
local testing = require "hearsay.testing"
local worlds = require "hearsay.world"

local run = bench.try
local BROADCAST, ECHO = "challenges/broadcast_3d.lua", "challenges/echo_1.lua"

local function by_worker(history)
  local lists = {}
  for _, op in ipairs(history) do
    lists[op.worker] = lists[op.worker] or {}
    table.insert(lists[op.worker], op)
  end
  return lists
end

describe("a client", function()
  local world, client, got, warned

  before_each(function()
    world, got, warned = worlds.new({ seed = 1 }), {}, {}
    world:add("n0", "service", function(body, src) got[#got + 1] = { body = body, src = src } end)
    client = clients.new(world, "c0", function(incident) table.insert(warned, incident) end)
  end)

  local function reply(request, body)
    body.in_reply_to = got[request].body.msg_id
    world:send("n0", "c0", body)
    world:run(0)
  end

  it("gets the reply's body, or an error", function()
    local answers = {}
    local function note(...)
      answers[#answers + 1] = { ... }
    end
    client:request("n0", { type = "echo", echo = 5 }, 1, note)
    world:run(0)
    assert.same({ body = { type = "echo", echo = 5, msg_id = 1 }, src = "c0" }, got[1])
    reply(1, { type = "echo_ok", echo = 5 })
    client:request("n0", { type = "read" }, 1, note)
    world:run(0)
    reply(2, { type = "error", code = 20, text = "no such key" })
    assert.same({ { type = "echo_ok", echo = 5, in_reply_to = 1 } }, answers[1])
    assert.same({ 20, "key_does_not_exist", true }, { answers[2][2].code, answers[2][2].name,
      answers[2][2].definite })
  end)

  it("times out, and then ignores late, second and foreign replies", function()
    local answers = {}
    local function note(body, err)
      answers[#answers + 1] = body and body.n or err.text
    end
    client:request("n0", { type = "read" }, 2.5, note)
    world:run(2.5)
    client:request("n0", { type = "read" }, 1, note)
    world:run(0)
    reply(1, { type = "read_ok", n = "late" })
    world:send("n0", "c0", { type = "read_ok", in_reply_to = 7, n = "foreign" })
    world:send("n0", "c0", { type = "read_ok", in_reply_to = 2.0, n = "float" })
    reply(2, { type = "read_ok", n = "new" })
    reply(2, { type = "read_ok", n = "again" })
    assert.same({ 'no reply from n0 within 2.5 s to {"msg_id":1,"type":"read"}', "new" }, answers)
    assert.same({ { kind = "second reply", node = "n0",
      text = "one request was answered again, with type read_ok" } }, warned)
  end)

  it("has one request at a time, and none after it has left", function()
    client:request("n0", { type = "read" }, 1, function() error("it left") end)
    assert.has_error(function()
      client:request("n0", { type = "read" }, 1, print)
    end, "a client has one request at a time")
    world:run(0)
    client:close()
    reply(1, { type = "read_ok" })
  end)
end)

describe("the load", function()
  it("has uniformly random gaps of 0 to 2 / rate, and is spread over the nodes", function()
    local history = run(ECHO, "--rate 50 --time-limit 100 --concurrency 20").history
    local counts, workers = { 0, 0, 0, 0 }, by_worker(history)
    assert.equal(0, history[1].invoke_us)
    assert.near(5000, #history, 150)
    for i = 2, #history do
      local gap = (history[i].invoke_us - history[i - 1].invoke_us) / 1e6
      local quarter = math.min(4, 1 + math.floor(gap * 50 * 2))
      counts[quarter] = counts[quarter] + 1
    end
    for _, count in ipairs(counts) do
      assert.near(#history / 4, count, #history / 20)
    end
    for worker = 0, 19 do
      assert.near(250, #workers[worker], 75)
      assert.equal("n" .. worker % 5 + 1, workers[worker][1].node)
    end
  end)

  it("waits for a free worker, and lets open operations end", function()
    local result = run([[
      node.on("echo", function(msg)
        node.sleep(0.5)
        return { type = "echo_ok", echo = msg.body.echo }
      end)
    ]], "--rate 100 --time-limit 20 --concurrency 3 --node-count 1")
    assert.near(3 * 20 / 0.5, #result.history, 6)
    for _, list in pairs(by_worker(result.history)) do
      for i = 2, #list do
        assert(list[i].invoke_us >= list[i - 1].complete_us)
      end
    end
    assert.equal(result.history[#result.history].complete_us, result.duration_us)
    assert(result.duration_us > 20e6)
  end)

  it("gives workers turns, as Jepsen does", function()
    local result = run(BROADCAST, "--rate 50 --time-limit 4 --concurrency 4")
    for i = 1, 20 do
      local turn = (i - 1) % 5
      assert.equal(turn < 4 and turn or 0, result.history[i].worker)
    end
  end)
end)

describe("an operation", function()
  -- Every second echo goes wrong in the given way.
  local function odd(handling)
    return run(([[
      node.on("echo", function(msg)
        if tonumber(msg.body.echo:match("%%d+")) %% 2 == 1 then
          %s
        end
        return { type = "echo_ok", echo = msg.body.echo }
      end)
    ]]):format(handling), "--concurrency 4 --rate 20 --time-limit 20")
  end

  for handling, expected in pairs({
    ['return nil, errors.new("temporarily_unavailable", "x")'] = "fail temporarily_unavailable",
    ['error("oops")'] = "info crash",
    ['error(errors.new("timeout", "too slow"))'] = "info timeout",
    ["return"] = "info timeout",
    ['return { type = "ok" }'] = "info malformed_reply",
  }) do
    it(("has an outcome: %s at %s"):format(expected, handling), function()
      local result = odd(handling)
      for worker, list in pairs(by_worker(result.history)) do
        local process = worker
        for _, op in ipairs(list) do
          assert.equal(process, op.process)
          if tonumber(op.value:match("%d+")) % 2 == 0 then
            assert.same({ "ok", op.value }, { op.outcome, op.result })
          else
            assert.equal(expected, op.outcome .. " " .. op.error.name)
            assert(handling ~= "return" or op.complete_us - op.invoke_us == 5e6)
            process = process + (op.outcome == "info" and 4 or 0) -- the worker is a new process
          end
        end
      end
      assert.same({}, result.problems)
      assert.equal(handling:find("{ type") and "malformed replies" or handling:find("oops")
        and "script errors" or nil, result.warnings[1] and result.warnings[1].kind)
    end)
  end

  it("that changes nothing surely failed, whatever the error", function()
    local result = run([[
      node.on("topology", function() return { type = "topology_ok" } end)
      node.on("broadcast", function() return { type = "broadcast_ok" } end)
      node.on("read", function(msg)
        if msg.body.msg_id % 2 == 1 then error("oops") end
      end)
    ]], "--rate 20 --time-limit 20 --concurrency 4")
    for _, op in ipairs(result.history) do
      assert.equal(op.f == "read" and "fail" or "ok", op.outcome)
    end
  end)
end)

describe("a run", function()
  it("ends with ten seconds of quiet and a read by each worker", function()
    local result = run(BROADCAST, "--rate 50 --time-limit 10 --node-count 3 --concurrency 7 "
      .. "--latency 50")
    local last_us, final, places = 0, {}, {}
    for _, op in ipairs(result.history) do
      places[op.invoke_index], places[op.complete_index] = op.invoke_us, op.complete_us
      if op.final then
        assert.same({ "read", "ok", true }, { op.f, op.outcome, op.invoke_us >= last_us + 10e6 })
        final[#final + 1] = op.worker
      else
        last_us = math.max(last_us, op.complete_us)
      end
    end
    table.sort(final)
    assert.same({ 0, 1, 2, 3, 4, 5, 6 }, final)
    assert.equal(2 * #result.history, #places) -- all beginnings and ends are numbered together
    for i = 2, #places do
      assert(places[i] >= places[i - 1])
    end
    assert.equal(5, #run(BROADCAST, "--rate 0 --time-limit 5").history)
    assert.same({}, run(ECHO, "--rate 0 --time-limit 5").history)
  end)

  it("repeats for the same seed", function()
    local function again(seed)
      return run(BROADCAST, "--rate 40 --time-limit 10 --latency 30 --latency-dist exponential "
        .. "--nemesis partition,kill,loss --seed " .. seed)
    end
    local one, two, other = again(3), again(3), again(4)
    assert.same({ one.history, one.fingerprint, one.counts, one.faults },
      { two.history, two.fingerprint, two.counts, two.faults })
    assert.not_equal(one.fingerprint, other.fingerprint)
  end)

  it("starts the nodes at different times", function()
    local result = run([[
      local started = node.now()
      node.on("echo", function() return { type = "echo_ok", echo = node.now() - started } end)
    ]], "--rate 100 --time-limit 1 --concurrency 2")
    local workers, ages = by_worker(result.history), {}
    for worker = 0, 1 do
      local op = workers[worker][1]
      ages[worker] = op.result - op.invoke_us / 1e6
    end
    assert(math.abs(ages[0] - ages[1]) > 0.001 and math.abs(ages[0] - ages[1]) < 0.025)
  end)

  it("launches programs that start slowly further apart, and the first one late", function()
    local function last_launch(start_up, first_delay)
      local cluster = assert(clusters.new({ command = { ECHO }, nodes = testing.ids(25), seed = 2,
        spread = 0.05, first_delay = first_delay, contend = true }))
      local before = cluster.world:now_us()
      function cluster.ask(_, _, _, _, _, done) -- each program answers init after its start-up
        cluster.world:after(start_up, done)
      end
      assert(cluster:init())
      return (cluster.world:now_us() - before) / 1e6 - start_up
    end
    assert.near(0.05, last_launch(0), 0.01)
    assert.near(0.19, last_launch(3), 0.09) -- the largest of 25 exponential waits of 50 ms
    assert.is_true(last_launch(0, 1) > 0.1)
  end)

  it("delivers a message from before the receiver's init right after it", function()
    local result = run([[
      local greeted = 0
      node.on_init(function()
        for _, peer in ipairs(node.peers) do node.send(peer, { type = "hello" }) end
      end)
      node.on("hello", function() greeted = greeted + 1 end)
      node.on("echo", function() return { type = "echo_ok", echo = greeted } end)
    ]], "--rate 100 --time-limit 1")
    for _, op in ipairs(result.history) do
      assert.equal(4, op.result)
    end
  end)

  it("loses as much time as Maelstrom, before, between and after the operations", function()
    local result = run([[
      node.on_init(function() node.every(0.01, function() node.send("n0", { type = "x" }) end) end)
      node.on("x", function() end)
      node.on("echo", function(msg) return { type = "echo_ok", echo = msg.body.echo } end)
    ]], "--rate 1000 --time-limit 4 --node-count 1")
    assert.near(3480, #result.history, 100)
    assert.near(460, result.counts.servers.sent, 2)
  end)

  it("has the typical mix of operations, however short it is", function()
    for seed = 1, 5 do
      local results = run(BROADCAST, "--rate 10 --operations 100 --seed " .. seed).results
      assert.equal(50, results.workload["attempt-count"])
    end
  end)

  it("infers the workload from the script", function()
    assert.equal("unique-ids", run("challenges/unique_ids_2.lua", "--time-limit 1").workload)
    assert.equal("echo", run(BROADCAST, "-w echo --time-limit 1").workload)
    local result, message = run('node.on("hello", print)\n', "--time-limit 1")
    assert.is_nil(result)
    assert.matches("cannot tell the workload from what the script handles (hello)", message, 1,
      true)
  end)

  it("ends early with a node that does not answer init, or not as it should", function()
    for script, expected in pairs({
      ['node.on_init(function() error("no") end)\nnode.on("echo", print)'] =
        'did not answer "init": crash',
      ['node.on("topology", function() return { type = "ok" } end)\nnode.on("broadcast", print)'
        .. '\nnode.on("read", print)'] = 'answered "topology" with a malformed reply: type is "ok"',
    }) do
      local result = run(script .. "\n", "--time-limit 5")
      assert.equal(1, #result.problems)
      assert.matches(expected, result.problems[1].text, 1, true)
      assert.same({}, result.history)
    end
  end)

  it("tells nodes the topology, and counts messages", function()
    local result = run([[
      local got
      node.on("topology", function(msg)
        got = msg.body.topology
        return { type = "topology_ok" }
      end)
      node.on("broadcast", function() return { type = "broadcast_ok" } end)
      node.on("read", function() return { type = "read_ok", messages = { got } } end)
    ]], "--rate 0 --time-limit 1 --node-count 3 --topology line")
    assert.equal('{"n0":["n1"],"n1":["n0","n2"],"n2":["n1"]}',
      json.encode(result.history[1].result[1], true))
    local messages = 2 * (3 + 3 + 3) -- init, topology and read, each with its reply
    assert.same({ sent = messages, received = messages }, result.counts.clients)
    assert.equal(0, result.counts.servers.sent)
  end)
end)
