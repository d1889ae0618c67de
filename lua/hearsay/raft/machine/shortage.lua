-- Detects a "shortage": this node ran out of memory, coroutines or timers. A shortage hits only one
-- node, so a function that ran into it may have behaved differently than on the other replicas,
-- even if it caught the error.

local host = require "hearsay.host"

local CAUGHT = "not enough memory (--max-memory), coroutines or timers, which a pcall has hidden"

local shortage = {}

--- Raises if a shortage has occurred since `before` was read.
---@param before integer an earlier result of host.shortages
---@param why any the error to raise, if the caller knows which error the shortage caused
function shortage.check(before, why)
  if host.shortages() > before then
    error(why or CAUGHT, 0)
  end
end

return shortage
