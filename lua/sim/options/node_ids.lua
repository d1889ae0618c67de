--- The ids of a cluster's nodes.

local failure = require "sim.base.failure"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local plan = require "sim.network.plan"
local services = require "sim.services"

local node_ids = {}

--- Returns n0, n1, ..
---@param count integer
---@return string[]
function node_ids.numbered(count)
  local ids = {}
  for i = 1, count do
    ids[i] = "n" .. i - 1
  end
  return ids
end

--- Parses node ids that are separated by commas, such as "n1,n2,n3".
---@param text string
---@return string[]? ids
---@return string? hint
function node_ids.kind(text)
  local ids, seen = kinds.split(text), {}
  for _, id in ipairs(ids) do
    if id == "" then
      return nil, "expected node ids with commas between them, as in n1,n2,n3"
    elseif id:find("[/%c]") or not utf8.len(id) or #id > 200 then -- an id names files and folders
      return nil, "expected node ids of at most 200 bytes, without slashes or control characters"
    elseif id == "." or id == ".." then
      return nil, "expected node ids other than " .. id .. ", which is the name of a folder"
    elseif seen[id] then
      return nil, "expected node ids that differ; " .. id .. " is there twice"
    elseif lists.contains(services.names, id) or id:find("^c%d+$") then
      return nil, "expected node ids other than " .. id .. ", which is a service or a client"
    end
    seen[id] = true
  end
  if #ids > kinds.MAX_NODES then
    return nil, ("expected at most %d node ids"):format(kinds.MAX_NODES)
  end
  return ids
end

--- Returns the nodes that the graphs of a cluster name; see sim.network.plan. Raises a failure if a
--- cluster cannot have these nodes.
---@param topology hearsay.internal.graph.Wanted?
---@param script sim.graph.OfScript?
---@return string[]?
function node_ids.of_graphs(topology, script)
  local ids, source = plan.nodes(topology, script)
  local why = ids and select(2, node_ids.kind(table.concat(ids, ",")))
  failure.need(not why, ("%s: %s"):format(source or "the topology", why), failure.BAD_OPTIONS)
  return ids
end

return node_ids
