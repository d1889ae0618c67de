--- Splits the DOT language of Graphviz into tokens (graphviz.org/doc/info/lang.html).

local lists = require "hearsay.internal.lists"
local refuse = require "hearsay.internal.graph_file.refuse"
local user_text = require "hearsay.internal.user_text"

local COMMENTS = { "^//[^\n]*()", "^#[^\n]*()", "^/%*.-%*/()" }
local KEYWORDS = { strict = true, graph = true, digraph = true, subgraph = true, node = true,
  edge = true }

-- What follows a backslash in a string. Any other character keeps its backslash.
local ESCAPES = { ['"'] = '"', ["\\"] = "\\", ["\n"] = "" }

---@class hearsay.graph_file.DotTokens
---@field text string
---@field line_of fun(position: integer): integer
---@field at integer the position after the current token
---@field kind string the current token's kind: "id", "end", or the keyword or sign itself
---@field word string
---@field line integer
local Tokens = {}
Tokens.__index = Tokens

-- Returns the position of the next token, after any white space and comments.
---@param text string
---@param at integer
---@return integer?
local function skip(text, at)
  local start = text:find("%S", at)
  while start and text:find("^[/#]", start) do
    local comment = lists.find(COMMENTS, function(pattern) return text:find(pattern, start) end)
    if not comment then
      break
    end
    start = text:find("%S", text:match(comment, start))
  end
  return start
end

-- Reads a string in quotes, or an HTML string in angle brackets.
---@param text string
---@param start integer?
---@return string? word nil if no complete string begins there
---@return integer? after
local function string_at(text, start)
  if not (start and text:find('^["<]', start)) then
    return nil
  end
  local html, after = text:match("^(%b<>)()", start)
  if html or not text:find('^"', start) then
    return html and html:sub(2, -2), after
  end
  local ending = text:find('["\\]', start + 1)
  while ending and text:find("^\\", ending) do
    ending = text:find('["\\]', ending + 2)
  end
  return ending and text:sub(start + 1, ending - 1):gsub("\\(.)", ESCAPES), ending and ending + 1
end

-- Reads a string, and all further strings that a + joins to it.
---@param text string
---@param start integer
---@return string? word
---@return integer? after
local function joined_strings(text, start)
  local word, after = string_at(text, start)
  while after do
    local plus = skip(text, after)
    local more, ending = string_at(text, plus and text:find("^%+", plus) and skip(text, plus + 1))
    if not more then
      break
    end
    word, after = word .. more, ending
  end
  return word, after
end

--- Moves to the next token.
function Tokens:advance()
  local text = self.text
  local start = skip(text, self.at)
  self.kind, self.word, self.line = "end", "", self.line_of(start or #text)
  if not start then
    return
  end
  local word, after = joined_strings(text, start)
  if word and after then
    self.kind, self.word, self.at = "id", word, after
    return
  end
  word = text:match("^[%a_\x80-\xff][%w_\x80-\xff]*", start) or text:match("^%-?%.?%d[%d.]*", start)
  if word then
    self.kind = KEYWORDS[word:lower()] and word:lower() or "id"
    if text:find("^[%a_\x80-\xff]", start + #word) then -- Graphviz would split it in two
      refuse(self.line, 'put "%s" in quotes, since it begins with a number',
        text:match("^[%w_.\x80-\xff-]+", start))
    end
  else
    word = text:match("^%-[->]", start) or text:sub(start, start)
    self.kind = #word == 2 and "--" or word
  end
  self.word, self.at = word, start + #word
end

--- Takes the current token if it has this kind, and returns its text.
---@param kind string
---@return string?
function Tokens:take(kind)
  local word = self.kind == kind and self.word or nil
  if word then
    self:advance()
  end
  return word
end

--- Takes the current token, and refuses the file unless it has this kind.
---@param kind string
---@return string
function Tokens:expect(kind)
  if self.kind ~= kind then
    refuse(self.line, 'expected %s, got "%s". Put a name in quotes if it has more than letters and '
      .. "digits", kind == "id" and "a name" or kind, self.word)
  end
  return assert(self:take(kind))
end

--- Returns the tokens of a text, at the first of them.
---@param text string
---@return hearsay.graph_file.DotTokens
return function(text)
  local self = setmetatable({ text = text, line_of = user_text.line_counter(text), at = 1 }, Tokens)
  self:advance()
  return self
end
