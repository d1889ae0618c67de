-- Ordinary Lua in a simulated node: metatables, installed modules, waits and quorums.

local json = require "hearsay.json"
local testing = require "hearsay.testing"

local SCRIPT = [[
  local node, quorum = require "hearsay", require "hearsay.quorum"
  node.on("id", function(msg)
    node.sleep(tonumber(node.id:sub(2)) / 10)
    return { type = "id_ok", id = node.id, got = msg.body.value }
  end)
  local function go(msg) %s end
  node.on("go", function(msg)
    local began = node.now()
    return { type = "go_ok", results = { go(msg) }, seconds = node.now() - began }
  end)
]]

-- Runs code in a handler of n0. Returns its results and its duration.
local function run(code)
  local nodes = testing.start(SCRIPT:format(code), { nodes = 5, strict = true })
  local reply = assert(nodes:ask("n0", { type = "go" }))
  nodes:run(5)
  return reply.results, reply.seconds
end

describe("a simulated script", function()
  it("sees no metatable on the tables that are watched for typos", function()
    assert.same({ 0 }, (run([[
      local count = 0
      for _, t in ipairs({ msg, msg.body, node, node.parameters({}),
        node.rpc("n1", { type = "id" }) }) do
        count = count + ((getmetatable(t) or debug.getmetatable(t)) and 1 or 0)
      end
      return count]])))
  end)

  it("uses Penlight and dkjson, inside the sandbox", function()
    assert.same({ { 2, 4 }, '{"a":[1]}', false, "hearsay.condition" }, (run([[
      local dkjson = require "dkjson"
      require "pl"
      return List({ 1, 2 }):map("*", 2), dkjson.encode((dkjson.decode('{ "a": [1] }'))),
        pcall(utils.readfile, "README.md"), debug.getmetatable(node.condition())]])))
  end)

  it("sends a proxy whose metamethod sends too", function()
    assert.same({ { 7, 7 } }, (run([[
      local value = setmetatable({}, { __len = function() return 2 end,
        __index = function() node.send("n2", { type = "id" }) return 7 end })
      return node.rpc("n1", { type = "id", value = value }).got]])))
  end)
end)

describe("the JSON of a proxy", function()
  local function proxy(t, before)
    return setmetatable({}, { __pairs = function()
      (before or json.encode)({ "other" })
      return pairs(t)
    end })
  end

  it("has what its metamethods show", function()
    assert.equal('[0,{"a":[1,2],"b":{}}]',
      json.encode({ 0, proxy({ b = proxy({}), a = proxy({ 1, 2 }) }) }, true))
  end)

  it("is an error if they fail, form a cycle, or empty the table around it", function()
    local function why(value)
      local _, raised, returned = pcall(json.encode, value, true)
      return raised or returned
    end
    assert.matches("x: .*broken", why({ x = proxy({}, function() error("broken") end) }))
    local cycle = {}
    cycle[1] = proxy(cycle)
    assert.matches("nested too deeply", why(cycle))
    local outer = { [("b"):rep(50)] = 1 }
    outer.a = proxy({}, function()
      outer[("b"):rep(50)] = nil
      collectgarbage()
    end)
    assert.matches(("b"):rep(50) .. ": cannot encode a nil", why(outer))
  end)
end)

describe("a condition's wait", function()
  it("times out, and leaves the queue", function()
    local results, seconds = run([[
      local changed = node.condition()
      node.after(0.3, function() changed:notify() end)
      return changed:wait(-1), changed:wait(0.1), node.sleep(1)]])
    assert.same({ false, false }, results)
    assert.near(1.1, seconds, 0.001)
  end)

  it("ends at notify, and cancels its time-out", function()
    local results, seconds = run([[
      local changed = node.condition()
      node.every(0.3, function() changed:notify() end)
      return changed:wait(0), changed:wait(math.huge), changed:wait(0.5), node.sleep(1)]])
    assert.same({ false, true, true }, results)
    assert.near(1.6, seconds, 0.001)
  end)
end)

describe("quorum.ask", function()
  it("returns with a majority, and adds no later replies", function()
    local results, seconds = run([[
      local replies, senders = quorum.ask(node.ids, { type = "id" })
      node.sleep(1)
      return #replies, replies[3].id, senders]])
    assert.same({ 3, "n2", { "n0", "n1", "n2" } }, results)
    assert.near(1.2, seconds, 0.05)
  end)

  it("counts only accepted replies", function()
    assert.same({ { "n1", "n3" } }, (run([[
      return select(2, quorum.ask(node.peers, { type = "id" },
        { count = 2, accept = function(_, id) return id ~= "n2" end }))]])))
  end)

  it("times out without enough replies", function()
    assert.same({ "timeout", "no quorum: 2 of 3 replies" }, (run([[
      local _, err = quorum.ask(node.ids, { type = "id" }, { timeout = 0.15 })
      return err.name, err.text]])))
  end)

  it("raises a mistake in its caller", function()
    assert.matches('"tyep"', run('return pcall(quorum.ask, node.ids, { tyep = "id" })')[2])
  end)
end)
