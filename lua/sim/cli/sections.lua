--- Divides the manual into sections, their passages, and the entries of the glossary.

local assets = require "sim.base.assets"
local lists = require "sim.base.lists"
local manual = require "sim.cli.manual"

---@class sim.Section
---@field title string
---@field level integer 1 for the title of a page
---@field address string the argument for `help`: TOPIC#ANCHOR, or TOPIC for a whole page
---@field text string the section's Markdown, with its heading and its subsections
---@field page sim.Page

---@alias sim.GlossaryEntry {term: string, meaning: string}

local sections = { GLOSSARY = "index#glossary" }

-- The anchor of a heading, as GitHub makes it.
---@param title string
---@return string
local function anchor_of(title)
  return (title:lower():gsub("[^%w%s_-]", ""):gsub("%s", "-"))
end

---@param page sim.Page
---@return sim.Section[]
local function of_page(page)
  local text, found, starts, is_code = assert(assets.read(page.path)), {}, {}, false
  for start, line in text:gmatch("()([^\n]+)") do
    local marks, title = line:match("^(#+) (.*)")
    if line:find("^```") then
      is_code = not is_code
    elseif marks and not is_code then
      table.insert(starts, start)
      table.insert(found, { title = title, level = #marks, page = page,
        address = #marks == 1 and page.topic or page.topic .. "#" .. anchor_of(title) })
    end
  end
  for i, section in ipairs(found) do
    local after = i + 1
    while found[after] and found[after].level > section.level do
      after = after + 1
    end
    section.text = text:sub(starts[i], (starts[after] or 0) - 1)
  end
  return found
end

--- Returns the section that has the given address or topic, or nil.
---@param address string
---@return sim.Section?
function sections.at(address)
  local named = lists.find(manual.section_topics(), function(one) return one.topic == address end)
  address = named and named.address or address
  local topic = address:match("^[^#]*")
  local page = lists.find(manual.all(), function(one) return one.topic == topic end)
  return page and lists.find(of_page(page), function(one) return one.address == address end)
end

--- Returns the sections of all pages except the index, in the order of the index.
---@return sim.Section[]
function sections.all()
  local all = {}
  for _, page in ipairs(manual.all()) do
    lists.append(all, page.path ~= manual.INDEX and of_page(page) or {})
  end
  return all
end

--- Returns the sections of the pages of the API reference.
---@return sim.Section[]
function sections.of_reference()
  local all = {}
  for _, page in ipairs(manual.modules()) do
    lists.append(all, of_page(page))
  end
  return all
end

--- Splits a section, without its subsections, into passages. Each paragraph, list item, table row
--- and line of an example is one passage.
---@param section sim.Section
---@return string[]
function sections.passages(section)
  local text = section.text:gsub("^[^\n]*", ""):gsub("\n##.*", ""):gsub("<!%-%-.-%-%->", "")
    :gsub("\n[^\n]*\n| %-%-%-[^\n]*", "") -- the header of a table
    :gsub("```[^\n]*(.-)```", function(code) return (code:gsub("\n", "\0")) end)
    :gsub("%[([^%[%]]*)%]%b()", "%1"):gsub("%*%*", "")
    :gsub("\n[|-] ", "\0"):gsub("\n\n", "\0")
  return lists.map(lists.matches(text, "[^\0]+"), function(passage)
    return (passage:gsub("%s+", " "):gsub("^[ |]+", ""):gsub("[ |]+$", ""))
  end)
end

--- Returns the entries of the glossary.
---@return sim.GlossaryEntry[]
function sections.glossary()
  local entries = {}
  local rows = assert(sections.at(sections.GLOSSARY)).text:gsub("| term | meaning |\n[^\n]*", "")
  for term, meaning in rows:gmatch("\n| ([^\n]-) | ([^\n]*) |") do
    table.insert(entries, { term = term, meaning = meaning })
  end
  return entries
end

return sections
