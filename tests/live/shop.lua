-- Clusters of a service with Raft, a map and lin-kv, for the specs of backups. Inside
-- tests/live/hosts, their machines are its first three hosts, and use its three servers.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local SCRIPT = [[
local kv, node = require "hearsay.kv", require "hearsay"
local key_of = require "shop.keys"
node.parameters({ db = "", password = "" }, ...)
local state = require("hearsay.dict").new()
local map = require("hearsay.durable").keep("map", require("hearsay.crdt.map").new())
require("hearsay.crdt.gossip").start(map)
local group = require("hearsay.raft").start { state = state, snapshot = 20, deadline = 4,
  apply = function(key) state:set(key, true) end }
node.on("add", function(msg)
  local key = key_of(msg.body.n)
  map:put(key, true)
  assert(group:change(key))
  assert(kv.lin:write(key, true))
  return { type = "add_ok" }
end)
node.on("count", function(msg) -- in how many of the three places each number is
  local counts = {}
  assert(group:read())
  for i, n in ipairs(msg.body.numbers) do
    local key = key_of(n)
    local value, err = kv.lin:read(key)
    assert(value or err.code == 20, err)
    counts[i] = (state:get(key) and 1 or 0) + (map:get(key) and 1 or 0) + (value and 1 or 0)
  end
  return { type = "count_ok", counts = counts }
end)]]

local HAS_HOSTS = os.execute("tests/live/hosts check 2>/dev/null")

return function(sh, lab)
  local machines = dofile("tests/live/machines.lua")(sh, lab)
  sh:run("mkdir " .. sh:path("shop"))
  sh:write("shop/keys.lua", 'return function(n) return "k" .. n end')
  local shop = { PROGRAM = machines.NODE .. " " .. sh:write("shop.lua", SCRIPT) }

  local Shop = {}
  Shop.__index = Shop

  -- Starts a host on a machine, whose name ends in 1, 2 or 3.
  function Shop:boot(machine)
    self.cluster.prefix = HAS_HOSTS and ("%s/tests/live/hosts on %s"):format(sh.root,
      machine:sub(-1)) or ""
    local host = self.cluster:boot(machine, "--restart --drain 0.2 --cluster " .. self.name)
    host.machine, self.hosts[tonumber(machine:sub(-1))] = machine, host
    return host
  end

  -- Starts three hosts, on machines whose names begin alike.
  function Shop:boot_all(start)
    for i = 1, 3 do
      self:boot(start .. i)
    end
  end

  function Shop:await_programs()
    for _, host in ipairs(self.hosts) do
      self.hosts[host:id()] = host
    end
  end

  -- Runs a command of ./live in the spec's folder.
  function Shop:live(command, words, input)
    return sh:run(("NATS_URL=%s %s/live %s --cluster %s %s"):format(self.cluster.server.url,
      sh.root, command, self.name, words or ""), { cwd = sh.folder, input = input })
  end

  function Shop:ask(id, body)
    return json.decode(self:live("ask", id .. " " .. shell.quote(json.encode(body))).out) or {}
  end

  function Shop:insist(id, body)
    return lab.await("a " .. body.type, function()
      local reply = self:ask(id, body)
      return reply.type == body.type .. "_ok" and reply
    end)
  end

  -- Waits until each node has these numbers in all three places, and has the others in none.
  function Shop:expect(present, absent, ids)
    local numbers, expected = {}, {}
    for count, list in pairs({ [3] = present, [0] = absent }) do
      for _, n in ipairs(list) do
        numbers[#numbers + 1], expected[#numbers + 1] = n, count
      end
    end
    for _, id in ipairs(ids or { "n0", "n1", "n2" }) do
      lab.await("the right data at " .. id, function()
        local reply = self:ask(id, { type = "count", numbers = numbers })
        sh:write("count.out", json.encode({ numbers, reply }))
        return json.encode(reply.counts or {}) == json.encode(expected)
      end)
    end
  end

  function Shop:stop(signal)
    machines.stop(self.hosts, signal)
  end

  -- Starts a cluster with a bucket of its own. `options` may have the server `on`, and a `program`.
  function shop.start(name, options)
    options = options or {}
    local self = setmetatable({ name = name, hosts = {} }, Shop)
    self.cluster = machines.cluster(name, { program = options.program or shop.PROGRAM,
      on = options.on or HAS_HOSTS and { url = "nats://10.77.0.1:4222" } })
    self:boot_all("m")
    self:await_programs()
    return self
  end

  return shop
end
