-- A shortage of memory, coroutines or timers is local to one node. What a function has done in
-- spite of one may differ from what it does at other replicas, also if it has caught the error.

local dispatch = require "hearsay.dispatch"

local CAUGHT = "not enough memory (--max-memory), coroutines or timers, which a pcall has hidden"

local shortage = {}

--- Raises if there was a shortage.
---@param before integer an earlier result of dispatch.shortages
---@param why any the error that it has caused, if that is known
function shortage.check(before, why)
  if dispatch.shortages() > before then
    error(why or CAUGHT, 0)
  end
end

return shortage
