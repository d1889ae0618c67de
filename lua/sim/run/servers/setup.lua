--- Waits until the servers of a run are ready, and then runs the file's set-up.

local clients = require "sim.server.client"
local failure = require "sim.base.failure"
local mistakes = require "sim.run.servers.mistakes"
local roles = require "sim.server.roles"

--- Checks once whether a node is ready. It calls `done` with nil if so, and otherwise with a
--- reason.
---@alias sim.ReadyProbe fun(done: fun(why: string?))

local setup = {
  LIMIT = 60, -- seconds until all nodes are ready, and again for the set-up
}

local TRY_TIMEOUT, PAUSE = 5, 0.1 -- seconds
local CALL_TIMEOUT = 10 -- seconds for one call in the set-up
local WITHOUT_PORT_US = 2000000 -- after this, a node that listens nowhere counts as ready

-- Returns the text of an error, or nil. It ignores not_supported, since a client program need not
-- implement the requests `ready` and `setup`.
---@param err table?
---@return string?
local function objection(err)
  return err and err.name ~= "not_supported" and (err.text or err.name) or nil
end

---@param self sim.Servers
---@param cluster table
---@param index integer
---@return sim.ReadyProbe probe
---@return {close: function}? client
local function probe_of(self, cluster, index)
  local id, role = self.ids[index], roles.at(self.file, index)
  if role.ready then
    local client = clients.new(self, cluster:client_id())
    return function(done)
      client:call(role.ready, { timeout = TRY_TIMEOUT }, id, function(is_ready, err)
        local why = err and (err.text or err.name) or "ready returns " .. tostring(is_ready)
        done(not is_ready and why .. client:last_reply() or nil)
      end, client.nodes[id], client.nodes)
    end, client
  end
  local client = self.client_host and role.clients ~= false and cluster:client() or nil
  local enough_us = self.world:now_us() + WITHOUT_PORT_US
  return function(done)
    local is_reachable = self.world:notes(id, "listens")[1]
    local is_hidden = role.clients ~= false and self.world:notes(id, "listens locally")[1]
    local exit = role.restart == nil and self.world:notes(id, "exit")[1]
    if exit and self.world:now_us() < exit.time_us + WITHOUT_PORT_US then
      done("its program keeps exiting")
    elseif not is_reachable and (is_hidden or self.world:now_us() < enough_us) then
      done("it has no port that clients can reach")
    elseif client then
      client:request(id, { type = "ready", nodes = self.ids }, TRY_TIMEOUT, function(_, err)
        done(objection(err))
      end)
    else
      done()
    end
  end, client
end

-- Polls a node until it is ready, and then calls `done`. If it is not ready within setup.LIMIT, the
-- run stops with a mistake in the server file.
---@param self sim.Servers
---@param cluster table
---@param index integer
---@param done function
local function await_ready(self, cluster, index, done)
  local limit_us = self.world:now_us() + setup.LIMIT * 1e6
  local probe, client = probe_of(self, cluster, index)
  local function try()
    probe(function(why)
      if why and self.world:now_us() < limit_us then
        self.world:after(PAUSE, try)
      elseif why then
        self:blame(mistakes.not_ready(self, index, ("within %d s: %s"):format(setup.LIMIT, why)))
      else
        self.is_ready[self.ids[index]] = true
        if client then
          client:close()
        end
        done()
      end
    end)
  end
  try()
end

---@param self sim.Servers
---@param cluster table
---@param done function
local function call_file(self, cluster, done)
  local client = clients.new(self, cluster:client_id())
  local limit_us = self.world:now_us() + setup.LIMIT * 1e6
  local limits = { timeout = setup.LIMIT, call_timeout = CALL_TIMEOUT }
  client:call(self.file.fields.setup, limits, "the cluster", function(_, err)
    client:close()
    if err and self.world:now_us() >= limit_us then
      self:blame(client:at_line(("setup did not return within %d s%s"):format(setup.LIMIT,
        client.awaited and ": it waits for " .. client.awaited or "")) .. client:last_reply())
    elseif err then
      self:blame(client:at_line("setup failed: " .. (err.text or err.name)) .. client:last_reply())
    end
    done()
  end, client.nodes)
end

---@param self sim.Servers
---@param cluster table
---@param done function
local function call_program(self, cluster, done)
  local first = roles.with_clients(self.roles, self.ids)[1]
  local request = { type = "setup", nodes = self.ids }
  cluster:client():request(first, request, setup.LIMIT, function(_, err)
    if objection(err) then
      self:blame(self.file:about("client", "setup failed: " .. objection(err))
        .. mistakes.log_end(self.world:log(self.client_host)))
    end
    done()
  end)
end

--- Waits until all servers are ready, and then runs the set-up. Raises a failure if the run ends
--- meanwhile, or if the server file has a mistake.
---@param self sim.Servers
---@param cluster table a cluster whose nodes have received their init
function setup.run(self, cluster)
  failure.need(cluster:await(function(done)
    for index = 1, #self.ids do
      await_ready(self, cluster, index, done)
    end
  end, setup.LIMIT + TRY_TIMEOUT + 1))
  local call = self.file.fields.setup and call_file or self.client_host and call_program
  if call and not self.mistake then
    failure.need(cluster:await(function(done) call(self, cluster, done) end, setup.LIMIT + 1, 1))
  end
  failure.need(not self.mistake, self.mistake)
end

return setup
