--- Answers the simulator's questions about a script (`world:ask_library`). It runs outside any
--- task, and must leave the node as it is.

local dispatch = require "hearsay.dispatch"
local json = require "hearsay.json"

---@type table<string, fun(): table>
local answers = {}

-- Returns the declared fields of each type of message that clients may send.
function answers.fields()
  return dispatch.fields
end

---@param question string
---@return string # JSON
return function(question)
  return json.encode(answers[question]())
end
