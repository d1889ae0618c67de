--- Push: a node resends values to each neighbour until the neighbour confirms them.
--
--     local spread = gossip.start { policy = "push", topology = "grid" }
--
-- A node has one request at a time under way to each neighbour, with the values that the neighbour
-- lacks (hearsay.gossip.link). Values that come meanwhile share the next request.
-- After a failure the node waits longer each time, up to `cap`. Without a cap it could be asleep
-- for a long time when the network heals. The pauses are random, so neighbours do not retry in
-- step.
--
-- Cost: on a graph with e edges up to 4e messages a value, a request and its confirmation each way;
-- fewer when values share requests. A value passes at most as many hops as the graph's diameter,
-- and waits up to one round trip at a node with a request under way.
--
-- Survives loss, partitions and restarts: afterwards a value crosses a link within `timeout`, `cap`
-- and a hop.
-- @module hearsay.gossip.push

local cluster = require "hearsay.internal.cluster"
local link = require "hearsay.gossip.link"
local nesting = require "hearsay.nesting"
local node = require "hearsay"
local retry = require "hearsay.retry"
local scope = require "hearsay.scope"
local seen = require "hearsay.seen"
local take_options = require "hearsay.take_options"

local QUIET = 0.5 -- seconds from one look whether to greet the neighbours to the next

local Push = {}
Push.__index = Push
Push.__hearsay_data = false

local push = { repairs = true }

local OPTIONS = {
  policy = { "string" },
  timeout = { "number", default = 0.5, above = 0 },
  cap = { "number", default = 2, from = 0 },
}

--- Starts pushing.
-- @tparam table options
-- @tparam[opt=0.5] number options.timeout seconds until a request counts as lost; more if round
--   trips take longer
-- @tparam[opt=2] number options.cap longest pause after a failure, in seconds
-- @treturn spread
function push.start(options)
  options = take_options("gossip.start", OPTIONS, options)
  local self = setmetatable({
    options = options, values = seen.new(),
    loops = {}, -- by neighbour: a token of the loop that sends to it
  }, Push)
  self.links = link.all(self.values)
  link.on_own(self.links, "push", function() self:spread() end)
  local function greet()
    if not link.is_time_to_greet() then
      node.after(QUIET, greet)
      return
    end
    for _, neighbour in ipairs(self.neighbours or cluster.peers) do
      if self.links[neighbour] then
        self.links[neighbour]:greet() -- after a restart, this brings the values back
      end
    end
    self:spread()
  end
  node.on_init(function() node.after(QUIET, greet) end)
  return self
end

-- Sends to a neighbour until it has everything.
function Push:serve(peer, loop)
  local _ <close> = scope.on_exit(function()
    if self.loops[peer.id] == loop then
      self.loops[peer.id] = nil
    end
  end)
  local timeout = self.options.timeout
  local backoff
  while peer:is_behind() and self.loops[peer.id] == loop do
    if peer:request("push", timeout) then
      backoff = nil
    else
      backoff = backoff or retry.backoff {
        first = timeout / 4, cap = self.options.cap, random = node.random,
      }
      node.sleep(backoff:next())
    end
  end
end

-- Begins to send to each neighbour that lacks something.
function Push:spread()
  for _, neighbour in ipairs(self.neighbours or cluster.peers) do
    local peer = self.links[neighbour]
    if peer and not self.loops[neighbour] and peer:is_behind() then
      local loop = {}
      node.spawn(self.serve, self, peer, loop)
      self.loops[neighbour] = loop
    end
  end
end

-- hearsay.membership calls this when a node has become a neighbour, or is one no longer.
function Push:change(id, is_up)
  self.loops[id] = nil
  if is_up and self.links[id] then
    self.links[id]:greet(#self.values > 0) -- it may have been restarted
    self:spread()
  end
end

--- Adds a value from a client.
-- @param value any JSON value
-- @treturn boolean whether it is new
function Push:add(value)
  nesting.check(value)
  local is_new = self.values:add(value)
  if is_new then
    self:spread()
  end
  return is_new
end

return push
