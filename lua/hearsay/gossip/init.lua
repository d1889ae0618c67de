--- Gossip: ways to spread values so that in the end every node has them all.
--
-- A script names its policy in a table, so you can try another by editing one line:
--
--     local gossip = require "hearsay.gossip"
--     local spread = gossip.start { policy = "hub", window = 0.3 }
--
--     node.on("broadcast", function(msg)
--       spread:add(msg.body.message)
--       return { type = "broadcast_ok" }
--     end)
--     node.on("read", function()
--       return { type = "read_ok", messages = spread.values }
--     end)
--
-- The policies, for n nodes; a hop is the time that a message takes:
--
--     flood         to the neighbours, once, without confirmation
--     push          to the neighbours, again and again until they confirm
--     hub           through one node, in rounds: at most 2(n-1) messages a window
--     direct        to everybody at once: n-1 messages a value, one hop
--     anti_entropy  random pairs compare what they have: n to 3n messages a window
--
-- Each is a module hearsay.gossip.NAME. Its header says how it works, what it costs and what it
-- survives. The variants of the challenges show more: `broadcast_push_pull.lua`,
-- `broadcast_plumtree.lua` and `broadcast_buffered.lua` have policies of their own, written
-- with hearsay.gossip.link.
-- @module hearsay.gossip

local node = require "hearsay"
local take_options = require "hearsay.take_options"

local gossip = {}

local names = { "flood", "push", "hub", "direct", "anti_entropy" }

--- What `gossip.start` returns.
-- @table spread
-- @tfield seen values all values that this node has
-- @tfield {string,...} neighbours node ids, for flood, push and anti_entropy; may be set at any
--   time, and until then all other nodes are neighbours
-- @tfield fun(self:spread,value:any):boolean add takes a value from a client; returns whether it
--   is new

--- Starts a policy. Call once, in the script's main part.
-- @tparam table options `policy`, a name, and the options of that policy
-- @treturn spread
-- @raise on an unknown policy or option, or an option out of its range
function gossip.start(options)
  for _, name in ipairs(names) do
    if options.policy == name then
      local policy, known = require("hearsay.gossip." .. name), { policy = { "string" } }
      for option, kind in pairs(policy.OPTIONS) do
        known[option] = kind
      end
      options = take_options("gossip.start", known, options)
      return policy.start(options)
    end
  end
  error(("gossip.start: expected a policy (%s), not %s")
    :format(table.concat(names, ", "), tostring(options.policy)), 2)
end

--- Calls a function once a window, at times that differ from node to node: the first time is
-- random. Call after init.
-- @tparam number window mean seconds from one call to the next
-- @tparam number jitter the random part of each window, either way; less than 1
-- @tparam function fn
function gossip.every(window, jitter, fn)
  node.after(window * node.random(), function()
    node.every(window, fn, jitter)
    fn()
  end)
end

return gossip
