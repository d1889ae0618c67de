-- Broken: a node gets an offset from the first node, and then sends it the entry without waiting
-- for a confirmation. A partition in between loses the entry.

local logs = require "kafka_logs"
local node = require "hearsay"

logs.serve(logs.in_two_steps(node.send))
