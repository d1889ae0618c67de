--- Applies a stored piece of kept logs (hearsay.durable.log). A piece is a list of changes, each
--- with the offsets of one key and some of its entries:
---
---     [[key, start offset, committed offset or null, [[offset, value], ..]], ..]
---
--- Offsets only grow, and an entry never changes, so a change may repeat what earlier ones have.

local json = require "hearsay.json"

---@param logs hearsay.log.log
---@param piece string
return function(logs, piece)
  for _, change in ipairs(json.decode(piece, false, true) or {}) do
    local key, start, committed, entries = table.unpack(change)
    logs:retain(key, start)
    if committed ~= json.null then
      logs:commit(key, committed)
    end
    for _, entry in ipairs(entries) do
      logs:insert(key, entry[1], entry[2])
    end
  end
end
