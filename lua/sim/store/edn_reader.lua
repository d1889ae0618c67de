--- Reads EDN, the notation of Clojure, into JSON values.
---
--- Keywords, symbols and characters become strings, and lists and sets become arrays. A key that is
--- not a string becomes its JSON text. A tag such as #jepsen.history.Op is dropped.

local failure = require "sim.base.failure"
local format = require "sim.base.format"
local json = require "hearsay.json"
local value = require "sim.base.value"

local edn_reader = {}

local MAX_DEPTH = 100
local CLOSING = { ["["] = "]", ["("] = ")", ["{"] = "}" }
local WORD = '^[^%s,;"%[%](){}]+'
local CONSTANTS = { ["nil"] = json.null, ["true"] = true, ["false"] = false }
local ESCAPES = { n = "\n", t = "\t", r = "\r", b = "\b", f = "\f" }

---@class sim.EdnReader
---@field text string
---@field at integer the position of the next byte to read
---@field counted integer the position up to which lines have been counted
---@field lines integer the line number at `counted`
local Reader = {}
Reader.__index = Reader

---@param at integer
---@return integer
function Reader:line_at(at)
  if at < self.counted then
    self.counted, self.lines = 1, 1
  end
  local _, count = self.text:sub(self.counted, at - 1):gsub("\n", "")
  self.counted, self.lines = at, self.lines + count
  return self.lines
end

---@param at integer
---@param cause string
function Reader:refuse(at, cause)
  failure.raise(("line %d: %s"):format(self:line_at(at), cause))
end

-- Skips spaces, commas, comments and forms after #_. Returns the next character, or "" at the end.
---@param depth integer
---@return string
function Reader:peek(depth)
  while true do
    self.at = self.text:find("[^%s,]", self.at) or #self.text + 1
    local c = self.text:sub(self.at, self.at)
    if c == ";" then
      self.at = self.text:find("\n", self.at, true) or #self.text + 1
    elseif c == "#" and self.text:sub(self.at + 1, self.at + 1) == "_" then
      self.at = self.at + 2
      self:form(depth + 1)
    else
      return c
    end
  end
end

-- Steps to the next item of the collection that begins at `from`. Returns false after its end.
---@param from integer
---@param depth integer
---@return boolean
function Reader:has_item(from, depth)
  local c, open = self:peek(depth), self.text:sub(from, from)
  if c == "" then
    self:refuse(from, ("this %s is never closed; is the file cut off?"):format(open))
  elseif c == CLOSING[open] then
    self.at = self.at + 1
    return false
  elseif c == "]" or c == ")" or c == "}" then
    self:refuse(self.at, ("expected %s for the %s of line %d, got %s"):format(CLOSING[open], open,
      self:line_at(from), c))
  end
  return true
end

---@param depth integer
---@return any[]
function Reader:items(depth)
  local from, items = self.at, json.array()
  self.at = from + 1
  while self:has_item(from, depth) do
    items[#items + 1] = self:form(depth + 1)
  end
  return items
end

---@param depth integer
---@return table<string, any>
function Reader:map(depth)
  local from, map = self.at, {}
  local items = self:items(depth)
  if #items % 2 == 1 then
    self:refuse(from, "this map has a key without a value")
  end
  for i = 1, #items, 2 do
    map[type(items[i]) == "string" and items[i] or value.text(items[i])] = items[i + 1]
  end
  return map
end

---@return string
function Reader:string()
  local from, at = self.at, self.at + 1
  while true do
    local found = self.text:find('["\\]', at) or self:refuse(from, "this string is never closed")
    at = found --[[@as integer]]
    if self.text:sub(at, at) == '"' then
      break
    end
    at = at + 2
  end
  self.at = at + 1
  local raw = self.text:sub(from + 1, at - 1)
  if not raw:find("\\", 1, true) then
    return raw
  end
  local decoded = json.decode('"' .. raw .. '"')
  return type(decoded) == "string" and decoded
    or (raw:gsub("\\(.)", function(c) return ESCAPES[c] or c end))
end

---@return any
function Reader:word()
  local from = self.at
  local word = self.text:match("^\\[%z\1-\127]?[%w\128-\255]*", from) or self.text:match(WORD, from)
  self.at = from + #word
  if word:find("^:.") or word:find("^\\.") then
    return word:sub(2)
  elseif not word:find("^[+-]?%d") or word:find("^[+-]?%d+/%d+$") then
    local constant = CONSTANTS[word]
    return constant == nil and word or constant
  end
  local number = value.decode((word:gsub("^%+", ""):gsub("[NM]$", "")))
    or word:find("^0x%x+$") and word -- the address in a printed Java object
  if not number or number == math.huge or number == -math.huge then
    self:refuse(from, format.cut(format.clean(word), 40) .. " is not a number")
  end
  return number
end

---@param depth integer
---@return any
function Reader:form(depth)
  if depth > MAX_DEPTH then
    self:refuse(self.at, ("values are nested more than %d deep"):format(MAX_DEPTH))
  end
  local c = self:peek(depth)
  if c == "{" then
    return self:map(depth)
  elseif c == "[" or c == "(" then
    return self:items(depth)
  elseif c == '"' then
    return self:string()
  elseif c == "" or c == "]" or c == ")" or c == "}" then
    self:refuse(self.at, "expected a value, got " .. (c == "" and "the end of the file" or c))
  elseif c == "#" and self.text:sub(self.at + 1, self.at + 1) == "{" then
    self.at = self.at + 1
    return self:items(depth)
  elseif c == "#" and self.text:sub(self.at + 1, self.at + 1) ~= "#" then
    self:word()
    return self:form(depth + 1)
  end
  return self:word()
end

--- Calls `take` with each top-level value of an EDN text. If the text begins with a list, `take`
--- gets that list's items one by one. Invalid EDN raises a failure that gives the line.
---@param text string
---@param take fun(v: any, line: integer)
function edn_reader.each(text, take)
  local self = setmetatable({ text = text, at = 1, counted = 1, lines = 1 }, Reader)
  local function take_next()
    local line = self:line_at(self.at)
    take(self:form(1), line)
  end
  local first = self:peek(0)
  if first == "[" or first == "(" then
    local from = self.at
    self.at = from + 1
    while self:has_item(from, 0) do
      take_next()
    end
  end
  while self:peek(0) ~= "" do
    take_next()
  end
end

return edn_reader
