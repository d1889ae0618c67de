--- Polls each node for the current leader, with the server file's function `leader`. It polls even
--- if no fault targets the leader. So the run stays the same when the shrinker replaces the target
--- "leader" with a node's id.

local clients = require "sim.server.client"

local leader = {}

local EVERY, TIMEOUT = 0.25, 1 -- seconds

--- Starts polling all nodes.
---@param self sim.Servers
---@param cluster table
---@return fun(): string? # a function that returns the leader that most nodes have last reported
function leader.poll(self, cluster)
  local answers = {} ---@type table<string, string?>
  local function ask(client, id)
    local nodes = client.nodes
    client:call(self.file.fields.leader, { timeout = TIMEOUT }, id, function(answer)
      local node = answer == true and nodes[id]
        or nodes[type(answer) == "table" and answer.id or answer or false]
      if answer and not node then
        self:blame(self.file:about("leader", "leader: expected true, a node, its id or address, "
          .. "or nothing; got " .. (type(answer) == "string" and answer or "a " .. type(answer))))
      end
      answers[id] = node and node.id
      self.world:after(EVERY, function() ask(client, id) end)
    end, nodes[id], nodes)
  end
  for _, id in ipairs(self.ids) do
    ask(clients.new(self, cluster:client_id()), id)
  end
  return function()
    local votes, best = {}, nil
    for _, id in ipairs(self.ids) do
      local named = answers[id]
      if named then
        votes[named] = (votes[named] or 0) + 1
        best = votes[named] > (votes[best] or 0) and named or best
      end
    end
    return best
  end
end

return leader
