--- Push-pull: once a window each node sends a random other node all values that it has not
-- confirmed. The reply brings the values of that node.
--
-- Each pair of nodes has a link (hearsay.gossip.link). A pair does not know what others told it, so
-- each value travels between all pairs that meet. Only a pair that is far apart compares its sets.
--
-- Cost: 2n messages a window, however many values there are, also when nothing is new. A value
-- reaches everybody after about log2(n) + log2(log(n)) windows. At first each push doubles the
-- number of nodes that have it; at the end each pull squares the fraction that lacks it.
--
-- Survives loss, partitions, restarts, and nodes that reach each other only through others.
--
-- Source: Karp et al., Randomized Rumor Spreading, 2000.
-- @module hearsay.gossip.push_pull

local gossip = require "hearsay.gossip"
local link = require "hearsay.gossip.link"
local nesting = require "hearsay.nesting"
local node = require "hearsay"
local old_names = require "hearsay.internal.old_names"
local seen = require "hearsay.seen"
local take_options = require "hearsay.take_options"

local JITTER = 0.25 -- part of the window

local OPTIONS = {
  policy = { "string" },
  window = { "number", default = 0.5, above = 0, finite = true },
}

---@class hearsay.gossip.push_pull.start.options
---@field window? number (default 0.5) mean seconds from one push of a node to its next

---@class hearsay.gossip.push_pull.PushPull: hearsay.gossip.spread
local PushPull = {}
PushPull.__index = PushPull
PushPull.__hearsay_data = false

local push_pull = { repairs = true }

--- Starts exchanging.
---@param options hearsay.gossip.push_pull.start.options
---@return hearsay.gossip.spread
function push_pull.start(options)
  options = take_options("gossip.start", OPTIONS, options)
  local self = setmetatable({ values = seen.new() }, PushPull)
  local links = link.all(self.values)
  node.on_init(function()
    gossip.every(options.window, JITTER, function()
      local list = self.neighbours or node.peers
      local peer = list[1] and links[list[node.random(#list)]]
      if peer then
        peer:send("push_pull")
      end
    end)
  end)
  link.on_own(links, "push_pull", function(peer)
    peer:send("push_pull_reply")
  end)
  link.on_own(links, "push_pull_reply")
  return self
end

--- Adds a value from a client.
---@param value any any JSON value
---@return boolean # whether it is new
function PushPull:add(value)
  nesting.check(value)
  return self.values:add(value)
end

old_names.options(push_pull, "gossip", "push_pull", { "interval" })

return push_pull
