---@meta sim.base.schema
-- Written by `make docs`.

---Schemas: what the fields of replies and the values of operations must look like.
---
---    local reply = { messages = schema.list(schema.any) }
---
---A schema is a function `check(value, path)`. It returns nil, or a sentence that names the fault
---and its place. Where null stands for an empty list it also returns that list, which then takes
---the place of null. `any`, `boolean`, `integer`, `number` and `text` are schemas; the others build
---one.
---@class sim.base.schema
local schema = {}

---Any value, null included.
---@param v any
---@param path? string its place, for the sentence
function schema.any(v, path) end

---True or false.
---@param v any
---@param path? string its place, for the sentence
---@return string? # what is wrong
function schema.boolean(v, path) end

---A whole number.
---@param v any
---@param path? string its place, for the sentence
---@return string? # what is wrong
function schema.integer(v, path) end

---A number.
---@param v any
---@param path? string its place, for the sentence
---@return string? # what is wrong
function schema.number(v, path) end

---A string.
---@param v any
---@param path? string its place, for the sentence
---@return string? # what is wrong
function schema.text(v, path) end

---One given text, or true.
---@param given string|boolean
---@return function
function schema.exactly(given) end

---A list whose items have a schema, or null, which is how Go writes a nil slice.
---@param item function
---@return function
function schema.list(item) end

---A list of a fixed length, with a schema for each item.
---@param ... function
---@return function
function schema.tuple(...) end

---An object with these fields and no others, as Maelstrom's schemas are.
---@param fields table the schema of each field
---@param optional? table the schema of each field that may be missing
---@param others? function the schema of all other fields, where an object may have some
---@return function
function schema.object(fields, optional, others) end

---An object with any keys, whose values have a schema.
---@param field function
---@return function
function schema.map(field) end

---A value that fits either of two schemas.
---@param first function
---@param second function
---@param what string describes it, as in "a read or a write"
---@param hint_for? function gets a value that fits neither, and may return advice
---@return function
function schema.either(first, second, what, hint_for) end

return schema
