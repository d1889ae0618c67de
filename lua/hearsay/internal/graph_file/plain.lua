--- Reads a file whose extension names no format. Its first line shows whether it has a topology
--- message, arrows, lists of neighbours after colons, or a table.

local arrows = require "hearsay.internal.graph_file.arrows"
local cells = require "hearsay.internal.graph_file.cells"
local check_names = require "hearsay.internal.graph_file.check_names"
local read_table = require "hearsay.internal.graph_file.table"
local refuse = require "hearsay.internal.graph_file.refuse"

-- How the files of other formats begin, in lower case.
local OTHERS = { "^%s*[<[]", "^%%%%matrixmarket", "^%*vertices", "^%*network", "^graph%s*%[",
  "^%a* ?d?i?graph%f[%W][^\n{]*{%s" }

---@param text string
---@param graph hearsay.graph_file.Links
return function(text, graph)
  for _, pattern in ipairs(OTHERS) do
    if text:sub(1, 200):lower():find(pattern) then
      refuse(1, "it is not a table. End the file's name with .graphml, .gml, .dot or .json if it "
        .. "has that format, or save the links as CSV with the columns source and target")
    end
  end
  text = text:gsub("\u{A0}", " "):gsub("\26$", "") -- a no-break space, and DOS's end of file
  local first = cells.lines(text)()
  if not first then
    return
  elseif first:find("^%s*{") then
    require("hearsay.internal.graph_file.json")(text, graph)
    return
  elseif arrows.parse(first) or arrows.joins_words(first) or first:find("^%s*[^%s,;]+:%s")
    or first:find('^[^,;|\t{"]+:%s') then
    arrows.read(text, graph)
  else
    read_table(text, cells.separator(first), graph)
  end
  check_names(graph)
end
