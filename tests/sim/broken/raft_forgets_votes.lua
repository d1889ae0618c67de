--- Broken: a server forgets its vote when it is killed, and votes again in the same term. Then two
-- servers lead in one term, and one overwrites what the other has committed.

local log = require "hearsay.raft.protocol.log"

local open = log.open

function log.open(...)
  local self = open(...)
  self.vote = false
  return self
end
