--- Reads the user's files for quoting in a story. Lua's debug information says which lines have
--- code. The text patterns here only decide how a line is presented.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local system = require "sim.base.system"

---@class sim.SourceLine
---@field text string the line with its indentation
---@field quote string the text without its indentation
---@field is_empty boolean whether the line has only words such as `end` and `else`, which are not
---   worth showing
---@field is_code boolean whether the line has Lua instructions, and `is_empty` is false
---@field keyword string? the line's first word
---@field names string[] the identifiers that the line uses
---@field is_branch boolean
---@field shape "block"|"guard"|nil "guard" for a whole `if .. then return .. end`; "block" for a
---   line that ends in `then` or `do`
---@field is_send boolean whether the line only sends or returns a body, without computing its
---   fields
---@field opens integer the number of opening brackets minus the number of closing ones

---@class sim.Source
---@field private script string
---@field private code table<string, table<integer, true>>
---@field private files table<string, sim.SourceLine[]>
local Source = {}
Source.__index = Source

local source = {}

local BRANCHES = { "if", "elseif", "while", "until", "for" }
local SENDS = { "^return%s*{", "^node%.send", "^node%.reply",
  '^node%.on%("", function%b() return {' }
local FILLERS = { ["end"] = "", ["else"] = "", ["do"] = "", ["then"] = "", ["repeat"] = "" }

---@param body string? the table constructor of a message; nil if it spans several lines
---@return boolean
local function computes(body)
  return not body or (body:find("[-+*/%%#([]") or body:find("%.%.") or body:find(" or ")) ~= nil
end

---@param code string
---@return "block"|"guard"|nil
local function shape_of(code)
  local _, thens = code:gsub("%f[%w_]then%f[^%w_]", "")
  if code:find("^if .* then return%f[^%w_].*end%s*$") and thens == 1 then
    return "guard"
  end
  return code:find(thens == 1 and "%f[%w_]then%s*$" or "%f[%w_]do%s*$") and "block" or nil
end

---@param raw string
---@param has_instructions boolean?
---@return sim.SourceLine
local function line_of(raw, has_instructions)
  local text = format.clean((raw:gsub("\t", "  ")))
  local quote = text:match("%S.*%S") or text:match("%S?$")
  local code = quote:gsub('"[^"]*"', '""'):gsub("%-%-.*", "")
  local keyword = code:match("^[%w_]+")
  local is_empty = not code:gsub("%w+", FILLERS):find("[^%s)},;]") or code:find("^end%s*,") ~= nil
  return { text = text, quote = quote, is_empty = is_empty,
    is_code = has_instructions == true and not is_empty,
    keyword = keyword, is_branch = lists.contains(BRANCHES, keyword),
    shape = shape_of(code),
    names = lists.matches(code:gsub("^for .-[=(]", ""), "%f[%w_.][%w_]+"),
    is_send = lists.find(SENDS, function(pattern) return code:find(pattern) end) ~= nil
      and not computes(code:match("{.*}")),
    opens = #code:gsub("[^({]", "") - #code:gsub("[^)}]", "") }
end

local MISSING = line_of("(no source)")

---@param run sim.Run
---@param record sim.Steps
---@return sim.Source
function source.new(run, record)
  return setmetatable({ script = run.opts.program.words[1], code = record.code, files = {} },
    Source)
end

---@param file string
---@return sim.SourceLine[]
function Source:lines(file)
  if not self.files[file] then
    local text = (system.read(file) or ""):gsub("\r\n?", "\n"):gsub("[^\n]$", "%0\n")
    self.files[file] = {}
    for number, raw in ipairs(lists.matches(text, "([^\n]*)\n")) do
      self.files[file][number] = line_of(raw, (self.code[file] or {})[number])
    end
  end
  return self.files[file]
end

---@param place sim.Place
---@return sim.SourceLine
function Source:at(place)
  return place.file and self:lines(place.file)[place.line] or MISSING
end

--- The short name of a file; nil for the script itself.
---@param file string?
---@return string?
function Source:name(file)
  if file and file ~= self.script then
    return format.clean(file:match("[^/]*/init%.lua$") or file:match("[^/]*$"))
  end
end

--- Returns the last line of the statement that begins at `place`, which it finds by counting
--- brackets.
---@param place sim.Place
---@return integer
function Source:statement_end(place)
  local lines, line, open = self:lines(place.file), assert(place.line), self:at(place).opens
  while open > 0 and lines[line + 1] do
    line, open = line + 1, open + lines[line + 1].opens
  end
  return line
end

--- Returns the next line that has code, and whether only comments lie before that line.
---@param place sim.Place
---@return integer
---@return boolean is_adjacent
function Source:after(place)
  local lines, line, is_adjacent = self:lines(place.file), place.line + 1, true
  while lines[line] and not lines[line].is_code do
    line, is_adjacent = line + 1, is_adjacent and not lines[line].keyword
  end
  return line, is_adjacent
end

return source
