--- Reads the annotations of the Lua language server in doc comments, as docs.comments reads the
-- tags of LDoc:
--
--     ---@param name? TYPE (default 1) text
--     ---@return TYPE # text
--     ---@class NAME           with its fields, the options of each function that has such a
--     ---@field name? TYPE     parameter; it must stand before the function
--
-- Other annotations are only for the language server. So is `... any` without a text: such a
-- function sorts its arguments out itself, and names them with the tags of LDoc.
-- @module docs.annotations

local annotations = {}

--- The mark before a type that is in the notation of the language server.
annotations.NATIVE = "="

--- Takes a type off the front of a text: up to the first space outside brackets that does not
--- follow a colon or a comma.
---@param text string
---@return string type
---@return string rest
local function take_type(text)
  local depth = 0
  for at = 1, #text do
    local char = text:sub(at, at)
    if char:find("[{(<]") then
      depth = depth + 1
    elseif char:find("[})>]") then
      depth = depth - 1
    elseif char:find("%s") and depth == 0 and not text:sub(at - 1, at - 1):find("[:,]") then
      return text:sub(1, at - 1), text:sub(at + 1)
    end
  end
  return text, ""
end

--- Reads a parameter or a field.
---@param text string
---@return table
local function named(text)
  local name, mark, rest = text:match("^([%w_.]+)(%??)%s+(.*)$")
  local kind, said = take_type(rest or "")
  local default, after = said:match("^%(default (.-)%)%s*(.*)$")
  return {
    name = name, type = kind == "any" and kind or annotations.NATIVE .. kind, text = after or said,
    is_optional = mark == "?", default = default, fields = {},
  }
end

--- Adds an annotation to the item of its comment.
---@param item table see docs.comments
---@param tag string
---@param text string the text after the tag
---@param classes table<string, table[]> the fields of the file's classes so far, by name
function annotations.read(item, tag, text, classes)
  if tag == "class" then
    item.declared = {}
    classes[annotations.NATIVE .. text:match("^[%w_.]*")] = item.declared
  elseif tag == "field" and item.declared then
    table.insert(item.declared, named(text))
  elseif tag == "param" and text ~= "... any" then
    local param = named(text)
    if classes[param.type] then
      param.type, param.fields = "table", classes[param.type]
    end
    table.insert(item.params, param)
  elseif tag == "generic" then
    item.generic = text
  elseif tag == "return" then
    local kind, said = take_type(text)
    table.insert(item.returns, {
      way = 1, type = annotations.NATIVE .. kind, text = (said:gsub("^#%s*", "")),
    })
  end
end

return annotations
