--- The commands of `./sim`: one file each, and this list of their names. `./live` has a list of its
-- own, see live.main.
--
-- A new command is a new file here, `commands/NAME.lua`, and its name in the list. The file returns
-- a table. Help, the manual page, completion and the parser of options are all made from it:
--
--   - summary: one line, without a capital
--   - usage: what follows the name; a list with a string for each form
--   - about: paragraphs
--   - examples: a list of {what it shows, the arguments of ./sim}
--   - operand: the first word that is not an option: its `name`, and optionally all its `values`.
--     If the command has the option --bin, a program and its arguments may follow
--   - takes_words: whether any words follow the operand, which are then `args`
--   - takes_run: whether it takes the options of a run, see sim.options.table
--   - takes_recorded: whether a stored run or a finding may stand for those. It is `opts.recorded`
--   - follows_saves: whether it waits for a save if a file that its options name has a mistake
--   - in_virtual_time: whether it runs native programs in virtual time, and refuses real time
--   - prefers_virtual_time: the same, but it takes real time where the supervisor cannot run
--   - memory(opts, bytes): for a command without a run, why it cannot fit in that much memory
--   - takes_several: whether --bin and --topology may be given several times
--   - options: its own options, in the form of those in sim.options.table
--   - presets(opts): returns the texts of options that count unless they are given, by name
--   - why_unused(opts, name): returns why an option that the user typed has no effect in this form
--     of the command, or nil. The user gets a warning, see sim.options.unused
--   - adds_faults: whether its runs have faults that the options do not name
--   - status: its exit statuses, as one text
--   - main(opts): runs it, and returns the exit status. It gets its own options, and those of a
--     run as the description `opts.run`, see sim.options.parser. If it cannot run, it raises a
--     failure (see sim.base.failure), or returns nil, a message and a status (default: 255)
-- @module sim.commands

local lists = require "sim.base.lists"
local program = require "cli.program"

local SIM = program.sim

local commands = {
  program = program.sim,
  folder = "sim.commands.",
  purpose = "Runs clusters of nodes in virtual time, injects faults, and checks the results.",
  -- The ways in, with which the README begins too.
  ways = {
    { "Solve a challenge", SIM .. " new 3b; " .. SIM .. " challenge 3b mine_3b.lua" },
    { "Try a topology", SIM .. " new 3e --solution, and then" },
    { "", SIM .. " watch broadcast_3e.lua --challenge 3e" },
    { "Find a bug", SIM .. " explore PROGRAM; for a real server: " .. SIM .. " new etcd" },
  },
  -- The one executable has them as commands. In a clone they are ./node and ./live.
  other_programs = {
    { name = program.node:match("%S+$"), summary = "run a script as one node, as Maelstrom does" },
    { name = program.live:match("%S+$"), summary = "run nodes on real machines, over NATS" },
  },
}

--- The names, in the order of the help.
commands.names = {
  "test", "new", "console", "challenge", "watch", "explore", "shrink", "replay", "compare",
  "topology", "check", "report", "serve", "data", "completion",
}

--- The topic of the manual that explains each command.
commands.topics = {
  test = "results", new = "challenges", challenge = "challenges", watch = "gossip",
  explore = "exploring", shrink = "exploring", replay = "exploring", compare = "experiments",
  topology = "gossip", check = "results", report = "results", serve = "results",
  completion = "install", console = "testing", data = "operations",
}

--- The options that `COMMAND --help` shows, for the commands that have many.
commands.common = {
  test = { "workload", "bin", "challenge", "node-count", "rate", "time-limit", "latency",
    "nemesis", "faults", "seed", "json", "open" },
  watch = { "challenge", "node-count", "rate", "time-limit", "latency", "nemesis" },
  explore = { "workload", "bin", "node-count", "seeds", "for", "challenge", "also", "without",
    "collect", "no-shrink", "json", "open" },
  shrink = { "workload", "challenge", "node-count", "rate", "nemesis", "faults", "seed", "open" },
  replay = { "challenge", "node-count", "operations", "faults", "seed", "full", "until", "dump" },
  compare = { "topology", "challenge", "limits", "seeds", "csv", "page" },
}

--- Loads a command and returns its table, or nil if there is no such command.
function commands.find(name)
  if not lists.contains(commands.names, name) then
    return nil
  end
  local command = require(commands.folder .. name:gsub("%-", "_"))
  command.name = name
  return command
end

return commands
