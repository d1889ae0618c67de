--- Searches the manual for `help`: the headings of its sections, their text, and the glossary.

local assets = require "sim.base.assets"
local lists = require "sim.base.lists"
local manual = require "sim.cli.manual"

---@class sim.Section
---@field title string
---@field level integer 1 for the title of a page
---@field address string the argument for `help`: TOPIC#ANCHOR, or TOPIC for a whole page
---@field text string the section's Markdown, with its heading and its subsections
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

--- Returns the section that has the given address, or nil.
---@param address string
---@return sim.Section?
function sections.at(address)
  local topic = address:match("^[^#]*")
  local page = lists.find(manual.all(), function(one) return one.topic == topic end)
  return page and lists.find(of_page(page), function(one) return one.address == address end)
end

-- Reduces a word to its stem by removing a plural ending and a final e, so that "policy" finds
-- "policies".
---@param word string
---@return string
local function stem(word)
  return (word:gsub("ies$", "y"):gsub("([^s])s$", "%1"):gsub("(...)e$", "%1"))
end

-- Returns the stems of a text's words, with a space before and after each. A leading article is
-- dropped.
---@param text string
---@return string
local function stems_of(text)
  local words = text:lower():gsub("'s%f[%W]", ""):gsub("^the ", ""):gsub("^an? ", "")
  return " " .. table.concat(lists.map(lists.matches(words, "[%w\128-\255]+"), stem), " ") .. " "
end

--- Returns the sections whose headings contain the given words, in the order of the index.
---@param words string
---@return sim.Section[] all
---@return sim.Section? best # the first section whose heading is exactly those words, or else the
---   only match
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

-- Splits a section, without its subsections, into passages. Each paragraph, list item, table row
-- and line of an example is one passage.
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

--- Returns the sections whose text contains the given words, each with the first passage that
--- matches. An option must match with its dashes, so --seed does not find the word "seed".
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

--- Returns the entries of the glossary whose terms contain the given words.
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
