---@meta hearsay.nesting
-- Written by `make docs`.

---Refuses a client's value that the node cannot keep or pass on.
---
---    local nesting = require "hearsay.nesting"
---    local node = require "hearsay"
---
---    local notes = {}
---
---    node.on("note", { note = "any" }, function(msg)
---      nesting.check(msg.body.note) -- before the first change
---      table.insert(notes, msg.body.note)
---      return { type = "note_ok" }
---    end)
---
---A message may be nested at most 128 levels deep, and its transport limits its length. A client's
---value can fit in its request, but be too deep or too long for the message in which a node wraps
---it. A node that accepted such a value could never spread it. And a node that runs out of memory
---in the middle of a change may keep half of it. So the library's objects check each value before
---they change any state. You need this module only before you keep a value in a table of your own.
---@class hearsay.nesting
local nesting = {}

---Raises error 12 (malformed-request) if a value is nested more than 124 levels deep, or if no
---message to a peer can carry it. Raises error 11 (temporarily-unavailable) if the node's data
---exceeds --max-memory, and the running handler has had no effect yet and serves a client. In a
---handler, these errors become the reply.
---@param value any
---@param extra? integer additional levels to allow, if the value is itself a wrapper
function nesting.check(value, extra) end

return nesting
