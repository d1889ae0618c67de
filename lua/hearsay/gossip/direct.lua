--- Direct: the node that gets a value from a client sends it to all others at once.
--
-- A message to a node carries all values of the sender that this node has not confirmed, and
-- confirms the receiver's values (hearsay.gossip.link). As long as both nodes have new values,
-- confirmations cost no message of their own.
--
-- Cost: n-1 messages a value, the least that is possible if a value does not wait for others. It
-- arrives after one hop. With a window, the values that a node takes in it share their messages.
-- When all nodes fall silent, each confirms what it got last, n(n-1) messages in all, and then
-- nothing is sent.
--
-- Survives loss and partitions: a value arrives within `retry` and a hop after they end. Nodes do
-- not pass on the values of others. So two nodes that cannot reach each other share nothing even if
-- a third one reaches both, and a value is lost if its node is killed before it could send it to
-- anybody. Where that matters, hearsay.gossip.anti_entropy is a good backup.
-- @module hearsay.gossip.direct

local gossip = require "hearsay.gossip"
local link = require "hearsay.gossip.link"
local node = require "hearsay"
local seen = require "hearsay.seen"

local MANY = 50 -- values that a message may repeat

local Direct = {}
Direct.__index = Direct

local direct = {}

direct.OPTIONS = {
  window = { "number", default = 0, from = 0, finite = true },
  retry = { "number", default = 2, above = 0, finite = true },
}

--- Starts sending directly.
-- @tparam table options
-- @tparam[opt=0] number options.window seconds that a value waits for others to share its message
-- @tparam[opt=2] number options.retry seconds until unconfirmed values are sent again; must exceed
--   a few round trips
-- @treturn spread
function direct.start(options)
  local self = setmetatable({
    options = options, values = seen.new(),
    own = seen.new(), -- the values that this node took from clients
  }, Direct)
  self.links = link.all(self.own, self.values)
  node.on_init(function()
    gossip.every(options.retry / 16, 0.25, function() self:look() end)
  end)
  node.on("direct", link.FIELDS, function(msg)
    self.links[msg.src]:receive(msg.body)
  end)
  return self
end

-- Sends to each node that needs a message although there is no new value.
function Direct:look()
  local retry, now = self.options.retry, node.now()
  for _, id in ipairs(node.peers) do
    local peer = self.links[id]
    -- The other node repeats nothing while it has new values, so a confirmation can wait for ours.
    -- But its messages grow until then.
    local can_wait = now - peer.heard_at < 0.65 * retry and peer.got - peer.told < MANY
    if peer:is_overdue(retry) or (peer:owes() or peer.is_asked) and not can_wait then
      peer:send("direct")
    end
  end
end

--- Adds a value from a client.
-- @param value any JSON value
-- @treturn boolean whether it is new
function Direct:add(value)
  if not self.values:add(value) then
    return false
  end
  self.own:add(value)
  if self.options.window == 0 then
    self:send()
  elseif not self.timer then
    self.timer = node.after(self.options.window, function() self:send() end)
  end
  return true
end

function Direct:send()
  self.timer = nil
  for _, id in ipairs(node.peers) do
    self.links[id]:send("direct")
  end
end

return direct
