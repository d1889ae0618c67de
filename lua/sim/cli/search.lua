--- Ranks the sections of the manual for the words that `help` looks up.
---
--- Each word is matched separately, and counts for more the fewer sections have it. The text of a
--- section is scored as in BM25. A word counts most in a section's labels, which are its heading,
--- the names of the faults that it lists, and the terms of the glossary that link to it.

local lists = require "sim.base.lists"
local manual = require "sim.cli.manual"
local sections = require "sim.cli.sections"
local stems = require "sim.cli.stems"

---@class sim.SearchResult
---@field section sim.Section
---@field passage string the passage that fits the words best; empty if the section has no text
---@field is_exact boolean? whether the section's heading consists of the words

---@class sim.SearchEntry a section, prepared for the search
---@field section sim.Section
---@field heading string[] stems
---@field labels string[][] the stems of each label
---@field forms string[] the words of all labels, as they are written
---@field page string[] the stems of the title of its page
---@field passages {text: string, stems: string[]}[]
---@field counts table<string, integer> how often each stem occurs in the passages
---@field length integer the number of stems in the passages

local search = {}

local FAULTS = "faults#all-faults"
local CHANGELOG = "releases"
local CONTRIBUTORS = "Working on Hearsay" -- a part of the index

-- A word in the text scores less than 1, however often it occurs. These scores are added to that.
local LABEL = 2 -- for a word of a label, if the label has no words beyond those of the query
local FORM = 0.5 -- for a word that a label has in the same form, so that Windows is not a window
local PAGE = 0.4 -- for a word in the title of the page
local PHRASE = 0.6 -- for each word, if the section has them all in a row
local SATURATION, LENGTH_EFFECT = 1.2, 0.5 -- k1 and b of BM25
local USUAL_LENGTH = 120 -- stems in a section

-- Factors for pages that few readers of `help` look for.
local FOR_DETAILS = 0.8 -- the API reference
local FOR_CONTRIBUTORS = 0.6
local FOR_CHANGELOG = 0.6 -- it mentions most subjects, but explains none

-- Returns the labels that sections have besides their headings, by address.
---@return table<string, string[]>
local function further_labels()
  local labels, by_path = {}, {}
  for _, page in ipairs(manual.all()) do
    by_path[page.path] = page.topic
    lists.add(labels, page.topic, page.about)
  end
  for name in assert(sections.at(FAULTS)).text:gmatch("\n| `(.-)` |") do
    lists.add(labels, FAULTS, name)
  end
  for _, entry in ipairs(sections.glossary()) do
    local path, anchor = manual.resolve(manual.INDEX, entry.meaning:match("%]%((.-)%)") or "")
    for term in (by_path[path] and entry.term or ""):gmatch("[^,]+") do
      lists.add(labels, by_path[path] .. (anchor and "#" .. anchor or ""), term)
    end
  end
  return labels
end

---@param section sim.Section
---@param labels string[]
---@return sim.SearchEntry
local function entry_of(section, labels)
  local title = section.title:gsub("%b()", "") -- without a function's arguments
  local heading = stems.of(title)
  local entry = { section = section, heading = heading, page = stems.of(section.page.title),
    labels = lists.append({ heading }, lists.map(labels, stems.of)), passages = {}, counts = {},
    forms = stems.words(title .. " " .. table.concat(labels, " ")), length = 0 }
  for i, text in ipairs(sections.passages(section)) do
    entry.passages[i] = { text = text, stems = stems.of(text) }
    for _, stem in ipairs(entry.passages[i].stems) do
      entry.counts[stem] = (entry.counts[stem] or 0) + 1
      entry.length = entry.length + 1
    end
  end
  return entry
end

-- Scores one word of a query in a section. A label counts for less if it has other words too.
---@param entry sim.SearchEntry
---@param word string
---@param query string[]
---@return number
local function word_score(entry, word, query)
  local in_label = 0
  for _, label in ipairs(entry.labels) do
    if lists.contains(label, word) then
      local asked = lists.filter(label, function(stem) return lists.contains(query, stem) end)
      in_label = math.max(in_label, LABEL * math.sqrt(#asked / #label))
    end
  end
  local count = entry.counts[word] or 0
  local length = 1 - LENGTH_EFFECT + LENGTH_EFFECT * entry.length / USUAL_LENGTH
  return in_label + count / (count + SATURATION * length)
end

-- Returns the weight of each word of a query, which is its inverse document frequency.
---@param entries sim.SearchEntry[]
---@param query string[]
---@return number[]
local function weights_of(entries, query)
  return lists.map(query, function(word)
    local having = lists.filter(entries, function(entry)
      return word_score(entry, word, query) > 0
    end)
    return math.log(1 + #entries / (#having + 1))
  end)
end

---@param page sim.Page
---@return number
local function page_factor(page)
  return page.part == CONTRIBUTORS and FOR_CONTRIBUTORS
    or page.topic == CHANGELOG and FOR_CHANGELOG
    or page.path:find("^lua/docs/api") and FOR_DETAILS or 1
end

-- Returns whether a label or a passage of a section has the words of a query in a row.
---@param entry sim.SearchEntry
---@param query string[]
---@return boolean
local function has_phrase(entry, query)
  local texts = lists.map(entry.passages, function(passage) return passage.stems end)
  return lists.find(lists.append(texts, entry.labels), function(text)
    return stems.has_phrase(text, query)
  end) ~= nil
end

-- Scores a section, or returns 0 if it has none of the words. Each missing word lowers the score.
---@param entry sim.SearchEntry
---@param query string[]
---@param weights number[]
---@param typed string[] the words of the query, as the reader wrote them
---@return number
local function score_of(entry, query, weights, typed)
  local is_phrase = #query > 1 and has_phrase(entry, query)
  local sum, matched, is_found = 0, 0, false
  for i, word in ipairs(query) do
    local own = word_score(entry, word, query)
    local score = own + (lists.contains(entry.page, word) and PAGE or 0)
      + (lists.contains(entry.forms, typed[i]) and FORM or 0)
    sum = sum + weights[i] * (score + (is_phrase and PHRASE or 0))
    matched = matched + (score > 0 and 1 or 0)
    is_found = is_found or own > 0
  end
  return is_found and sum * matched / #query * page_factor(entry.section.page) or 0
end

-- Returns the first passage that has the most weight of the query.
---@param entry sim.SearchEntry
---@param query string[]
---@param weights number[]
---@return string
local function best_passage(entry, query, weights)
  local best, most = "", -1
  for _, passage in ipairs(entry.passages) do
    local sum = 0
    for i, word in ipairs(query) do
      sum = sum + (lists.contains(passage.stems, word) and weights[i] or 0)
    end
    if sum > most then
      best, most = passage.text, sum
    end
  end
  return best
end

--- Returns the sections that have any of the words, with the best first. A single compound word,
--- such as fan-out or a path, matches only as a whole.
---@param words string
---@return sim.SearchResult[]
function search.words(words)
  local query, labels, found = stems.of(words), further_labels(), {}
  local entries = lists.map(sections.all(), function(section)
    return entry_of(section, labels[section.address] or {})
  end)
  local weights, is_compound = weights_of(entries, query), #query > 1 and not words:find("%s")
  local typed = stems.words(words)
  for place, entry in ipairs(entries) do
    local score = score_of(entry, query, weights, typed)
    if score > 0 and (not is_compound or has_phrase(entry, query)) then
      table.insert(found, { section = entry.section, score = score, place = place,
        passage = best_passage(entry, query, weights),
        is_exact = #entry.heading == #query and stems.has_phrase(entry.heading, query) })
    end
  end
  table.sort(found, function(a, b)
    return a.score > b.score or a.score == b.score and a.place < b.place
  end)
  return found
end

--- Returns the sections that mention an option, in the order of the index. The option must match
--- with its dashes, so --seed does not find the word "seed".
---@param option string
---@param has_help boolean whether its own help is shown, which the page of commands only repeats
---@return sim.SearchResult[]
function search.option(option, has_help)
  local pattern, found = "%f[%w-]" .. option:gsub("%p", "%%%0") .. "%f[^%w-]", {}
  for _, section in ipairs(option:find("%w") and sections.all() or {}) do
    local passage = not (has_help and section.page.topic == "commands")
      and lists.find(sections.passages(section), function(text) return text:find(pattern) end)
    if passage then
      table.insert(found, { section = section, passage = passage })
    end
  end
  return found
end

--- Returns the entries of the glossary whose terms contain the given words.
---@param words string
---@return sim.GlossaryEntry[]
function search.glossary(words)
  local query = stems.of(words)
  return lists.filter(sections.glossary(), function(entry)
    return stems.has_phrase(stems.of(entry.term), query)
  end)
end

return search
