--- Broken: a leader never asks whether a majority still follows it. When it is cut off, it
-- continues to lead, and answers reads from its old state.

local replication = require "hearsay.raft.protocol.replication"

local new = replication.new

function replication.new(...)
  local self = new(...)
  local reached = self.reached
  function self.reached(_, field, own)
    return field == "match" and reached(self, field, own) or own
  end
  return self
end
