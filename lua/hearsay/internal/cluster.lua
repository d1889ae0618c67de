--- What a node learns from `init`: the cluster's nodes, and some facts about their host.
---
--- These are the library's own lists of the nodes. A script gets other tables as `node.ids` and
--- `node.peers`, so it may shuffle or shorten those without harm to the library.

local json = require "hearsay.json"

local host = package.loaded["hearsay.host"] -- only a node has this module

---@class hearsay.internal.cluster
---@field id string this node's id; nil before init
---@field ids string[] the ids of all nodes, in the same order on each node; nil before init
---@field peers string[] the ids of the other nodes, in that order; nil before init
---@field all_started_at number the time from which every node is known to run
---@field is_first_start boolean whether init proves that the cluster has never run
---@field is_restart boolean whether init shows that this node may have run before
---@field max_line integer bytes of the longest message: --max-line, or less if init says so
---@field skips_reloads boolean? whether to leave out the trial of `save` and `load`; see
---   sim.diagnosis.reloads
---@field earlier_count integer? the cluster's last size, if today's nodes are no majority of it
---@field graphs table? this node's part of each graph file; see sim.graph.declared
---@field regions table<string, string>? the region of each node; see live.regions
local cluster = {
  all_started_at = math.huge,
  is_first_start = false,
  is_restart = false,
  max_line = host and host.max_line,
}

-- Returns the place of `id` in the list, or nil if the list is malformed.
---@param id any
---@param ids any
---@return integer?
local function find(id, ids)
  local place = host.find_shared(ids, id)
  if place then
    return place
  end
  for i, other in ipairs(json.is_array(ids) and ids or {}) do
    if type(other) ~= "string" then
      return nil
    elseif other == id then
      place = i
    end
  end
  return place
end

-- Returns a new list of the ids, except `left_out` if that is given. In a large simulated cluster
-- the list takes no memory for each id.
---@param ids string[]
---@param left_out? string
---@return string[]
local function copy_ids(ids, left_out)
  local copy = host.copy_shared(ids, left_out)
  if copy then
    return copy
  end
  copy = json.array()
  for _, id in ipairs(ids) do
    if id ~= left_out then
      copy[#copy + 1] = id
    end
  end
  return copy
end

--- Returns a new list of all nodes.
---@return string[]
function cluster.copy_ids()
  return copy_ids(cluster.ids)
end

--- Returns a new list of the other nodes.
---@return string[]
function cluster.copy_peers()
  return copy_ids(cluster.ids, cluster.id)
end

local places ---@type table<string, integer>? by id, made on first use

--- Returns the place of an id in `ids`, or nil. O(1).
---@param id any
---@return integer?
function cluster.place_of(id)
  local ids = cluster.ids or {}
  local place = not places and host.find_shared(ids, id)
  if place or not ids[1] then
    return place or nil
  elseif not places then
    local all = {}
    for i, other in ipairs(ids) do
      all[other] = i
    end
    places = all
  end
  return places[id]
end

--- Returns the region of a node, or nil. The simulator keeps one copy of the regions for all its
--- scripts, and other hosts send them in init.
---@param id string
---@return string?
function cluster.region_of(id)
  if cluster.regions then
    return cluster.regions[id]
  end
  local text = host.find_region(id)
  if not text then
    host.declare("missed regions") -- see sim.run.hidden_scripts
  end
  return text and json.decode(text) or nil
end

--- Notes that all nodes have started. A message after init shows that, and so does data on the
--- node's disk, since the cluster has then run before.
function cluster.note_all_started()
  cluster.all_started_at = -math.huge
end

--- Tells a live host that the script uses the services, so that its status shows before the first
--- write whether they would refuse it.
function cluster.note_use_of_services()
  if host then
    host.declare("uses services")
  end
end

-- Maelstrom numbers all messages of a run from 0, in the envelope's `id`. It injects no fault until
-- each node has got its init and answered it, which takes two messages for each node. So a lower
-- number proves that the cluster is only starting. After that many messages, the other nodes run,
-- and this may be a restart, which no further message need follow.
---@param number integer? the `id` of init; other hosts send none
local function learn_from_number(number)
  if number and number < 2 * #cluster.ids then
    cluster.is_first_start = true
  elseif number then
    cluster.is_restart = true
    cluster.note_all_started()
  end
end

--- Takes the facts from an `init` message.
---@param msg table
---@param now number the node's clock
---@return integer? place this node's place among the ids; nil if the message is malformed
function cluster.learn(msg, now)
  local body = msg.body
  local id, ids = body.node_id, body.node_ids
  local place = find(id, ids)
  if not place or id == "" then
    return nil
  end
  cluster.id, cluster.ids, cluster.peers = id, ids, copy_ids(ids, id)
  cluster.graphs, cluster.earlier_count = body.graphs, body.earlier_count
  cluster.regions = type(body.regions) == "table" and body.regions or nil
  cluster.is_restart, cluster.skips_reloads = body.is_restart == true, body.skips_reloads
  if type(body.all_started_in) == "number" then
    cluster.all_started_at = now + body.all_started_in
  else
    learn_from_number(host.envelope_id())
  end
  if math.type(body.max_line) == "integer" and body.max_line > 0 then
    cluster.max_line = math.min(cluster.max_line, body.max_line)
  end
  return place
end

return cluster
