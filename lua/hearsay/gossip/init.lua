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
--     batch         to the neighbours, once a window, all new values in one message
--     plumtree      along self-repairing trees in the graph of neighbours: n-1 messages a value
--     hub           through one node, in rounds: at most 2(n-1) messages a window
--     direct        to everybody at once: n-1 messages a value, one hop
--     push_pull     random pairs exchange new values: 2n messages a window
--     anti_entropy  random pairs compare what they have: n to 3n messages a window
--     rumor         to random nodes until they know it already; a few never get it
--     gossipsub     to a mesh of some neighbours, and announced to others: 6n messages a value
--
-- The option `topology` names the graph of neighbours:
--
--     "tree4", "random:4", ..   any name of hearsay.topology; a random graph has the seed 1
--     "./links.txt"             a file, as for --topology
--     function(ids, random)     returns each id's list of neighbours, with each link at both ends
--     "given"                   the graph of Maelstrom's topology message
--
-- For a file and for "given", pass that message on with `spread:take_topology(msg)`. Only a star
-- has a hub. On any other graph the policy hub becomes batch, and divides its window by the hops
-- across the graph. So a value still waits about one window at most, on its whole way.
--
-- Each policy is a module hearsay.gossip.NAME. Its header says how it works, what it costs and what
-- it survives. hearsay.gossip.link helps you write a policy of your own.
-- @module hearsay.gossip

local graph = require "hearsay.gossip.graph"
local node = require "hearsay"
local old_names = require "hearsay.old_names"
local topology = require "hearsay.topology"

local gossip = {}

local names = {
  "flood", "push", "batch", "plumtree", "hub", "direct", "push_pull", "anti_entropy", "rumor",
  "gossipsub",
}

--- What `gossip.start` returns.
-- @table spread
-- @tfield seen values all values that this node has
-- @tfield {string,...} neighbours node ids, for all policies but hub and direct; may be set at any
--   time, and until then all other nodes are neighbours
-- @tfield fun(self:spread,value:any):boolean add takes a value from a client; returns whether it
--   is new
-- @tfield fun(self:spread,msg:table) take_topology takes a topology message, and uses its graph if
--   the option `topology` asks for that

-- Starts the policy hub on a graph that is no star.
local function start_batches(options, wanted)
  local window, retry = require("hearsay.gossip.hub").times(options)
  local spread = require("hearsay.gossip.batch").start({ window = window, retry = window + retry })
  graph.follow(spread, wanted, function(found)
    spread.neighbours = topology.neighbors(found, node.id)
    spread:set_window(window / graph.hops(found))
  end)
  return spread
end

--- Starts a policy. Call once, in the script's main part.
-- @tparam table options `policy`, a name; perhaps `topology`; and the options of that policy
-- @treturn spread
-- @raise on an unknown policy or option, or an option out of its range
function gossip.start(options)
  local policy
  for _, name in ipairs(names) do
    if options.policy == name then
      policy = require("hearsay.gossip." .. name)
    end
  end
  if not policy then
    error(("gossip.start: expected a policy (%s), not %s")
      :format(table.concat(names, ", "), tostring(options.policy)), 2)
  end
  local wanted, own = options.topology, {}
  local wrong = wanted ~= nil and graph.why_not(wanted)
  if wrong then
    error("gossip.start: " .. wrong, 2)
  end
  for name, value in pairs(options) do
    own[name] = value
  end
  own.topology = nil
  local is_batched = options.policy == "hub" and wanted and wanted ~= "star"
  local has_started, spread = pcall(is_batched and start_batches or policy.start, own,
    is_batched and wanted or nil)
  if not has_started then -- an error about an option names the script's line
    local text = tostring(spread):match("gossip%.start: .*")
    error(text or spread, text and 2 or 0)
  elseif options.policy == "direct" and wanted and wanted ~= "total" then
    node.log("hearsay: warning the policy direct sends to all nodes, whatever its topology is")
    wanted = nil
  end
  if not is_batched then
    graph.follow(spread, wanted, function(found)
      spread.neighbours = topology.neighbors(found, node.id)
    end)
  end
  return spread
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

old_names.fields(gossip, "gossip", { "POSITIVE", "parameters" })

return gossip
