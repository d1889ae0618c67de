---@meta hearsay.json
-- Written by `make docs`.

---JSON, encoded and decoded as in messages.
---
---    local json = require "hearsay.json"
---    local node = require "hearsay"
---
---    node.on("empty", function()
---      return { type = "empty_ok", object = {}, list = json.array(), nothing = json.null }
---    end)
---
---The host encodes and decodes message bodies itself. Scripts need this module for `null`, for
---empty arrays, and for text of their own. Integers have 64 bits, and floats stay floats. A decoded
---array stays an array when it is empty. Null is `json.null`, because a table cannot contain nil.
---Texts may be nested 128 deep.
---@class hearsay.json
---@field null userdata equal only to itself
local json = {}

---Encodes a value. A table with the elements 1 to n becomes an array, and a table whose keys are
---strings becomes an object. Any other table, such as `{ [5] = true }`, raises an error.
---An empty table becomes `{}`, unless it comes from json.array or from a decoded array.
---
---Raises if JSON has no such value; the message contains the path to it
---@param value any
---@param canonical? boolean (default false) sort the keys of objects
---@return string
function json.encode(value, canonical) end

---Decodes a string of JSON.
---@param text string
---@param unique_keys? boolean (default false) refuse an object that has a key twice; by default the last one wins
---@param wide? boolean (default false) accept as much as Maelstrom does: an integer of more than 64 bits becomes a json.raw value, and values may be nested 1,000 deep
---@return any # the value; or nil and a message with the position of the wrong byte, from 0
function json.decode(text, unique_keys, wide) end

---Marks a table as an array, so that it is encoded as `[]` when it is empty.
---@param t? table (default {}) with the elements 1 to n
---@return table # t itself
function json.array(t) end

---Whether a value is a decoded array, comes from json.array, or is a set or a list from
---hearsay.seen or hearsay.log.
---@param value any
---@return boolean
function json.is_array(value) end

---Makes a value that is encoded as this text.
---
---Raises if the text is not valid
---@param text string valid JSON without a newline
---@return table
function json.raw(text) end

return json
