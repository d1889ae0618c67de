--- Reads a graph from a file. The extension chooses the format, and any other file is plain text.
--- A file is either read, or refused with a message that names the line and the fix.

local failure = require "hearsay.internal.failure"
local links = require "hearsay.internal.graph_file.links"
local user_text = require "hearsay.internal.user_text"

local FORMATS = { dot = "dot", gv = "dot", gml = "gml", graphml = "graphml", xml = "graphml",
  json = "json" }

local graph_file = {}

--- Parses a graph file. Raises a failure if the file is invalid, or has too many nodes.
---@param path string
---@param bytes string
---@param max_nodes? integer
---@return hearsay.graph_file.Links
function graph_file.parse(path, bytes, max_nodes)
  local text = failure.need(user_text.decode(bytes))
  local format = FORMATS[path:lower():match("%.(%w+)$")] or "plain"
  local graph = links.new(max_nodes or math.maxinteger)
  require("hearsay.internal.graph_file." .. format)(text, graph)
  failure.need(graph.has_link, "it has no links between two nodes")
  return graph
end

return graph_file
