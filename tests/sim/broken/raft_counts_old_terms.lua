--- Broken: a leader commits all entries that a majority has, also those of older terms, and does
-- not begin its term with an entry of its own. A later leader may lack these entries and overwrite
-- them: figure 8 of the paper.

local replication = require "hearsay.raft.protocol.replication"

local new = replication.new

function replication.new(...)
  local self = new(...)
  self.first = 0
  function self.start()
    self:plan(0)
  end
  function self.committable()
    return self:reached("match", self.match)
  end
  return self
end
