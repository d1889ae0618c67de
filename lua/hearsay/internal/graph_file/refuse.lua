--- The error for a graph file that cannot be read.

---@alias hearsay.graph_file.Place integer|string a line's number, or a phrase such as "link 3"

--- Refuses a graph file. The values may come from the file, so they are cut and made safe to print.
---@param place hearsay.graph_file.Place
---@param message string a format with a %s for each value
---@param ... any
return function(place, message, ...)
  local layout, values = require "cli.layout", { ... }
  for i, value in ipairs(values) do
    local text = layout.clean(tostring(value))
    values[i] = utf8.len(text) > 60 and text:sub(1, utf8.offset(text, 59) - 1) .. ".." or text
  end
  require("hearsay.internal.failure").raise(("%s: %s"):format(
    math.type(place) and "line " .. place or layout.clean(place),
    message:format(table.unpack(values))))
end
