-- Finds the source of a script's functions, and how each uses its variables. Source is used in
-- place of bytecode, since it stays the same when lines move, and with another release of Lua.

local host = require "hearsay.host"
local lua_tokens = require "hearsay.internal.lua_tokens"

local DEPTH = { ["function"] = 1, ["if"] = 1, ["do"] = 1, ["end"] = -1 }
local BRACKETS = { ["("] = 1, ["["] = 1, ["{"] = 1, [")"] = -1, ["]"] = -1, ["}"] = -1 }
-- A name follows each of these within a list of targets.
local BEFORE_NAME = { ["."] = true, [":"] = true, [","] = true }
local SELECTORS = { ["."] = true, [":"] = true, ["["] = true }
-- The value of a constant ends before one of these, if not earlier.
local STATEMENTS = { ["local"] = true, ["function"] = true, ["return"] = true }

---@class raft.SourceFile
---@field tokens string[]
---@field lines integer[] The line of each token.

--- How a function uses a name: true if it may use the whole value, and otherwise the set of the
--- fields that it names, as in `settings.quota`.
---@alias raft.Use true|table<string, true>

---@class raft.FunctionCode
---@field text string The function's tokens, and those of the constants that it names.
---@field uses table<string, raft.Use>
---@field active_uses table<string, raft.Use> The same, without those that only take a length.
---@field targets table<string, true> The names that may be the target of an assignment.
---@field roots table<string, true> The names with which a longer target may begin, as in `t.n = 1`.
---@field sets_fields boolean Whether a target may be a field of a table.
---@field words table<string, true> The texts of the strings that could be a name.
---@field methods table<string, true> The names that follow a colon.
---@field assigned table<string, true> The names that precede an equals sign.

---@class raft.Code
---@field files table<string, raft.SourceFile|false> By the name of the chunk.
local Code = {}
Code.__index = Code

local code = {}

---@return raft.Code
function code.new()
  return setmetatable({ files = {} }, Code)
end

--- Returns the tokens of a chunk, or false if its source cannot be read.
---@param name string the chunk's name, such as "@service.lua"
---@return raft.SourceFile|false
function Code:file(name)
  if self.files[name] == nil then
    local source = name:find("^@") and host.read_source(name:sub(2))
    self.files[name] = false
    if source then
      local tokens, lines = lua_tokens((source:gsub("^#[^\n]*", "")))
      self.files[name] = { tokens = tokens, lines = lines }
    end
  end
  return self.files[name]
end

-- Returns the place of the token that closes a function or a bracket.
---@param tokens string[]
---@param first integer where it opens
---@param steps table<string, integer> how each token changes the depth
---@return integer?
local function end_of(tokens, first, steps)
  local depth = 0
  for at = first, #tokens do
    depth = depth + (steps[tokens[at]] or 0)
    if depth == 0 then
      return at
    end
  end
end

-- Returns the tokens of a function, unless its lines have no function, or several.
---@param file raft.SourceFile
---@param info debuginfo
---@return string[]?
local function function_tokens(file, info)
  local found
  for at, token in ipairs(file.tokens) do
    local last = token == "function" and file.lines[at] == info.linedefined
      and end_of(file.tokens, at, DEPTH)
    if last and file.lines[last] == info.lastlinedefined then
      if found then
        return nil
      end
      found = table.move(file.tokens, at, last, 1, {})
    end
  end
  return found
end

-- Adds the declarations of the <const> variables that some tokens name. The compiler puts the value
-- of such a variable into the code, so it is no upvalue. A constant can name only earlier ones.
---@param file raft.SourceFile
---@param tokens string[]
local function add_constants(file, tokens)
  local all = file.tokens
  for at = #all, 1, -1 do
    if all[at] == "const" and all[at - 1] == "<"
      and (" %s "):format(table.concat(tokens, " ")):find(" " .. all[at - 2] .. " ", 1, true) then
      for place = at, #all do
        if STATEMENTS[all[place]] then
          break
        end
        table.insert(tokens, all[place])
      end
    end
  end
end

-- Whether the tokens at a place require a module of the library, which counts only by its name.
---@param tokens string[]
---@param at integer
---@return boolean
local function requires_library(tokens, at)
  return tokens[at] == "require"
    and table.concat(tokens, "", at + 1, at + 2):find("^%(?[\"']hearsay[.\"']") ~= nil
end

-- Whether the target of an assignment may begin at a place, as in `t[k].n, b = 1, 2`.
---@param tokens string[]
---@param first integer
---@return boolean
local function is_target(tokens, first)
  local at = first + 1
  while BEFORE_NAME[tokens[at]] or BRACKETS[tokens[at]] == 1 do
    at = (BRACKETS[tokens[at]] and end_of(tokens, at, BRACKETS) or at + 1) + 1
  end
  return tokens[at] == "=" or tokens[first - 1] == "function"
end

-- Whether the name at a place only gives a length, as in `#state.rows`.
---@param tokens string[]
---@param first integer
---@return boolean
local function is_measured(tokens, first)
  local at = first + 1
  while tokens[at] == "." do
    at = at + 2
  end
  return tokens[first - 1] == "#" and tokens[at] ~= ":" and tokens[at] ~= "("
end

---@param uses table<string, raft.Use>
---@param tokens string[]
---@param at integer the place of a name
local function add_use(uses, tokens, at)
  local name = tokens[at]
  if tokens[at + 1] ~= "." then
    uses[name] = true
  elseif uses[name] ~= true then
    uses[name] = uses[name] or {}
    uses[name][tokens[at + 2]] = true
  end
end

-- Finds the uses of names. It ignores scopes, so it may find too many, but never too few.
---@param tokens string[]
---@return raft.FunctionCode
local function analyse(tokens)
  local found = { text = "", uses = {}, active_uses = {}, targets = {}, roots = {}, words = {},
    methods = {}, assigned = {}, sets_fields = false }
  for at, token in ipairs(tokens) do
    host.next_slice()
    local before, word = tokens[at - 1], token:match("^[\"']([%w_]+).$")
    if token == "=" and (before == "]" or tokens[at - 2] == ".") then -- as in `f().n = 1`
      found.sets_fields = true
    elseif word then
      found.words[word] = true
    elseif before == ":" then
      found.methods[token] = true
    elseif token:find("^[%a_]") and before ~= "." and not requires_library(tokens, at) then
      found.assigned[token] = found.assigned[token] or tokens[at + 1] == "=" or nil
      if is_target(tokens, at) then
        local names = SELECTORS[tokens[at + 1]] and found.roots or found.targets
        names[token], found.sets_fields = true, found.sets_fields or names == found.roots
      end
      add_use(found.uses, tokens, at)
      if not is_measured(tokens, at) then
        add_use(found.active_uses, tokens, at)
      end
    end
  end
  return found
end

--- Returns the code of a Lua function, or nil if its source is not known for sure.
---@param fn function
---@return raft.FunctionCode?
function Code:of(fn)
  local info = debug.getinfo(fn, "S")
  local file = self:file(info.source)
  local tokens = file and function_tokens(file, info)
  if not (file and tokens) then
    return nil
  end
  local found = analyse(tokens)
  add_constants(file, tokens)
  found.text = table.concat(tokens, " ")
  return found
end

return code
