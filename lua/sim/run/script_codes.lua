--- Gives an error reply the name and the meaning that the node's script has defined for its code.
--- A reply carries only the code and a text, so `errors.define` states the rest as a fact.

local codes = require "hearsay.codes"
local errors = require "hearsay.errors"

local script_codes = {}

--- The errors that `script_codes.from_body` has named.
---@type table<table, true?>
local is_named = setmetatable({}, { __mode = "k" })

--- Makes an error object from the body of an error reply. If the spec or the workload has defined
--- the same code, its own definition counts.
---@param world table
---@param body table
---@return table
function script_codes.from_body(world, body)
  local err = errors.from_body(body)
  if codes.by_code[err.code] then
    return err
  end
  for _, defined in ipairs(world:declarations("defined error")) do
    if defined.code == err.code then
      err.name, err.definite, is_named[err] = defined.name, defined.is_definite, true
    end
  end
  return err
end

--- Whether only the node's script has defined an error. Maelstrom would not know such an error.
---@param err table?
---@return boolean
function script_codes.has(err)
  return is_named[err] == true
end

return script_codes
