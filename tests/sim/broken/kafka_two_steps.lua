-- Broken: allocates an offset in one step and stores the entry in another. Two sends may store out
-- of order, and a consumer that polls in between skips the earlier entry.

local logs = require "kafka_logs"

logs.serve(logs.in_two_steps(logs.ask))
