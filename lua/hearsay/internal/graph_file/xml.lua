--- Reads XML 1.0 into a tree of elements. It refuses a document that is not well formed in its
--- tags, and one that defines entities of its own.

local refuse = require "hearsay.internal.graph_file.refuse"
local unescape = require "hearsay.internal.graph_file.entities"
local user_text = require "hearsay.internal.user_text"

---@class hearsay.graph_file.Element
---@field [integer] hearsay.graph_file.Element the children
---@field name string with its prefix, as in "y:Shape"
---@field attributes table<string, string>
---@field text string the text directly inside the element
---@field line integer

local NAME = "[%a_:\x80-\xff][%w_:.\x80-\xff-]*"
local START, ATTRIBUTE = "^<(" .. NAME .. ")()", "^%s*(" .. NAME .. ")%s*=%s*([\"'])(.-)%2()"

-- Comments, processing instructions, and the two forms of a document type.
local SKIPPED = { "^<!%-%-.-%-%->()", "^<%?.-%?>()", "^<!DOCTYPE[^[>]*>()",
  "^<!DOCTYPE[^[>]*%b[]%s*>()" }

-- Reads a start tag.
---@param text string
---@param at integer
---@param line integer
---@return hearsay.graph_file.Element
---@return integer after
---@return boolean is_empty
local function start_tag(text, at, line)
  local name, after = text:match(START, at)
  local element = { name = name, attributes = {}, text = "", line = line }
  while name do
    local key, _, value, next_at = text:match(ATTRIBUTE, after)
    if not key or element.attributes[key] then
      break
    end
    element.attributes[key], after = unescape(value), next_at
  end
  local slash, ending = text:match("^%s*(/?)>()", after or at)
  if not (name and ending) then
    refuse(line, 'expected a tag such as <node id="a"/>, got "%s"', text:match("^[^\n]*", at))
  end
  return element, ending, slash == "/"
end

-- Returns the position after markup that has no content for us.
---@param text string
---@param at integer
---@param line integer
---@return integer
local function skip(text, at, line)
  for _, pattern in ipairs(SKIPPED) do
    local after = text:match(pattern, at)
    local is_type = after and text:find("^<!DOCTYPE", at)
    local declaration = is_type and text:sub(at, after):match("<!([EA][NT]T[%u]+)")
    if declaration then
      refuse(line, "the document type has an %s, which we do not apply; write its values out",
        declaration)
    elseif after then
      return after
    end
  end
  refuse(line, '"%s" is not closed; save the whole graph', text:match("^[^\n]*", at))
  return #text + 1
end

--- Returns the document, whose children are its root elements.
---@param text string
---@return hearsay.graph_file.Element
return function(text)
  local open = { { name = "", attributes = {}, text = "", line = 1 } }
  local line_of, at = user_text.line_counter(text), 1
  while true do
    local start, top = text:find("<", at, true), open[#open]
    if not start then
      break
    elseif start > at and (top.text ~= "" or text:find("%S", at) < start) then
      top.text = top.text .. unescape(text:sub(at, start - 1))
    end
    local line, sign = line_of(start), text:sub(start + 1, start + 1)
    local data, after = text:match("^<!%[CDATA%[(.-)%]%]>()", start)
    if data then
      top.text, at = top.text .. data, after
    elseif sign == "!" or sign == "?" then
      at = skip(text, start, line)
    elseif sign == "/" then
      local name, ending = text:match("^</([^%s>]+)%s*>()", start)
      if name ~= top.name then
        refuse(line, 'expected %s, got "%s"', open[2] and "</" .. top.name .. ">" or "the end",
          text:match("^[^\n>]*>?", start))
      end
      open[#open], at = nil, ending
    else
      local element, ending, is_empty = start_tag(text, start, line)
      table.insert(top, element)
      if not is_empty then
        table.insert(open, element)
      end
      at = ending
    end
  end
  if open[2] then
    refuse(line_of(#text), "expected </%s>; save the whole graph as GraphML", open[2].name)
  end
  return open[1]
end
