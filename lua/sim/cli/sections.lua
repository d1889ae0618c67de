--- The sections of the manual's pages, by their headings or their text, and its glossary.

local assets = require "sim.base.assets"
local lists = require "sim.base.lists"
local manual = require "sim.cli.manual"

---@class sim.Section
---@field title string
---@field level integer 1 for the title of a page
---@field address string as `help` takes it: TOPIC#ANCHOR, or TOPIC for a whole page
---@field text string in Markdown, with its heading and its subsections
---@field page sim.Page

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

--- The section with an address, or nil.
---@param address string
---@return sim.Section?
function sections.at(address)
  local topic = address:match("^[^#]*")
  local page = lists.find(manual.all(), function(one) return one.topic == topic end)
  return page and lists.find(of_page(page), function(one) return one.address == address end)
end

-- A word without the ending of its plural, so that "policy" finds "policies".
---@param word string
---@return string
local function stem(word)
  return (word:gsub("ies$", "y"):gsub("([^s])s$", "%1"):gsub("(...)e$", "%1"))
end

-- The stems of a text, each between spaces. An article at its start does not count.
---@param text string
---@return string
local function stems_of(text)
  local words = text:lower():gsub("'s%f[%W]", ""):gsub("^the ", ""):gsub("^an? ", "")
  return " " .. table.concat(lists.map(lists.matches(words, "[%w\128-\255]+"), stem), " ") .. " "
end

--- The sections whose headings have some words, in the order of the index.
---@param words string
---@return sim.Section[] all
---@return sim.Section? best the first whose heading has no other words, or else the only one
function sections.search(words)
  local wanted, found, exact = stems_of(words), {}, nil
  if not wanted:find("%S") then
    return found
  end
  for _, page in ipairs(manual.all()) do
    for _, section in ipairs(of_page(page)) do
      local title = stems_of((section.title:gsub("%b()", ""))) -- without a function's arguments
      if page.topic ~= "index" and title:find(wanted, 1, true) then
        table.insert(found, section)
        exact = exact or title == wanted and section or nil
      end
    end
  end
  return found, exact or #found == 1 and found[1] or nil
end

-- The paragraphs, items of lists and rows of tables of a section, without its subsections. Each
-- line of an example counts as one too.
---@param section sim.Section
---@return string[]
local function passages_of(section)
  local text = section.text:gsub("^[^\n]*", ""):gsub("\n##.*", ""):gsub("<!%-%-.-%-%->", "")
    :gsub("\n[^\n]*\n| %-%-%-[^\n]*", "") -- the header of a table
    :gsub("```[^\n]*(.-)```", function(code) return (code:gsub("\n", "\0")) end)
    :gsub("%[([^%[%]]*)%]%b()", "%1"):gsub("%*%*", "")
    :gsub("\n[|-] ", "\0"):gsub("\n\n", "\0")
  return lists.map(lists.matches(text, "[^\0]+"), function(passage)
    return (passage:gsub("%s+", " "):gsub("^[ |]+", ""):gsub("[ |]+$", ""))
  end)
end

--- The sections whose text has some words, each with the first passage that does. An option counts
--- only with its dashes.
---@param words string
---@return {section: sim.Section, passage: string}[]
function sections.mention(words)
  local wanted, found = stems_of(words), {}
  if not wanted:find("%S") then
    return found
  end
  local is_option = words:find("^%-")
  local function has_them(passage)
    if is_option then
      return passage:find("%f[%w-]" .. words:gsub("%p", "%%%0") .. "%f[^%w-]")
    end
    return stems_of(passage):find(wanted, 1, true)
  end
  for _, page in ipairs(manual.all()) do
    local only_repeats = page.topic == "index" or is_option and page.topic == "commands"
    for _, section in ipairs(of_page(page)) do
      local passage = not only_repeats and lists.find(passages_of(section), has_them)
      if passage then
        table.insert(found, { section = section, passage = passage })
      end
    end
  end
  return found
end

--- The entries of the glossary whose terms have some words.
---@param words string
---@return {term: string, meaning: string}[]
function sections.define(words)
  local wanted, found = stems_of(words), {}
  local rows = assert(sections.at(sections.GLOSSARY)).text:gsub("| term | meaning |\n[^\n]*", "")
  for term, meaning in rows:gmatch("\n| ([^\n]-) | ([^\n]*) |") do
    if wanted:find("%S") and stems_of(term):find(wanted, 1, true) then
      table.insert(found, { term = term, meaning = meaning })
    end
  end
  return found
end

return sections
