-- A policy in a module, which has a field of its own beside the one that it is given.
--: nodes 3
--: n1 next
--: n1 next
--: n1 next
require("hearsay.gossip").start { policy = require "parts.turns", topology = "line" }
