-- A real node with a disk gossips no replica that it would lose, unless its script allows that.

local shell = dofile("tests/helpers/shell.lua")
local testing = require "hearsay.testing"

local SCRIPT = [[
local durable, gossip = require "hearsay.durable", require "hearsay.crdt.gossip"
local node = require "hearsay"
local object = %s
%s
node.on("add", function()
  object:%s
  return { type = "add_ok" }
end)
node.on("read", function() return { type = "read_ok", value = object:value() } end)
]]

local function new(name)
  return ('require("hearsay.crdt.%s").new()'):format(name)
end

local COUNTER = { make = new("g_counter"), change = "add(7)" }
local SET = { make = new("g_set"), change = "add(7)" }
local MAP = { make = new("map"), change = 'put("key", 7)' }
local OWN_CLASS = { change = "merge({ n = 7 })", make = [[{ n = 0,
  state = function(self) return { n = self.n } end, value = function(self) return self.n end,
  merge = function(self, state) self.n = math.max(self.n, state.n) end }]] } -- it returns nothing

describe("the gossip of a replica", function()
  local sh = shell.open(teardown)
  local DISK = "--data " .. sh:path("data")

  before_each(function() sh:run("rm -rf " .. sh:path("data")) end)

  local function write(kind, setup)
    return sh:write("node.lua", SCRIPT:format(kind.make, setup, kind.change))
  end

  -- Runs a real node with one request, and returns its replies.
  local function run(options, script, request)
    local line = '{"src":"c1","dest":"n0","body":{%s}}\n'
    local input = line:format('"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]')
      .. line:format(('"type":"%s","msg_id":2'):format(request))
    return sh:run(("./node %s %s <%s"):format(options, script, sh:write("input", input))).out
  end

  for name, kind in pairs({ counter = COUNTER, set = SET, map = MAP, class = OWN_CLASS }) do
    it("acknowledges no change of a " .. name .. " that is only in memory", function()
      local out = run(DISK, write(kind, "gossip.start(object)"), "add")
      assert.matches("node.lua:%d: gossip.start: a restart would lose this replica", out)
      assert.is_nil(out:find("add_ok"))
    end)

    it("keeps a " .. name .. " after the call that the error names", function()
      local script = write(kind, 'gossip.start(object) durable.keep("state", object)')
      assert.matches("add_ok", run(DISK, script, "add"))
      assert.matches('"value":[^,]*7', run(DISK, script, "read"))
    end)
  end

  it("loads an or_set whose element is nested as deeply as allowed", function()
    local script = write({ make = new("or_set"), change = "add(deep)" },
      'local deep = 7 for _ = 1, 124 do deep = { deep } end durable.keep("state", object)')
    assert.matches("add_ok", run(DISK, script, "add"))
    assert.matches("add_ok", run(DISK, script, "add"))
  end)

  it("shows no change from before the load that a power failure would lose", function()
    local nodes = testing.start(write(COUNTER,
      'node.on_init(function() object:add(1) end) durable.keep("state", object)'),
      { sync_time = 0.01, disk = true })
    assert.equal(1, nodes:ask("n0", { type = "read" }).value)
    nodes:kill("n0")
    nodes:start("n0")
    assert.equal(2, nodes:ask("n0", { type = "read" }).value)
  end)

  it("accepts a set whose elements are stored", function()
    assert.matches("add_ok", run(DISK,
      write(SET, 'durable.keep("set", object.elements) gossip.start(object)'), "add"))
  end)

  it("stays in memory without a disk, or with durable = false", function()
    assert.matches("add_ok", run("", write(COUNTER, "gossip.start(object)"), "add"))
    assert.matches("add_ok",
      run(DISK, write(COUNTER, "gossip.start(object, { durable = false })"), "add"))
  end)

  it("starts in a simulation, which says what real nodes need #simulator", function()
    local ran = sh:run(("./sim test -w g-counter --disk --time-limit 1 --store %s %s")
      :format(sh:path("store"), write(COUNTER, "gossip.start(object)")))
    assert.matches("Note: the replica at%s+%S*node.lua:4%s+is%s+only%s+in%s+memory", ran.out)
  end)

  it("does not start there if the script demands a store that it lacks", function()
    assert.error_matches(function()
      testing.start(write(COUNTER, "gossip.start(object, { durable = true })"))
    end, "a restart would lose this replica")
  end)
end)
