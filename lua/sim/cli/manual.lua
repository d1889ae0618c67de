--- Finds the pages of the manual. The manual's index gives each page a topic, which is the word
--- that selects it, as in `help faults`.

local assets = require "sim.base.assets"
local lists = require "sim.base.lists"

---@class sim.Page
---@field topic string
---@field synonym string? a second word that selects the page
---@field title string
---@field path string the page's path from the root of the repository
---@field about string
---@field part string the heading under which the index lists the page

local manual = { INDEX = "lua/docs/README.md", API = "lua/docs/api.md" }

-- The topic of the page that describes all workloads and services. `help` also accepts the name of
-- each of its sections, such as broadcast.
local MESSAGES = "messages"

--- Resolves a link in a page to a path and an anchor. Returns nil for a web address.
---@param from string the path of the page
---@param link string
---@return string? path
---@return string? anchor
function manual.resolve(from, link)
  if link:find("^%a+:") then
    return nil
  end
  local target, anchor = link:match("^([^#]*)#?(.*)$")
  local parts = lists.matches(from, "[^/]+")
  if target ~= "" then
    table.remove(parts)
  end
  for part in target:gmatch("[^/]+") do
    if part == ".." then
      table.remove(parts)
    elseif part ~= "." then
      table.insert(parts, part)
    end
  end
  return table.concat(parts, "/"), anchor ~= "" and anchor or nil
end

--- The pages, in the order of the index.
---@return sim.Page[]
function manual.pages()
  local pages, part = {}, ""
  for line in assert(assets.read(manual.INDEX)):gmatch("[^\n]+") do
    part = line:match("^## (.*)") or part
    local title, link, names, about = line:match("^| %[(.-)%]%((.-)%) | (`[^|]*`) | (.*) |$")
    if names then
      local topic, synonym = table.unpack(lists.matches(names, "`(.-)`"))
      pages[#pages + 1] = { topic = topic, synonym = synonym, title = title, about = about,
        part = part, path = manual.resolve(manual.INDEX, link) }
    end
  end
  return pages
end

--- Replaces the synonym of a page by its topic, also in an address such as `lua#profiling`.
---@param address string
---@return string
function manual.usual_name(address)
  local name, anchor = address:match("^([^#]*)(.*)$")
  local page = lists.find(manual.pages(), function(one) return one.synonym == name end)
  return page and page.topic .. anchor or address
end

--- Returns the topics that the index gives to single sections, each with the address of its
--- section, such as `gossip#gossip-policies`.
---@return {topic: string, address: string}[]
function manual.section_topics()
  local by_path, found = {}, {}
  for _, page in ipairs(manual.pages()) do
    by_path[page.path] = page.topic
  end
  for topic, link in assert(assets.read(manual.INDEX)):gmatch("\n%[`(%S+)`%]%((%S+)%)") do
    local path, anchor = manual.resolve(manual.INDEX, link)
    table.insert(found, { topic = topic, address = by_path[path] .. "#" .. anchor })
  end
  return found
end

--- Returns the API reference page of each module. A page's topic is its module's name.
---@return sim.Page[]
function manual.modules()
  local pages, part = {}, ""
  for line in assert(assets.read(manual.API)):gmatch("[^\n]+") do
    part = line:match("^## (.*)") or part
    local name, link, about = line:match("^%- %[(.-)%]%((api/.-)%): (.*)$")
    if name then
      pages[#pages + 1] = { topic = name, title = name, about = about, part = part,
        path = manual.resolve(manual.API, link) }
    end
  end
  return pages
end

--- Returns all pages: those that the manual's index lists, and then the API reference pages.
---@return sim.Page[]
function manual.all()
  return lists.append(manual.pages(), manual.modules())
end

-- Returns a page's third-level sections. Each name in backquotes in a heading yields one entry.
---@param text string
---@return {name: string, text: string}[]
local function sections_of(text)
  local found = {}
  for section in (text:gsub("\n##", "\0##") .. "\0"):gmatch("(### [^\0]*)\0") do
    for name in section:match("[^\n]*"):gmatch("`(.-)`") do
      found[#found + 1] = { name = name, text = section }
    end
  end
  return found
end

--- Returns the sections about each workload and service, which `help` accepts as topics.
---@return {name: string, text: string, page: sim.Page}[]
function manual.sections()
  local all = {}
  for _, page in ipairs(manual.pages()) do
    if page.topic == MESSAGES then
      for _, section in ipairs(sections_of(assert(assets.read(page.path)))) do
        all[#all + 1] = { name = section.name, text = section.text, page = page }
      end
    end
  end
  return all
end

--- The Markdown of a topic, and its page; nil if there is no such topic.
---@param topic string
---@return string?
---@return sim.Page?
function manual.find(topic)
  for _, page in ipairs(manual.pages()) do
    if page.topic == topic then
      return assert(assets.read(page.path)), page
    end
  end
  for _, section in ipairs(manual.sections()) do
    if section.name == topic then
      return section.text, section.page
    end
  end
  for _, page in ipairs(manual.modules()) do
    if page.topic == topic or page.topic == "hearsay." .. topic
      or page.topic:match("^sim%..-([^.]+)$") == topic then
      return assert(assets.read(page.path)), page
    end
  end
end

return manual
