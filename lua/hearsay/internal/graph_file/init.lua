--- Reads a graph from a file. The extension chooses the format, and any other file is plain text.
--- A file is either read, or refused with a message that names the line and the fix.
---
--- These rules hold for the formats:
---
--- - Every link works in both directions. It has its latency in both, unless the other direction
---   has its own. If a file repeats a link, the lowest latency applies.
--- - A latency is one way and in milliseconds, unless its name or its value says otherwise.
--- - A table has one separator, which its first line shows: a comma, a semicolon, a tab, a vertical
---   bar or spaces. If a list after a colon has commas, only they separate its names.
--- - In a matrix, 0 or an empty cell means no link. If spaces separate the cells, an empty one must
---   be written as "-".
--- - A line that can mean two things is refused, such as one with `none` as a neighbour, or with
---   `Boston` beside `boston`.
--- - Names become ids, but 3 becomes n3, a comma becomes a space, and a slash becomes a dash.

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
  if text:find("[&\\\x80-\xff]") then -- an escape can also stand for such a character
    require("hearsay.internal.graph_file.look_alikes")(graph)
  end
  failure.need(graph.has_link, "it has no links between two nodes")
  return graph
end

return graph_file
