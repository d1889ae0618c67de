--- The network that --network names: a preset, a file of Lua or JSON in the same form, or a graph
-- file whose nodes are the regions. The page lua/docs/faults.md describes its fields.
-- @module sim.network

local failure = require "sim.base.failure"
local format = require "sim.base.format"
local from_graph = require "sim.network.from_graph"
local json = require "hearsay.json"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"
local sources = require "sim.base.sources"
local user_code = require "sim.base.user_code"
local user_text = require "hearsay.internal.user_text"

local network = { names = { "world", "datacenter" } }

local FIELDS = { "regions", "nodes", "latency", "round_trip", "jitter", "loss", "bandwidth",
  "download" }
local MAX_MS, MAX_REGIONS = 1000000, 1000
local BYTES_IN_MEGABIT = 1e6 / 8
local MAX_PAYLOAD = 1e9
local UNITS = { [""] = 1, b = 1, k = 1e3, kb = 1e3, m = 1e6, mb = 1e6, g = 1e9, gb = 1e9,
  kib = 1 << 10, mib = 1 << 20 }

---@class sim.network.Network
---@field regions string[]
---@field region_of table<string, string> the region of each node; empty without regions
---@field latencies number[][] the one-way latency between each two regions, in milliseconds. If the
---   list is empty, --latency applies
---@field is_uniform boolean true if the network names no regions, so all links have the same
---   latency
---@field jitter number milliseconds
---@field loss number
---@field bandwidths table<string, number> the rate at which each node sends, in Mbit/s
---@field downloads table<string, number> the rate at which each node receives, in Mbit/s

--- Parses the value of --network, which is a preset's name or a path. It does not read the file,
--- because a stored run must open even if the file is gone.
---@param text string
---@return string? name
---@return string? hint
function network.kind(text)
  if lists.contains(network.names, text) or text:find("[./]") or sources.exists(text) then
    return text
  end
  local hint = kinds.suggest(text, network.names)
  return nil, hint:find("^expected") and hint .. ", or a file" or hint
end

--- Parses the value of --payload: bytes, or a number with a unit such as 100kB or 1MiB.
---@param text string
---@return integer? bytes
---@return string? hint
function network.payload(text)
  local digits, unit = text:match("^([%d.eE+]+) ?(%a*)$")
  local factor = UNITS[(unit or ""):lower()]
  local bytes = factor and tonumber(digits or "") and tonumber(digits) * 1.0 * factor
  if not bytes or bytes > MAX_PAYLOAD then
    return nil, "expected bytes from 0 to 1GB, such as 500, 100kB or 1MiB"
  end
  return math.floor(bytes + 0.5)
end

-- Whether a JSON value is a graph, such as networkx writes, and not the fields of a network.
---@param value any
---@return boolean
local function is_graph(value)
  return type(value) == "table"
    and (value[1] or value.links or value.edges or value.elements or value.graph) ~= nil
end

-- Whether a file under any name has the fields of a network in JSON.
---@param text string
---@return boolean
local function has_regions(text)
  local value = json.decode(user_text.decode(text) or "", true)
  return type(value) == "table" and value.regions ~= nil
end

---@param name string|table
---@return table
local function load(name)
  if type(name) == "table" then
    return name
  elseif lists.contains(network.names, name) then
    return (require("sim.network." .. name))
  end
  local text, why = sources.read(name)
  failure.need(text, "cannot read it: " .. tostring(why):match("[^: ][^:]*$"))
  local found
  if name:find("%.lua$") then
    local ok
    ok, found = xpcall(sources.run, user_code.describe, name)
    failure.need(ok, tostring(found))
  elseif name:lower():find("%.json$") or has_regions(assert(text)) then
    found, why = json.decode(failure.need(user_text.decode(assert(text))), true)
    failure.need(found ~= nil, "not JSON: " .. tostring(why))
    found = is_graph(found) and from_graph(name) or found
  else
    found = from_graph(name)
  end
  failure.need(type(found) == "table", "expected a table with some of the fields "
    .. table.concat(FIELDS, ", ") .. ", not a " .. type(found))
  return found
end

-- Raises a failure if a table has a key that is not allowed.
---@param given table
---@param allowed string[]
---@param problem string the format of the message; %s becomes the key
local function check_keys(given, allowed, problem)
  local is_allowed, wrong = {}, {}
  for _, name in ipairs(allowed) do
    is_allowed[name] = true
  end
  for key in pairs(given) do
    wrong[tostring(key)] = not is_allowed[key] or nil
  end
  local first = sorted.keys(wrong)[1]
  if first then
    failure.raise(problem:format(first) .. "; " .. format.cut(kinds.suggest(first, allowed), 120))
  end
end

---@param value any
---@param where string
---@param unit string
---@param min number
---@param max number
---@return number
local function number_in(value, where, unit, min, max)
  if type(value) ~= "number" or not (value >= min and value <= max) then -- also if it is nan
    local got = type(value) == "number" and tostring(value)
      or (value == nil or value == json.null) and "nothing" or "a " .. type(value)
    failure.raise(("%s: expected %s from %s to %s, got %s"):format(where, unit, min,
      format.whole(max), got))
  end
  return value
end

---@param given any
---@param ids string[]
---@return string[]
local function read_regions(given, ids)
  failure.need(type(given) == "table" and (given[1] or not next(given)) and #given <= MAX_REGIONS,
    "regions: expected a list of up to 1,000 names")
  local is_taken = {}
  for _, name in ipairs(given) do
    failure.need(type(name) == "string" and name:find("^[^%c,+:@%%]+$") and utf8.len(name),
      ("regions: expected names without , + : @ and %%, got %s"):format(tostring(name)))
    failure.need(not is_taken[name], ("regions: %s is listed twice"):format(name))
    failure.need(not lists.contains(ids, name), ("regions: %s is the id of a node. For latencies "
      .. "between nodes, use --topology"):format(name))
    is_taken[name] = true
  end
  return lists.append({}, given)
end

-- Returns the region of each node. Nodes that `given` does not place are assigned round-robin.
---@param given any nil, a table from id to region, or a function of a node's id and position
---@param regions string[]
---@param ids string[]
---@return table<string, string>
local function place_nodes(given, regions, ids)
  local region_of = {}
  if type(given) == "table" then
    check_keys(given, ids, "nodes: there is no node %s")
  else
    failure.need(given == nil or type(given) == "function",
      "nodes: expected a table of id to region, or a function")
  end
  for place, id in ipairs(ids) do
    local ok, region = true, type(given) == "table" and given[id] or nil
    if type(given) == "function" then
      ok, region = xpcall(given, user_code.describe, id, place)
    end
    failure.need(ok, tostring(region))
    if region ~= nil and not lists.contains(regions, region) then
      failure.raise(("nodes: %s is in %s, which is not one of the regions"):format(id,
        tostring(region)))
    end
    region_of[id] = region or regions[1] and regions[(place - 1) % #regions + 1]
  end
  return region_of
end

-- Reads a matrix of latencies, whose rows and cells are indexed by position or by region name. A
-- missing cell takes the value of the opposite direction.
---@param given any
---@param field string
---@param regions string[]
---@return number[][]
local function read_matrix(given, field, regions)
  if type(given) == "table" then
    failure.need(regions[1], field .. ": a matrix needs a list of regions")
    local rows = { [field] = given }
    for key, row in pairs(given) do
      rows[("%s, row %s"):format(field, regions[key] or key)] = row
    end
    for _, where in ipairs(sorted.keys(rows)) do
      local row = rows[where]
      failure.need(type(row) == "table" and (#row == 0 or #row == #regions),
        ("%s: expected an entry for each of the %d regions"):format(where, #regions))
      if #row == 0 then
        check_keys(row, regions, where:gsub("%%", "%%%%") .. ": there is no region %s")
      end
    end
  end
  local function cell(a, b)
    local row = given[a] or given[regions[a]] or {}
    return row[b] or row[regions[b]]
  end
  local matrix = {}
  for a = 1, math.max(1, #regions) do
    matrix[a] = {}
    for b = 1, math.max(1, #regions) do
      local ms, where = given, field
      if type(given) == "table" then
        ms = cell(a, b) or cell(b, a) or a == b and 0 or nil
        where = ("%s from %s to %s"):format(field, regions[a], regions[b])
      end
      matrix[a][b] = number_in(ms, where, "milliseconds", 0, MAX_MS)
        / (field == "round_trip" and 2 or 1)
    end
  end
  return matrix
end

---@param given any nil, a number, or a table with ids, regions and `default` as keys
---@param field string
---@param net sim.network.Network
---@param ids string[]
---@return table<string, number>
local function read_bandwidths(given, field, net, ids)
  local by_name, bandwidths = type(given) == "table" and given or { default = given }, {}
  check_keys(by_name, lists.append(lists.append({ "default" }, net.regions), ids),
    field .. ": there is no node or region %s")
  for _, name in ipairs(sorted.keys(by_name)) do
    number_in(by_name[name], name == "default" and field or field .. " of " .. name, "Mbit/s",
      0.001, 1e9)
  end
  for _, id in ipairs(ids) do
    bandwidths[id] = by_name[id] or by_name[net.region_of[id]] or by_name.default
  end
  return bandwidths
end

--- Loads the preset or file that --network names, and places the given nodes in it. Raises a
--- failure if the network is invalid.
---@param name string|table the value of --network, or the table that a file would return
---@param ids string[]
---@return sim.network.Network
function network.build(name, ids)
  local given = load(name)
  check_keys(given, FIELDS, "unknown field %s")
  failure.need(given.latency == nil or given.round_trip == nil,
    "expected latency or round_trip, not both")
  local regions = read_regions(given.regions or {}, ids)
  local field = given.round_trip and "round_trip" or "latency"
  local net = {
    regions = regions, region_of = place_nodes(given.nodes, regions, ids),
    is_uniform = not regions[1],
    latencies = given[field] and read_matrix(given[field], field, regions) or {},
    jitter = number_in(given.jitter or 0, "jitter", "milliseconds", 0, MAX_MS),
    loss = number_in(given.loss or 0, "loss", "a probability", 0, 1),
    bandwidths = {}, downloads = {},
  }
  net.bandwidths = read_bandwidths(given.bandwidth, "bandwidth", net, ids)
  net.downloads = read_bandwidths(given.download, "download", net, ids)
  return net
end

--- Configures the latencies, loss and bandwidths of a world, once its nodes have been added.
---@param net sim.network.Network
---@param world hearsay.world.world
---@param ids string[]
---@param loss? number overrides the network's own loss
function network.apply(net, world, ids, loss)
  local places = {}
  for place, region in ipairs(net.regions) do
    places[region] = place
  end
  world:regions(lists.map(net.latencies, function(row)
    return lists.map(row, function(ms) return ms / 1000 end)
  end), net.jitter / 1000, loss or net.loss)
  for _, id in ipairs(ids) do
    world:uplink(id, net.is_uniform and 1 or places[net.region_of[id]],
      (net.bandwidths[id] or 0) * BYTES_IN_MEGABIT, (net.downloads[id] or 0) * BYTES_IN_MEGABIT)
  end
end

return network
