--- Reduces Lua source to the text that decides what it does. Two sources with the same bare text
--- differ only in their comments and in their white space.

local lua_tokens = require "hearsay.internal.lua_tokens"

---@param source string
---@return string
return function(source)
  return table.concat(lua_tokens(source), " ")
end
