--- What a cluster of real servers needs besides: their commands, the wait until they are ready, and
--- the step that sets them up.

local clients = require "sim.server.client"
local files = require "sim.server.file"
local kinds = require "sim.server.kinds"
local launch = require "sim.server.launch"
local nodes_of = require "sim.server.nodes"

---@class sim.Servers: sim.ServerContext
---@field init_fields table<string, table> by node, see sim.server.launch
local Servers = {}
Servers.__index = Servers

local servers = {}

local LIMIT = 60 -- seconds until all nodes are ready, and again for the set-up
local TRY_TIMEOUT, PAUSE = 5, 0.1 -- seconds

--- Runs the server file anew. Raises a failure for a mistake in it.
---@param world table
---@param found sim.ServerFile as the engine has it
---@param ids string[]
---@param seed integer
---@return sim.Servers
function servers.new(world, found, ids, seed)
  local file, nodes = files.run(found.path, found.args, seed), nodes_of.new(ids)
  local self = setmetatable({ world = world, file = file, ids = ids, init_fields = {} }, Servers)
  for i, id in ipairs(ids) do
    self.init_fields[id] = launch.fields(file, nodes[i], nodes)
  end
  if file.fields.kind then
    kinds.start(self)
  end
  return self
end

--- Adds a client, see sim.server.client.
---@param id string
---@return sim.ServerClient
function Servers:client(id)
  return clients.new(self, id)
end

-- Asks a node again and again, and calls `done` as Cluster:await wants it.
---@private
---@param client sim.ServerClient
---@param id string
---@param done function
function Servers:await_ready(client, id, done)
  local limit_us = self.world:now_us() + LIMIT * 1e6
  local function ask()
    client:call(self.file.fields.ready, TRY_TIMEOUT, id, function(is_ready, err)
      if not is_ready and self.world:now_us() < limit_us then
        return self.world:after(PAUSE, ask)
      end
      client:close()
      done(not is_ready and ("%s was not ready within %d s: %s"):format(id, LIMIT,
        err and err.text or "ready returns " .. tostring(is_ready)) or nil, { node = id })
    end, client.nodes[id], client.nodes)
  end
  ask()
end

--- Waits until all nodes are ready, and then sets them up. Returns true, or nil and a message.
---@param cluster table whose nodes have had their init
---@return boolean?, string?
function Servers:prepare(cluster)
  local ok, why = cluster:await(function(done)
    for _, id in ipairs(self.ids) do
      self:await_ready(cluster:client(), id, done)
    end
  end, LIMIT + TRY_TIMEOUT + 1)
  if ok and self.file.fields.setup and not self.mistake then
    local client, limit_us = cluster:client(), self.world:now_us() + LIMIT * 1e6
    ok, why = cluster:await(function(done)
      client:call(self.file.fields.setup, LIMIT, "the cluster", function(_, err)
        client:close()
        local is_late = err and self.world:now_us() >= limit_us
        done(is_late and ("setup did not return within %d s"):format(LIMIT)
          or err and "setup failed: " .. err.text, { node = self.ids[1] })
      end, client.nodes)
    end, LIMIT + 1, 1)
  end
  return not self.mistake and ok or nil, self.mistake or why
end

return servers
