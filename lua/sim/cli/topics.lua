--- What `help` prints for the topics of the manual.

local assets = require "sim.base.assets"
local challenges = require "sim.options.challenges"
local layout = require "cli.layout"
local lists = require "sim.base.lists"
local manual = require "sim.cli.manual"
local markdown = require "sim.cli.markdown"
local program = require "cli.program"
local terminal = require "cli.terminal"

local topics = {}

local WIDTH, WIDEST, NARROWEST = 80, 110, 40 -- columns

--- The names of all topics.
---@return string[]
function topics.names()
  local names = lists.map(manual.pages(), function(page) return page.topic end)
  for _, section in ipairs(manual.sections()) do
    if not lists.contains(names, section.name) then
      table.insert(names, section.name)
    end
  end
  return names
end

--- Lists the topics under the headings of the index.
---@return string
function topics.list()
  local parts, by_part, out = {}, {}, { ("Topics, for %s help TOPIC:"):format(program.sim) }
  for _, page in ipairs(manual.pages()) do
    if not by_part[page.part] then
      table.insert(parts, page.part)
    end
    lists.add(by_part, page.part, page.topic)
  end
  table.insert(parts, "Messages")
  by_part.Messages = lists.filter(topics.names(), function(name)
    return lists.filter(manual.sections(), function(section) return section.name == name end)[1]
  end)
  for _, part in ipairs(parts) do
    table.insert(out, "  " .. part)
    for _, line in ipairs(layout.wrap(table.concat(by_part[part], ", "), WIDTH - 4)) do
      table.insert(out, "    " .. line)
    end
  end
  table.insert(out, ("%s help index says what each is about; help api lists the Lua modules.")
    :format(program.sim))
  return table.concat(out, "\n") .. "\n"
end

--- The text of a source file that the manual links to; nil for any other name.
---@param path string
---@return string?
local function source_of(path)
  local is_source = path:find("^lua/[%w_/]+%.lua$") or path:find("^challenges/[%w_/]+%.lua$")
  return is_source and assets.read(path) or nil
end

--- The text of a topic, of the workload of a challenge, or of a source file; nil if there is none
--- of this name.
---@param name string
---@return string?
function topics.show(name)
  local task = challenges.tasks[name]
  local text, page = manual.find(name)
  if not text and type(task) == "table" then
    text, page = manual.find(task.options:match("%-w (%S+)"))
  end
  if not text or not page then
    return source_of(name)
  end
  local by_path, style = {}, terminal.style({})
  for _, other in ipairs(manual.all()) do
    by_path[other.path] = other.topic
  end
  local is_section = text:find("^## ") ~= nil
  local function link(words, target)
    local path = manual.resolve(page.path, target)
    local topic = (path ~= page.path or is_section) and page.topic ~= "index" and by_path[path]
      or path and source_of(path) and path
    return not path and ("%s (%s)"):format(words, target)
      or topic and topic ~= words and ("%s (help %s)"):format(words, topic) or words
  end
  if is_section then
    text = text .. "\n\nThe envelope, `init` and the errors are in [the protocol](protocol.md).\n"
  end
  return markdown.render(text, { link = link, color = style.color,
    width = math.max(math.min(style.width or WIDTH, WIDEST), NARROWEST) })
end

return topics
