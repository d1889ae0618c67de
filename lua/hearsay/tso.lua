--- Timestamps from the service lin-tso, which counts up from 0 and gives each number once.
--
--     local node = require "hearsay"
--     local tso = require "hearsay.tso"
--
--     node.on("generate", function()
--       local ts, err = tso.next()
--       return ts and { type = "generate_ok", id = ts }, err
--     end)
--
-- The service is linearizable: a timestamp is greater than all that any node had got before it was
-- requested. Each costs two messages and a round trip, and there is none while the service cannot
-- be reached. A Lamport clock (hearsay.clock.lamport) costs no messages, but orders only events
-- that messages connect.
-- @module hearsay.tso

local brief = require "hearsay.brief"
local errors = require "hearsay.errors"
local node = require "hearsay"

require("hearsay.internal.cluster").note_use_of_services()

local tso = {}

--- Requests the next timestamp. Waits for a round trip, so call it in a handler or a coroutine.
--
-- After a time-out, ask again. The service may have given a timestamp that never arrived, so there
-- can be gaps.
-- @tparam[opt=1] number timeout seconds
-- @treturn[1] integer
-- @treturn[2] nil
-- @treturn[2] err
function tso.next(timeout)
  local reply, err = node.rpc("lin-tso", { type = "ts" }, timeout)
  if not reply then
    return nil, err
  elseif reply.type ~= "ts_ok" or math.type(reply.ts) ~= "integer" then
    return nil, errors.new("crash", "lin-tso: expected ts_ok with an integer ts, got "
      .. brief(reply))
  end
  return reply.ts
end

return tso
