--- The command line of `./live`: that of `./sim`, with other commands.
-- @module live.main

local commands = require "sim.commands"
local program = require "cli.program"

commands.program = program.live
commands.folder = "live."
commands.purpose = "Runs a Maelstrom node on real machines. NATS carries the messages.\n"
  .. "A program in another language gets the topology message only with --topology."
commands.names = require "live.command_names"
commands.topics, commands.common, commands.ways, commands.other_programs = nil, nil, nil, nil
commands.first = { "node", "ask", "status" }
commands.more = program.sim .. " test --live URL/CLUSTER judges the cluster."

return require "sim.main"
