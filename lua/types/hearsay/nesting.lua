---@meta hearsay.nesting
-- Written by `make docs`.

---Refuses values that are nested too deeply to be passed on.
---
---A message may be nested at most 128 levels deep. A client's value can fit in its request, but be
---too deep for the message or record in which a node wraps it. A node that accepted such a value
---would retry it forever, and all later values would wait behind it. So gossip, sets, kafka and
---transactions check each value before they change any state.
---@class hearsay.nesting
local nesting = {}

---Raises error 12 (malformed-request) if a value is nested more than 124 levels deep. In a
---handler, that error becomes the reply.
---@param value any
---@param extra? integer additional levels to allow, if the value is itself a wrapper
function nesting.check(value, extra) end

return nesting
