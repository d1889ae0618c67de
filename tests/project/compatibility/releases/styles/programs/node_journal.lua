-- An event-sourced class that keeps its log as a field, and changes an event after storing it.
--: nodes 2
--: n0 record {"name":"a"}
--: n0 record {"name":"b"}
--: n1 record {"name":"c"}
--: restart n0 n1
--: n0 record {"name":"d"}
--: stored journal
local class = require "parts.class"
local log = require "hearsay.log"
local node = require "hearsay"

local Journal = class()
function Journal:init(name)
  self.log, self.event = assert(log.open(name)), { names = {} }
  for _, entry in ipairs(self.log:entries("events")) do self.event = entry[2] end
end
function Journal:record(name)
  table.insert(self.event.names, name)
  local offset = self.log:append("events", self.event)
  assert(self.log:sync())
  return offset
end

local journal
node.on_init(function() journal = Journal("journal") end)
node.on("record", function(msg)
  return { type = "record_ok", offset = journal:record(msg.body.name) }
end)
