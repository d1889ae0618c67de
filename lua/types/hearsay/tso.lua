---@meta hearsay.tso
-- Written by `make docs`.

---Timestamps from the service lin-tso, which counts up from 0 and gives each number once.
---
---    local node = require "hearsay"
---    local tso = require "hearsay.tso"
---
---    node.on("generate", function()
---      local ts, err = tso.next()
---      return ts and { type = "generate_ok", id = ts }, err
---    end)
---
---The service is linearizable: a timestamp is greater than all that any node had got before it was
---requested. Each costs two messages and a round trip, and there is none while the service cannot
---be reached. A Lamport clock (hearsay.clock.lamport) costs no messages, but orders only events
---that messages connect.
---@class hearsay.tso
local tso = {}

---Requests the next timestamp. Waits for a round trip, so call it in a handler or a coroutine.
---
---After a time-out, ask again. The service may have given a timestamp that never arrived, so there
---can be gaps.
---@param timeout? number (default 1) seconds
---@return integer|nil
---@return hearsay.errors.err|nil
function tso.next(timeout) end

return tso
