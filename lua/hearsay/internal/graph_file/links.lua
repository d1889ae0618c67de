--- Collects the nodes and links that the reader of a format finds.

local failure = require "hearsay.internal.failure"
local latencies = require "hearsay.internal.graph_file.latencies"
local refuse = require "hearsay.internal.graph_file.refuse"
local sorted = require "hearsay.sorted"

---@class hearsay.graph_file.Node
---@field name string
---@field id string the name, or "n3" if the name is the number 3
---@field signs string the commas and slashes that the name has in the file
---@field place hearsay.graph_file.Place where the file first has the node
---@field linked table<hearsay.graph_file.Node, true> the neighbours
---@field is_listed? boolean whether the node begins a line or a link

---@class hearsay.graph_file.Links
---@field nodes hearsay.graph_file.Node[] in the order of the file
---@field by_id table<string, hearsay.graph_file.Node>
---@field by_spelling table<string, hearsay.graph_file.Node> by each name as the file has it
---@field latencies hearsay.graph_file.Latencies
---@field form? string a note for the user on how the file was read
---@field has_link? boolean
---@field keeps_fractions? boolean whether the name 1.0 stays as it is; by default it means 1
---@field max_nodes integer
local Links = {}
Links.__index = Links

---@param max_nodes integer
---@return hearsay.graph_file.Links
function Links.new(max_nodes)
  return setmetatable({ nodes = {}, by_id = {}, by_spelling = {}, latencies = latencies.new(),
    max_nodes = max_nodes }, Links)
end

--- Raises a failure if a number of nodes is beyond the limit.
---@param count integer
function Links:check_count(count)
  if count > self.max_nodes then
    failure.raise(("it has more than %s nodes, which is the simulator's limit")
      :format(require("cli.layout").whole(self.max_nodes)), failure.BAD_OPTIONS)
  end
end

--- Returns the node with a name, and adds it if it is new. An id cannot contain commas or slashes.
---@param written string
---@param place hearsay.graph_file.Place
---@return hearsay.graph_file.Node
function Links:node(written, place)
  if self.by_spelling[written] then
    return self.by_spelling[written]
  end
  local name = written:gsub("[%s,]+", " "):gsub("/", "-"):match("^ ?(.-) ?$")
  local signs = written:gsub("[^,/]+", "")
  if name == "" or name:find("%c") then
    refuse(place, 'expected the name of a node, got "%s"', written)
  elseif not self.keeps_fractions
    and (name:find("^%d+%.0+$") or name:find("^%d[%d.]*[eE]%+%d+$")) then -- as numpy writes it
    name = tostring(math.tointeger(tonumber(name)) or name)
  end
  local id = name:find("^%d+$") and "n" .. name or name
  if not self.by_id[id] then
    self.by_id[id] = { name = name, id = id, signs = signs, place = place, linked = {} }
    table.insert(self.nodes, self.by_id[id])
    self:check_count(#self.nodes)
  elseif self.by_id[id].signs ~= signs then
    refuse(place, '"%s" differs from another name only in a comma or a slash; rename one', written)
  elseif self.by_id[id].name ~= name then
    refuse(place, 'are "%s" and "%s" one node? Spell them alike, or rename one', name,
      self.by_id[id].name)
  end
  self.by_spelling[written] = self.by_id[id]
  return self.by_id[id]
end

--- Adds a link in both directions. A link from a node to itself adds only the node.
---@param from string
---@param to string
---@param place hearsay.graph_file.Place
---@param latency? string the latency as the file has it
---@param field? hearsay.graph_file.Field where the latency comes from
function Links:link(from, to, place, latency, field)
  local a = self.by_spelling[from] or self:node(from, place)
  local b = self.by_spelling[to] or self:node(to, place)
  a.is_listed = true
  if a ~= b then
    a.linked[b], b.linked[a], self.has_link = true, true, true
    self.latencies:add(a.id, b.id, place, latency, field)
  else
    table.insert(self.latencies.loops, { a.id, a.id, place, latency, field })
  end
end

--- Adds a link with named attributes, of which one may be its latency.
---@param from string
---@param to string
---@param place hearsay.graph_file.Place
---@param attributes table<string, string>
function Links:link_with(from, to, place, attributes)
  local names = sorted.keys(attributes)
  local index, field = self.latencies:choose(names, "attribute")
  self:link(from, to, place, attributes[names[index]], field)
end

return Links
