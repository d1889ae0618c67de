--- Reduces English text to the stems of its words, so that a search for "policy" finds "policies".

local lists = require "sim.base.lists"

local stems = {}

-- Words that say nothing about a subject.
local FILLERS = {}
for word in ([[a an and are as at be by can do does for from how i if in is it its my of on or that
  the this to what when where which why with you your]]):gmatch("%a+") do
  FILLERS[word] = true
end

-- Removes a plural ending, then -ing or -ed, and then a final e or a doubled letter.
---@param word string
---@return string
local function stem(word)
  return (word:gsub("(..)ies$", "%1y"):gsub("(.[^s])s$", "%1")
    :gsub("(...)ing$", "%1"):gsub("(..[^e])ed$", "%1")
    :gsub("(...)e$", "%1"):gsub("(..)(%a)%2$", "%1%2"))
end

local known = {} ---@type table<string, string> the stems so far, since most words recur

--- Returns the words of a text in lower case, in their order, without words such as "the". A "!"
--- that stands alone is a word too, since it is the mark of a verdict.
---@param text string
---@return string[]
function stems.words(text)
  local found = {}
  local plain = text:lower():gsub("'s%f[%W]", ""):gsub("([^%s`])!+", "%1 ")
  for word in plain:gmatch("[%w!\128-\255]+") do
    if not FILLERS[word] then
      table.insert(found, word)
    end
  end
  return found
end

--- Returns the stem of each word that `stems.words` finds.
---@param text string
---@return string[]
function stems.of(text)
  local found = stems.words(text)
  for i, word in ipairs(found) do
    known[word] = known[word] or stem(word)
    found[i] = known[word]
  end
  return found
end

--- Returns whether a list of stems contains the wanted ones in a row.
---@param list string[]
---@param wanted string[]
---@return boolean
function stems.has_phrase(list, wanted)
  return wanted[1] ~= nil and lists.contains(list, wanted[1]) and (" " .. table.concat(list, " ")
    .. " "):find(" " .. table.concat(wanted, " ") .. " ", 1, true) ~= nil
end

return stems
