-- A replica of its own: a map of maxima whose `state` returns its live table.
--: nodes 3 disk
--: n0 score {"name":"a","points":3}
--: n1 score {"name":"a","points":5}
--: n2 score {"name":"b","points":1}
--: run 6
--: restart n0 n1 n2
--: run 6
--: n0 show
--: n2 show
local class = require "parts.class"
local durable = require "hearsay.durable"
local gossip = require "hearsay.crdt.gossip"
local keys = require "parts.keys"
local node = require "hearsay"

local Best = class()
function Best:init() self.scores, self.name, self.version = {}, "best", "mine" end
function Best:state() return self.scores end
function Best:merge(state)
  local changed = false
  for name, points in pairs(state) do
    if points > (self.scores[name] or 0) then self.scores[name], changed = points, true end
  end
  return changed
end

local best = Best()
gossip.start(best)
durable.keep("best", best)
node.on("score", function(msg)
  best:merge({ [msg.body.name] = msg.body.points })
  return { type = "score_ok" }
end)
node.on("show", function()
  return { type = "show_ok", scores = best.scores, fields = keys(best), class = keys(Best),
    is_best = getmetatable(best) == Best }
end)
