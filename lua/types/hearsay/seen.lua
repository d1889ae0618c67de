---@meta hearsay.seen
-- Written by `make docs`.

---A set of JSON values that remembers the order in which they came. It only grows.
---
---    local node = require "hearsay"
---    local seen = require "hearsay.seen"
---
---    local values = seen.new()
---
---    node.on("note", { note = "any" }, function(msg)
---      local is_new = values:add(msg.body.note)
---      return { type = "note_ok", is_new = is_new, notes = values } -- a set is sent as an array
---    end)
---
---The set stores its values as JSON text, so putting it into a message only copies bytes. As in
---JSON, 1, 1.0 and "1" are three values, and two objects are equal if they have the same keys and
---values. A set is also a list that you can read: `#values`, `values[1]`, `ipairs(values)`.
---lua-cjson knows neither a set nor the lists of `since` and `difference`: give it `values:values()`.
---
---Cost: add and has are O(1). A value takes its text and 28 to 38 bytes. See core/store/seen.h.
---@class hearsay.seen
local seen = {}

---A new set. An empty one takes 0.5 KB.
---@param array? table|hearsay.seen.seen its first values
---@return hearsay.seen.seen
function seen.new(array) end

---@class hearsay.seen.seen
local a_seen = {}

---Adds a value. O(1).
---
---Raises if it cannot be encoded as JSON. In the handler of a client's request also as
---nesting.check, if the node could not keep the value or send it on
---@param value any any JSON value
---@return boolean # true if it is new
function a_seen:add(value) end

---Adds the elements of an array, or of another set. O(length).
---
---Raises as add
---@param array table|hearsay.seen.seen
---@return integer # the number of new values
function a_seen:merge(array) end

---Whether a value is in the set. O(1).
---@param value any
---@return boolean
function a_seen:has(value) end

---The version of the set: the number of its values.
---@return integer
function a_seen:version() end

---The values that came after a version. Copies their text, and decodes it only if the script
---looks at the values.
---
---It has two results, so `next(set:since(v))` takes the count for a key. To test for news, write
---`set:version() > v`.
---@param version? integer (default 0) 0 for all
---@param max_bytes? integer only the first values whose JSON text fits, and at least one
---@return table # array
---@return integer # the number of values in it
function a_seen:since(version, max_bytes) end

---The values as a Lua table, in the order in which they came.
---@param version? integer (default 0) only those that came after it
---@return table # array
function a_seen:values(version) end

---A hash for each bucket of values. Two nodes compare these lists to find the buckets in which
---their sets differ. O(buckets).
---@param buckets? integer (default 64) a power of two up to 256
---@return table # array of integers
function a_seen:digest(buckets) end

---The values in all buckets in which another set differs. O(1) if there are none, else O(number
---of values).
---@param digest table of the other set, with any number of buckets
---@return table # array, as from `since`
---@return integer # the number of values in it
function a_seen:difference(digest) end

return seen
