#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- A failure detector: SWIM (Das, Gupta, Motivala, 2002). Its workload is membership.
--
-- Idea: each node pings one other in a period, through helpers if need be. A node that does not
-- answer is suspected, and is dead unless it refutes that in time. The news rides on the pings.
-- Cost: two messages a node and period, however many nodes there are.
-- Weakness: a short suspicion finds crashes sooner, but under loss it also buries living nodes.
--
-- How it works: lua/hearsay/swim.lua. Its figures: hearsay help papers.

local node = require "hearsay"
local swim = require "hearsay.swim"

local parameters = node.parameters({
  period = 1, -- seconds between pings
  timeout = 0.3, -- seconds until helpers are asked
  helpers = 3,
  suspicion = 5, -- seconds that a suspect has to refute
}, ...)

local detector = swim.start(parameters)

node.on_init(function()
  local before = 0
  node.every(parameters.period, function()
    node.measure("messages a period", detector.sent - before)
    before = detector.sent
  end)
end)

node.on("members", function()
  return { type = "members_ok", suspect = detector:all("suspect"), dead = detector:all("dead") }
end)
