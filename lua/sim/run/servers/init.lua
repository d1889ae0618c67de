--- Sets up the parts that only a cluster of real servers needs: their commands and disks, their
--- clients, and the host that runs a client program.

local bytecode = require "sim.run.servers.bytecode"
local clients = require "sim.server.client"
local failure = require "sim.base.failure"
local files = require "sim.server.file"
local json = require "hearsay.json"
local kinds = require "sim.server.kinds"
local launch = require "sim.server.launch"
local leader = require "sim.run.servers.leader"
local lists = require "sim.base.lists"
local mistakes = require "sim.run.servers.mistakes"
local nodes_of = require "sim.server.nodes"
local prepared = require "sim.server.prepared"
local program_clients = require "sim.server.program_client"
local roles = require "sim.server.roles"
local setup = require "sim.run.servers.setup"
local warnings = require "sim.base.warnings"

---@class sim.Servers: sim.ServerContext
---@field init_fields table<string, table> the extra fields of each host's init message, by host id
---@field roles sim.RoleNodes[]?
---@field client_host string? the id of the host of the client program, once it has started
---@field is_ready table<string, true> the ids of the nodes that have become ready
---@field named_leader (fun(): string?)? returns the current leader, if the file defines `leader`
---@field private client_latency number the latency of the clients, in seconds
---@field private images table<string, string> the path of each node's prepared disk, by node id
---@field private words string[] the command that starts a supervisor
---@field private starts_fast boolean
local Servers = {}
Servers.__index = Servers

local servers = {}

local FAST_SYNC = 0.001 -- seconds; this is also the default of --sync-time

-- Returns whether the servers start without latency, loss and slow disks. Only the values of the
-- options decide this, so a command that names a default gives the same run as one that omits it.
---@param opts sim.Description
---@return boolean
local function starts_fast(opts)
  local is_slowed = opts.latency > 0 or opts.network ~= nil or (opts.loss or 0) > 0
    or opts.sync_time / 1000 ~= FAST_SYNC
  return is_slowed or opts.fast_start or opts.roles ~= nil
end

---@package
---@param node table
---@param init table the fields of the init message that runs the node's `prepare` commands
function Servers:prepare_disk(node, init)
  init.type, init.node_id, init.node_ids = "init", node.id, self.ids
  local path, failed = prepared.image(init, self.words)
  if failed then
    self.file:refuse("prepare", ("prepare of %s %s%s"):format(roles.label(self.roles, node.id),
      failed.reason, mistakes.log_end(failed.log)), roles.at(self.file, node.index))
  end
  self.images[node.id] = path
end

--- Evaluates the server file again, and prepares the nodes' disks. Raises a failure if the file has
--- a mistake.
---@param world table
---@param opts sim.Description
---@param words string[] the command that starts a supervisor
---@return sim.Servers
function servers.new(world, opts, words)
  local found, ids = assert(opts.engine.server), opts.nodes
  local file = files.run(found.path, found.args, opts.seed)
  local nodes = nodes_of.new(file, ids)
  local self = setmetatable({ world = world, file = file, ids = ids, words = words,
    roles = opts.roles, init_fields = {}, images = {}, is_ready = {}, swallowed = {},
    is_accepted = {}, starts_fast = starts_fast(opts),
    client_latency = (opts.client_latency or 0) / 1000 }, Servers)
  for i, id in ipairs(ids) do
    local fields, preparing = launch.fields(file, nodes[i], nodes)
    self.init_fields[id] = fields
    if preparing then
      self:prepare_disk(nodes[i], preparing)
    end
  end
  if file.fields.client then
    local host = program_clients.HOST
    failure.need(#ids < files.MAX_NODES,
      "the client program needs an address of its own; use one node fewer")
    self.init_fields[host] = launch.client_fields(file, host, nodes)
    for _, fields in pairs(self.init_fields) do
      fields.node_ids = lists.append(lists.append({}, ids), { host })
    end
  end
  if file.fields.kind then
    kinds.start(self)
  end
  return self
end

--- Records a mistake in the server file, and stops the run. Such a run has no verdict.
---@param text string
function Servers:blame(text)
  self.mistake = self.mistake or text
  self.world:stop()
end

--- Adds a client for the workload.
---@param id string
---@return sim.ServerClient|sim.ProgramClient
function Servers:client(id)
  if self.client_host then
    return program_clients.new(self, id)
  end
  local client = clients.new(self, id)
  self.world:client_latency(id, self.client_latency)
  return client
end

---@private
---@param is_fast boolean
function Servers:set_fast(is_fast)
  if self.starts_fast then
    self.world:fast_network(is_fast)
    for _, id in ipairs(self.ids) do
      self.world:sync_time(id, is_fast and FAST_SYNC or nil)
    end
  end
end

--- Attaches the prepared disks and applies other node settings, before the nodes get their init.
function Servers:before_init()
  self:set_fast(true)
  for i, id in ipairs(self.ids) do
    if self.images[id] then
      prepared.attach(self.world, id, self.images[id])
    end
    if roles.at(self.file, i).spared then
      self.world:spare(id)
    end
  end
end

-- Starts the host of the client program. It must start after the nodes, because a node treats the
-- first message from any client as its init.
---@private
---@param cluster table
function Servers:start_client_host(cluster)
  local host = program_clients.HOST
  failure.need(self.world:add_node(host, self.words))
  self.world:make_client(host)
  self.client_host = host
  failure.need(cluster:await(function(done) cluster:init_one(host, done) end, setup.LIMIT, 1))
end

--- Waits until all nodes are ready, sets them up, and syncs their disks. Raises a failure if the
--- run ends meanwhile.
---@param cluster table a cluster whose nodes have received their init
function Servers:after_init(cluster)
  if self.file.fields.client then
    self:start_client_host(cluster)
  end
  setup.run(self, cluster)
  for _, id in ipairs(self.ids) do
    self.world:instruct(id, json.encode({ type = "sync" }))
    cluster:record(id, "set up")
  end
  self:set_fast(false)
  if self.client_host then
    self.world:client_latency(self.client_host, self.client_latency)
  end
  if self.file.fields.leader then
    self.named_leader = leader.poll(self, cluster)
  end
end

--- Adds the warnings that apply to servers, after a run has been judged. For example, a failed run
--- warns if a client reported success after an error from the server.
---@param run sim.Run
---@return string? # a mistake in the server file, if any; the run then has no verdict
function Servers:review(run)
  if run.decision.valid == false then
    for _, one in ipairs(self.swallowed) do
      warnings.add(run.warnings, "swallowed errors", one.node, one.time_us - run.start_us,
        ("the client reported %s as ok after an error: %s"):format(one.type, one.text))
    end
  end
  bytecode.review(run)
  local mistake = mistakes.find(self, run)
  return mistake and mistake .. (run.faults[1] and "\nThe run was: " .. run.command or "")
end

return servers
