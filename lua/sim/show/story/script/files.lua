--- The user's files, which the report shows beside a story.

local format = require "sim.base.format"
local json = require "hearsay.json"
local sorted = require "hearsay.sorted"

---@class sim.StoryFile
---@field title string
---@field file string? the file's short name; nil for the node's script
---@field text string[] its lines
---@field unrun integer[]? the lines that never ran; nil if the recording is incomplete

---@param record sim.Steps
---@param source sim.Source
---@return sim.StoryFile[]
return function(record, source)
  local ran, files = {}, json.array()
  local is_whole = record.has_lines and not (record.coarse_us or record.full_us)
  for _, step in ipairs(record.list) do
    for _, action in ipairs(step.events) do
      is_whole = is_whole and action.kind ~= "cut"
      if action.file then
        ran[action.file] = ran[action.file] or {}
        ran[action.file][action.line] = true
      end
    end
  end
  for _, path in ipairs(sorted.keys(ran)) do
    local name, text, unrun = source:name(path), json.array(), json.array()
    for number, line in ipairs(source:lines(path)) do
      text[number] = line.text
      if line.is_code and not ran[path][number] then
        table.insert(unrun, number)
      end
    end
    table.insert(files, name and #files + 1 or 1, { file = name, text = text,
      title = name or format.clean(path:match("[^/]*$")), unrun = is_whole and unrun or nil })
  end
  return files
end
