--- Checks that real nodes would all build the same graph from a Lua graph file. It runs the file
--- once for each node, outside the sandbox, each time with that node's own random numbers, order of
--- `pairs` and clock. Each build has its own world, so the main run is not affected.
---
--- Building a large graph is expensive. So only a few nodes build it at first, and the rest follow
--- only if one result differs from the simulator's own. A few nodes may agree by chance, so the
--- nodes of a small cluster then build their graphs too. A file that calls math.random may differ
--- only occasionally, so it is tried with several seeds.

local bundle = require "hearsay.bundle"
local digest = require "hearsay.digest"
local disagreement = require "sim.graph.disagreement"
local graphs = require "hearsay.internal.graph"
local interrupts = require "sim.base.interrupts"
local lists = require "sim.base.lists"
local sources = require "sim.base.sources"
local system = require "sim.base.system"
local worlds = require "hearsay.world"

---@class sim.graph.Stage
---@field path string the path of the graph file, followed by its parameters
---@field command string[] the script and its arguments
---@field ids string[]
---@field regions? table<string, string>
---@field limits? string[] options of ./node and their values

---@class sim.graph.Build: sim.graph.View
---@field hash integer
---@field warning string?
---@field relative_path string?
---@field draws_random boolean

--- What was learnt by building a graph file as real nodes would.
---@class sim.graph.Rehearsal
---@field builds sim.graph.Build[]? the nodes' graphs, if any differs from the simulator's. With
---   more than MAX_NODES nodes, only the first few are built
---@field disagreement sim.graph.Disagreement?
---@field error {node: string, text: string}? the error, if a real node cannot build the graph
---@field needs_regions boolean? true if the graph is different without the regions of --network
---@field is_slow boolean? true if the file hit the instruction limit, so that only a small cluster
---   was compared
---@field relative_path string? a file that the graph file reads relative to the working folder
---@field draws_random boolean? true if the graph file calls math.random or node.random

local BUILDER = bundle.root .. "/lua/sim/graph/builder.lua"
-- At first, at most FIRST_BUILDS nodes build the graph, and fewer if their graphs would have more
-- than FIRST_ENTRIES entries in total. The minimum is two nodes.
local FIRST_BUILDS, FIRST_ENTRIES = 25, 20000
local MAX_NODES = 300
local SEED_EFFORT = 8 -- all seeds together may cost this many times the first builds
-- The clocks of two nodes differ by this many seconds when they build the graph. The odd value
-- makes the minutes, seconds and fractions all differ.
local START_GAP = 61.0137

-- Caches the results for later runs of a search. A result that includes the nodes' graphs is large,
-- so only its seed is kept. The outer key is sources.all(), so sources.reset drops the cache.
---@type table<table, table<integer, {found: sim.graph.Rehearsal?, seed: integer}?>?>
local caches = setmetatable({}, { __mode = "k" })

---@param stage sim.graph.Stage
---@param seed integer
---@param place integer the index of the node
---@param known {hash: integer?, neighbours: sim.graph.Neighbours?}
---@param regions? table<string, string>
---@return sim.graph.Build? build
---@return string? why # the reason why the build failed
---@return boolean? is_slow # true if the build hit the instruction limit
local function build_at(stage, seed, place, known, regions)
  local id = stage.ids[place]
  local world <close> = worlds.new({ seed = seed, limits = stage.limits, no_sandbox = true })
  local client, reply = "c-" .. id, {}
  world:add(client, "client", function(body) reply = body end)
  local is_done, why = world:add_node(id, { BUILDER, stage.path, table.unpack(stage.command) })
  if is_done then
    world:send(client, id, { type = "init", msg_id = 1, node_id = id, node_ids = stage.ids })
    world:run(place * START_GAP)
    world:send(client, id, { type = "build", msg_id = 2, known = known.hash, regions = regions })
    why = select(2, world:run(1))
  end
  if reply.type ~= "build_ok" then
    return nil, reply.text or why or "the file waits, and does not return",
      select(3, world:ending()).code == "endless loop"
  end
  return { id = id, hash = reply.hash, warning = reply.warning, relative_path = reply.relative_path,
    draws_random = reply.draws_random, neighbours = reply.neighbours or known.neighbours }
end

---@param ids string[]
---@param own sim.graph.Neighbours?
---@return integer
local function count_first(ids, own)
  local entries = #ids
  for _, list in pairs(own or {}) do
    entries = entries + #list
  end
  return math.max(2, math.min(FIRST_BUILDS, FIRST_ENTRIES // entries))
end

---@param stage sim.graph.Stage
---@return sim.graph.Stage
local function with_few_nodes(stage)
  return { path = stage.path, command = stage.command, regions = stage.regions,
    limits = stage.limits, ids = { table.unpack(stage.ids, 1, FIRST_BUILDS) } }
end

---@param stage sim.graph.Stage
---@param known {hash: integer?, neighbours: sim.graph.Neighbours?}
---@param seed integer
---@return sim.graph.Rehearsal
local function rehearse(stage, known, seed)
  local ids, builds, differs = stage.ids, {}, false
  local first = count_first(ids, known.neighbours)
  for place, id in ipairs(ids) do
    if place > first and not (differs and #ids <= MAX_NODES) then
      break
    end
    local build, why, is_slow = build_at(stage, seed, place, known, stage.regions)
    -- This is not an error, since a real node starts to count instructions only after a second.
    if is_slow and known.hash then
      local few = rehearse(with_few_nodes(stage), {}, seed)
      return { is_slow = true, disagreement = few.disagreement }
    elseif not build then
      return { error = { node = id, text = why } }
    end
    builds[place], differs = build, differs or build.hash ~= known.hash
  end
  local found = { builds = differs and builds or nil, relative_path = builds[1].relative_path,
    draws_random = builds[1].draws_random or nil }
  if next(stage.regions or {}) then
    local plain = build_at(stage, seed, 1, known)
    found.needs_regions = not plain or plain.hash ~= builds[1].hash
  end
  if differs and #builds == #ids then
    found.disagreement = disagreement.at_ends(lists.map(builds, function(build)
      return { id = build.id, neighbours = build.neighbours[build.id] }
    end))
  elseif differs then
    found.disagreement = disagreement.between(builds, ids)
  elseif first < FIRST_BUILDS and #ids > FIRST_BUILDS then
    found.disagreement = rehearse(with_few_nodes(stage), {}, seed).disagreement
  end
  return found
end

-- Builds the graph with one seed after another, until the nodes disagree or SEED_EFFORT is spent. A
-- file that draws no random numbers needs only one seed.
---@param stage sim.graph.Stage
---@param known {hash: integer?, neighbours: sim.graph.Neighbours?}
---@return sim.graph.Rehearsal
---@return integer seed
local function search_seeds(stage, known)
  local first, seed = count_first(stage.ids, known.neighbours), 0
  local left = SEED_EFFORT * first
  local found
  repeat
    seed = seed + 1
    found = rehearse(stage, known, seed)
    left = left - (found.builds and #found.builds or math.min(first, #stage.ids))
  until not found.draws_random or found.disagreement or found.error or left <= 0
  return found, seed
end

---@param stage sim.graph.Stage
---@param own sim.graph.Neighbours? the graph as the simulator built it, unless that failed
---@return sim.graph.Rehearsal
return function(stage, own)
  local text = graphs.is_script(stage.path) and system.read((graphs.split(stage.path)))
  if not text then
    return {}
  end
  local known = { neighbours = own, hash = own and digest.value(own) }
  local cache = caches[sources.all()] or {}
  local key = digest.value({ stage, digest.bytes(text), known.hash })
  local cached = cache[key] or {}
  local seed = cached.seed
  local found = cached.found or seed and rehearse(stage, known, seed)
  if not found then
    found, seed = search_seeds(stage, known)
  end
  if interrupts.is_pending() then -- a build that was interrupted says nothing about the file
    return {}
  elseif key and not found.error then
    caches[sources.all()] = cache
    cache[key] = { found = not found.builds and found or nil, seed = seed }
  end
  return found
end
