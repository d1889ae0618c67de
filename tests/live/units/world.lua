-- Runs the modules of lua/live on a fake NATS server, clock and file system, without libnats.
--
--     local world = dofile("tests/live/units/world.lua").new()
--     local claim = world:claim()
--
-- A spec reads and sets the fields that `worlds.new` lists.

local json = require "hearsay.json"

local World = {}
World.__index = World

local Connection = {}
Connection.__index = Connection

local Values = {}
Values.__index = Values

local worlds = {}

function Connection:server()
  return not self.world.is_down and "nats://fake" or nil, self.world.trouble
end

function Connection.reconnects() return 0 end
function Connection.max_payload() return 1 << 20 end

function Connection:subscribe(subject)
  if self.world.failures.subscribe then
    return nil, self.world.failures.subscribe
  end
  table.insert(self.world.subscriptions, subject)
  return true
end

function Connection.unsubscribe() end

function Connection:send(subject, text)
  if self.world.failures.send then
    return nil, self.world.failures.send
  end
  table.insert(self.world.sent, { subject = subject, text = text })
  self.under_way = text
  return true
end

-- The last message comes back during a wait.
function Connection:wait(seconds)
  self.world:pass(seconds)
  self.arrived = not self.world.loses_messages and self.under_way or nil
  return not self.world.is_interrupted
end

function Connection:next()
  local text = self.arrived
  self.arrived = nil
  return text
end

function Connection:ask(subject, _, seconds)
  if subject:find("^%$JS%.API%.STREAM%.INFO") then
    return json.encode({ state = {}, cluster = { name = "fake", leader = "s1" }, config = {
      retention = "limits", max_msgs_per_subject = 1, num_replicas = self.world.replicas or 1 } })
  end
  local presence = self.world.presence[subject:match("^hearsay[%l-]*%.demo%.(.*)")]
  if presence == "silent" then
    self.world:pass(seconds)
    return nil, "timeout"
  elseif not presence then
    return nil, "no responders", true
  end
  return json.encode({ state = presence })
end

function Values.lists() return false end

function Values:get(key)
  local world = self.world
  if world.failures["get " .. key] then
    return nil, world.failures["get " .. key]
  end
  return world.values[key], world.revisions[key]
end

function Values:put(key, value, revision)
  local world = self.world
  if world.failures["put " .. key] then
    return nil, world.failures["put " .. key]
  elseif world.is_full then
    return nil, "full", true
  elseif key == "ready" then -- the specs count the revisions of the other keys
    return 0
  elseif revision and revision ~= (world.revisions[key] or 0) then
    return false
  end
  return world:put(key, value)
end

local function parent_of(path)
  return path:match("^(.*)/")
end

local function is_writable(world, path)
  return not world.read_only[path] and (not parent_of(path) or is_writable(world, parent_of(path))
    or world.read_only[path] == false)
end

local function has_files(world, folder)
  for path in pairs(world.files) do
    if parent_of(path) == folder then
      return true
    end
  end
  return false
end

-- The shell commands of live.folders.
local function run(world, command)
  local program, path = command:gsub("'", ""):match("^(%S+).-(%S*)$")
  if program == "pwd" then
    return "/srv"
  end
  assert(program == "rm", command)
  world.folders[path] = nil
  for file in pairs(world.files) do
    if parent_of(file) == path then
      world.files[file] = nil
    end
  end
  return ""
end

local function make_folder(world, path)
  if not world.folders[path] and not is_writable(world, path) then
    return nil, "Read-only file system"
  end
  world.folders[path] = true
  return true
end

local function open(world, path)
  if not is_writable(world, path) then
    return nil, path .. ": Permission denied"
  end
  world.files[path] = world.files[path] or ""
  local file = { path = path }
  function file.close()
    if world.locks[path] == file then
      world.locks[path] = nil
    end
  end
  return file
end

local function lock(world, path)
  local file = open(world, path)
  if not file or world.locks[path] then
    return file and false
  end
  world.locks[path] = file
  function file.replace(_, text)
    if world.failures.rewrite then
      return nil, world.failures.rewrite
    end
    world.files[path] = text
    return true
  end
  return file
end

local function fake_core(world)
  return {
    SUBJECT_BYTES = 900,
    MEASURES_VARIABLE = "MEASURES",
    PUBLIC_PREFIX = "hearsay.",
    PRIVATE_PREFIX = "hearsay-nodes.",
    is_subject = function() return true end,
    is_client = function() return false end, -- these specs send only whole messages
    is_other_traffic = function(body) return not body:find("raft_") end,
    may_be_for_host = function() return true end,
    whoami = function() return "my.vm", 7 end,
    connect = function() return setmetatable({ world = world }, Connection) end,
    envelope = function(line)
      local message = json.decode(line)
      return message.src, message.dest, json.encode(message.body)
    end,
    has_files = function(path) return has_files(world, path) end,
    make_folder = function(path) return make_folder(world, path) end,
    lock = function(path) return lock(world, path) end,
  }
end

function worlds.new()
  local world = setmetatable({
    now = 100, -- the monotonic clock
    suspended = 0, -- seconds that only the wall clock has seen
    values = { format = '{"format":2,"id":"today"}' }, revisions = { format = 1 }, revision = 1,
    presence = {}, -- by the name of a process or node: "ready", "draining" or "silent"
    failures = {}, -- why a call fails, by "get KEY", "put KEY", "send", "subscribe" or "rewrite"
    is_down = false, is_interrupted = false, loses_messages = false, trouble = nil,
    subscriptions = {}, sent = {}, said = {},
    files = {}, folders = {}, locks = {}, -- by path
    read_only = {}, -- by path: true for it and all below it, false for an exception
  }, World)
  local tokens = 0
  world.log = { say = function(_, text) table.insert(world.said, text) end }
  world.modules = {
    ["live.core"] = fake_core(world),
    ["live.values"] = { of = function() return setmetatable({ world = world }, Values) end },
    ["cli.program"] = { live = "live" },
    ["live.token"] = function()
      tokens = tokens + 1
      return ("f%d"):format(tokens)
    end,
    ["hearsay.machine"] = { now = function() return world.now end, setenv = function() end },
    ["sim.engines.live"] = { program = function(name) return name end },
    ["sim.base.system"] = {
      run = function(command) return run(world, command) end,
      read = function(path) return world.files[path] end,
      is_folder = function(path) return world.folders[assert(path)] == true end,
    },
  }
  world.globals = setmetatable({
    require = function(name) return world:require(name) end,
    io = { open = function(path) return open(world, path) end },
    os = {
      getenv = function() end,
      time = function() return math.floor(world.now + world.suspended) end,
      remove = function(path)
        world.files[path] = nil
        world.folders[path] = has_files(world, path) or nil
      end,
    },
  }, { __index = _G })
  return world
end

--- Each world has its own copy of the modules of lua/live.
function World:require(name)
  if not self.modules[name] and name:find("^live%.") then
    self.modules[name] = assert(loadfile("lua/" .. name:gsub("%.", "/") .. ".lua", "t",
      self.globals))()
  end
  return self.modules[name] or require(name)
end

function World:pass(seconds)
  self.now = self.now + seconds
  assert(self.now < 1000, "the code waits for ever")
end

function World:put(key, value)
  self.revision = self.revision + 1
  self.values[key], self.revisions[key] = value, self.revision
  return self.revision
end

--- Records that a process on the machine "other" holds an id. Without a disk, it is of 0.8.0.
function World:hold(id, disk, presence)
  local name = disk and "other-9-e." .. disk or "other-9"
  self:put("seat." .. id, name)
  self.presence[name] = presence
end

--- The claim of a new host, which holds the id if one is given.
function World:claim(id)
  local cluster = assert(self:require("live.cluster").join({ nats = "nats://fake",
    cluster = "demo" }))
  local claim = self:require("live.claim").new(assert(self:require("live.bucket").open(cluster)))
  if id then
    assert(claim:take(id, claim:holder(id), "d1", false) == "ours")
  end
  return claim
end

--- Makes the folder store/ID. `has` says whether it has `data`, and a claim file with a `disk`.
function World:folder(id, has)
  local path = "store/" .. id
  self.folders[path] = true
  self.files[path .. "/data"] = has.data and "" or nil
  if has.disk then
    self.files[path .. ".claim"] = json.encode({ disk = has.disk, bucket = has.bucket or "today" })
  end
end

return worlds
