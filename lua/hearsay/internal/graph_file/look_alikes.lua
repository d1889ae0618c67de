--- Refuses two names that look alike on a screen, but have different bytes. One may have an
--- invisible character. Or one has a letter followed by a combining accent, as macOS writes it,
--- where the other has a single character. We have no tables of Unicode, so we do not join them.

local refuse = require "hearsay.internal.graph_file.refuse"

-- Combining accents and the voicing marks of kana.
local MARKS = { { 0x300, 0x36F }, { 0x3099, 0x309A } }
-- The soft hyphen, characters without width, and the byte order mark.
local INVISIBLE = { { 0xAD, 0xAD }, { 0x200B, 0x200F }, { 0x2060, 0x2060 }, { 0xFEFF, 0xFEFF } }
local NO_BREAK_SPACE = 0xA0

---@param ranges integer[][]
---@param code integer
---@return boolean
local function is_in(ranges, code)
  for _, range in ipairs(ranges) do
    if code >= range[1] and code <= range[2] then
      return true
    end
  end
  return false
end

-- Returns the visible letters of a name, each with the marks that follow it.
---@param name string
---@return string[]
local function letters_of(name)
  local letters = {}
  for _, code in utf8.codes(name) do
    if is_in(MARKS, code) and letters[1] then
      letters[#letters] = letters[#letters] .. utf8.char(code)
    elseif not is_in(INVISIBLE, code) then
      table.insert(letters, code == NO_BREAK_SPACE and " " or utf8.char(code))
    end
  end
  return letters
end

-- Whether two names with the same ASCII letters may look alike. Any other letter must be the same,
-- or have a different number of marks.
---@param a string[]
---@param b string[]
---@return boolean
local function may_be_alike(a, b)
  for i, letter in ipairs(a) do
    if letter ~= b[i] and utf8.len(letter) == utf8.len(b[i]) then
      return false
    end
  end
  return true
end

---@param graph hearsay.graph_file.Links
return function(graph)
  local by_outline, unusual = {}, {}
  for _, node in ipairs(graph.nodes) do
    local letters, outline = letters_of(node.name), {}
    for i, letter in ipairs(letters) do
      outline[i] = #letter == 1 and letter or "\1"
    end
    local entry = { node = node, letters = letters, outline = table.concat(outline) }
    by_outline[entry.outline] = by_outline[entry.outline] or {}
    table.insert(by_outline[entry.outline], entry)
    if #letters ~= utf8.len(node.name) or table.concat(letters) ~= node.name then
      table.insert(unusual, entry)
    end
  end
  for _, one in ipairs(unusual) do
    for _, other in ipairs(by_outline[one.outline]) do
      if other ~= one and may_be_alike(one.letters, other.letters) then
        refuse(one.node.place, 'are "%s" and "%s" one node? They differ in how an accent is '
          .. "stored, or in an invisible character. Copy one over the other, or rename one",
          one.node.name, other.node.name)
      end
    end
  end
end
