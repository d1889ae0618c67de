--- Reads the DOT language of Graphviz. A label such as "5 ms", which `hearsay topology --dot`
--- writes, is a latency.

local latencies = require "hearsay.internal.graph_file.latencies"
local lists = require "hearsay.internal.lists"
local refuse = require "hearsay.internal.graph_file.refuse"
local user_text = require "hearsay.internal.user_text"

-- The patterns of the tokens, in the order in which they are tried.
local TOKENS = { { "^//[^\n]*" }, { "^#[^\n]*" }, { "^/%*.-%*/" }, { "^%-[->]", "--" },
  { "^[%a_\x80-\xff][%w_\x80-\xff]*", "id" }, { "^%-?[%d.]+", "id" }, { "^%b<>", "id" },
  { '^"[^"]*"', "id" }, { "^[][{}=:;,]", "sign" } }
local KEYWORDS = { "strict", "graph", "digraph", "subgraph", "node", "edge" }

---@class hearsay.graph_file.DotParser
---@field graph hearsay.graph_file.Links
---@field text string
---@field line_of fun(position: integer): integer
---@field at integer the position after the current token
---@field kind string the current token's kind: "id", "end", or the keyword or sign itself
---@field word string
---@field line integer
local Parser = {}
Parser.__index = Parser

--- Moves to the next token that is not a comment.
function Parser:advance()
  repeat
    local start = self.text:find("%S", self.at)
    self.kind, self.word, self.line = "end", "", self.line_of(start or #self.text)
    if not start then
      return
    end
    local token = lists.find(TOKENS, function(one) return self.text:find(one[1], start) end)
    local word = self.text:match(token and token[1] or ".", start)
    self.at, self.kind = start + #word, token and token[2] or word
    if self.kind == "sign" or lists.contains(KEYWORDS, word:lower()) then
      self.kind = word:lower()
    end
    self.word = word:find('^"') and word:sub(2, -2):gsub("\1", '"'):gsub("\2", "\\") or word
  until not token or token[2]
end

--- Takes the current token if it has this kind, and returns its text.
---@param kind string
---@return string?
function Parser:take(kind)
  local word = self.kind == kind and self.word or nil
  if word then
    self:advance()
  end
  return word
end

---@param kind string
---@return string
function Parser:expect(kind)
  if self.kind ~= kind then
    refuse(self.line, 'expected %s, got "%s". Put a name in quotes if it has more than letters and '
      .. "digits", kind == "id" and "a name" or kind, self.word)
  end
  return assert(self:take(kind))
end

--- Reads any lists of attributes, and returns them with the defaults.
---@param defaults table<string, string>
---@return table<string, string>
function Parser:attributes(defaults)
  local found = {}
  for name, value in pairs(defaults) do
    found[name] = value
  end
  while self:take("[") do
    while not self:take("]") do
      local name = self:expect("id")
      local value = self:take("=") and self:expect("id") or ""
      local has_unit = name == "label" and select(2, latencies.number(value))
      found[has_unit and "latency" or name] = value
      local _ = self:take(",") or self:take(";")
    end
  end
  return found
end

--- Reads a subgraph, or nodes with their ports, and returns the names. An assignment has none.
---@param defaults table<string, string>
---@return string[]
function Parser:group(defaults)
  if self:take("subgraph") or self.kind == "{" then
    self:take("id")
    return self:block(defaults)
  end
  local names = {}
  repeat
    local line, name = self.line, self:expect("id")
    if self:take("=") then
      self:expect("id")
    else
      self.graph:node(name, line)
      table.insert(names, name)
    end
    while self:take(":") do
      self:expect("id")
    end
  until not self:take(",")
  return names
end

--- Reads statements in braces, and returns the nodes in them.
---@param defaults table<string, string> the attributes that `edge [..]` has set
---@return string[]
function Parser:block(defaults)
  local all = {}
  self:expect("{")
  while not self:take("}") do
    if self:take("edge") then
      defaults = self:attributes(defaults)
    elseif self:take("node") or self:take("graph") then
      self:attributes({})
    elseif not self:take(";") then
      local line, groups = self.line, {}
      repeat
        table.insert(groups, self:group(defaults))
        lists.append(all, groups[#groups])
      until not self:take("--")
      local attributes = self:attributes(defaults)
      for i = 2, #groups do
        for _, from in ipairs(groups[i - 1]) do
          for _, to in ipairs(groups[i]) do
            self.graph:link_with(from, to, line, attributes)
          end
        end
      end
    end
  end
  return lists.distinct(all)
end

---@param text string
---@param graph hearsay.graph_file.Links
return function(text, graph)
  text = text:gsub("\\.", { ['\\"'] = "\1", ["\\\\"] = "\2" }) -- so no string ends at an escape
  local self = setmetatable({ graph = graph, text = text, line_of = user_text.line_counter(text),
    at = 1 }, Parser)
  self:advance()
  self:take("strict")
  if not (self:take("graph") or self:take("digraph")) then
    refuse(self.line, 'expected DOT, which begins with "graph" or "digraph"')
  end
  self:take("id")
  self:block({})
  self:take(";")
  self:expect("end")
end
