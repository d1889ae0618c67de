-- What a value waited for, with small scripts that each hold values back in one way.

local bench = dofile("tests/helpers/bench.lua")
local waits = require "sim.show.waits"

local OPTIONS = "-w broadcast --node-count 4 --rate 4 --time-limit 3 --latency 10 --seed 1"

-- It follows the lines of each test, which define `pass_on` and begin at line 2.
local REST = [[

local values = require("hearsay.seen").new()
node.on("topology", function() return { type = "topology_ok" } end)
node.on("read", function() return { type = "read_ok", messages = values } end)
node.on("ping", function() return { type = "ping_ok" } end)
node.on("ignored", function() end)
node.on("tell", function(msg) values:add(msg.body.value) end)
node.on("broadcast", function(msg)
  values:add(msg.body.message)
  node.spawn(pass_on, msg.body.message)
  return { type = "broadcast_ok" }
end)
]]
local TELL = 'local function tell(value) for _, peer in ipairs(node.peers) do '
  .. 'node.send(peer, { type = "tell", value = value }) end end '

local function slowest_of(lines, options)
  local run = bench.run(TELL .. lines .. REST, OPTIONS .. " " .. (options or ""))
  return run.results.spread["time-breakdown"].slowest
end

local function text_of(lines, options)
  return table.concat(waits.lines(slowest_of(lines, options)), "\n")
end

describe("a value waits for", function()
  it("a periodic timer that the main part has set, and whose function spawns the sender", function()
    assert.matches(
      "^%d+ ms at n%d, until the timer of line 3 sent it %(it fires every 1 s%)$", text_of([[
local queue = {}
node.every(1, function() while queue[1] do node.spawn(tell, table.remove(queue)) end end)
local function pass_on(value) table.insert(queue, value) end]]))
  end)

  it("a timer that notifies the sender, and not for the timeout of its condition", function()
    assert.matches("until the timer of line 3 sent it %(it was set to 300 ms%)$", text_of([[
local function pass_on(value) local ready = node.condition()
  node.after(0.3, function() ready:notify() end)
  ready:wait(2) tell(value)
end]]))
  end)

  for waiting, expected in pairs({
    ["node.sleep(0.4) node.sleep(0)"] = "400 ms at n%d, until the sleep of line 2 ended",
    ["node.condition():wait(0.4)"] = "400 ms at n%d, until the wait of line 2 timed out",
    ['node.rpc(node.peers[1], { type = "ping" })'] =
      "20 ms at n%d, until the rpc of line 2 got its reply",
    ['node.rpc(node.peers[1], { type = "ignored" }, 0.4)'] =
      "400 ms at n%d, until the rpc of line 2 timed out %(after 400 ms%)",
    ['for _ = 1, 23 do node.rpc(node.peers[1], { type = "ping" }) end'] =
      "460 ms at n%d, behind 23 calls of rpc in a row at line 2",
  }) do
    it(waiting, function()
      assert.matches("^" .. expected .. "[^\n]*$",
        text_of("local function pass_on(value) " .. waiting .. " tell(value) end"))
    end)
  end

  it("something else, if most of the time passed before the last wait", function()
    assert.matches("^520 ms at n%d, until the rpc of line 3 got its reply\n"
      .. "most of that time, 500 ms, passed before this wait began$", text_of([[
local function pass_on(value) node.sleep(0.5)
  node.rpc(node.peers[1], { type = "ping" }) tell(value)
end]]))
  end)

  it("the calls of a loop, although a short sleep separates its rounds", function()
    assert.matches("^[%d,]+ ms at n%d, behind several calls of rpc in a row at line 4$", text_of([[
local queue = {}
node.on_init(function() node.spawn(function() while true do
  for i = 1, 50 do node.rpc(node.peers[1], { type = "ping" })
    while i == 2 and queue[1] do tell(table.remove(queue)) end end
  node.sleep(0.01)
end end) end)
local function pass_on(value) table.insert(queue, value) end]]))
  end)

  it("a message", function()
    assert.matches('until a message "go" arrived$', text_of([[
local queue = {}
node.on_init(function() node.every(1, function() node.send(node.peers[1], { type = "go" }) end) end)
node.on("go", function() while queue[1] do tell(table.remove(queue)) end end)
local function pass_on(value) table.insert(queue, value) end]], "--node-count 2"))
  end)

  it("a paused receiver, which is not blamed on the sender", function()
    assert.matches("^[%d,]+ ms at n1, until a pause ended$",
      text_of("local function pass_on(value) node.sleep(0.01) tell(value) end",
        "--rate 20 --faults pause:n1@1-2"))
  end)

  it("a timer of the library, which has a period but no line", function()
    local run = bench.run("challenges/broadcast_3e.lua topology=ring", OPTIONS)
    local slowest = run.results.spread["time-breakdown"].slowest
    assert.matches("until the timer of the library sent it %(it fires every [%d.]+ m?s%)$",
      waits.lines(slowest)[1])
    assert.is_nil(slowest.waits[1].line)
  end)
end)

describe("the lines about waits", function()
  local function lines_of(list)
    return waits.lines({ ["missed-nodes"] = 0, ["total-ms"] = 1000, waits = list })
  end

  it("have the node and the duration if nothing else is known", function()
    assert.same({ "700 ms at n2 and 30 ms at 2 other nodes" }, lines_of({
      { node = "n1", ms = 10 }, { node = "n2", ms = 700 }, { node = "n3", ms = 20 } }))
  end)

  it("name the file of a module", function()
    assert.same({ "500 ms at n1, until the rpc of line 4 of links.lua got its reply" },
      lines_of({ { node = "n1", ms = 500, ["ended-by"] = "reply", line = 4, file = "links.lua" } }))
  end)

  it("leave out short waits, and are absent for a run that was stored without waits", function()
    assert.same({}, lines_of({ { node = "n1", ms = 100 } }))
    assert.same({}, lines_of(nil))
  end)
end)
