--- The command line of ./node, for its help, its manual page and completion. The options themselves
-- are in the core; here is what the help says about them.
-- @module cli.node

local command_line = require "hearsay.command_line"
local program = require "cli.program"
local usage = require "cli.usage"

local HELP = {
  check = "Load the script, and list the messages it handles",
  lua = "Run a plain Lua file, which can require Hearsay's modules",
  data = "Folder for the node's files, DIR/<node id>/<name> (default: the variable HEARSAY_DATA)",
  ["no-disk"] = "Let node.has_disk be false even with a folder, as it is under Maelstrom",
  sandbox = "Run a script that you do not trust: it has no files but those of --data, no clock, no "
    .. "processes and no C modules, and can require only the library and modules beside it",
  seed = "Seed of randomness and of the order of pairs(), to repeat a run",
  trace = "Show each message on standard error, cut to the width of the terminal; with full, the "
    .. "whole message. In virtual time: " .. program.sim .. " replay",
  color = "Colours: auto, on a terminal unless NO_COLOR is set; always; never (default: auto)",
  help = "Show this help",
  version = "Print the version of this program and of Lua",
  ["max-line"] = "Longest line that the node accepts, in bytes (default: 67108864)",
  ["max-rpcs"] = "Max requests that wait for a reply (default: 250000)",
  ["max-timers"] = "Max pending timers (default: 1000000)",
  ["max-tasks"] = "Max unfinished coroutines (default: 500000)",
  ["max-memory"] = "Bytes of data above which new data is refused; the hard limit is twice that "
    .. "(default: 1073741824)",
  ["max-instructions"] = "Max Lua instructions in one call, counted after its first second of "
    .. "processor time (default: 100000000)",
  ["max-stuck"] = "Max seconds of processor time for one call. Then the process ends, and names "
    .. "the line (default: 60)",
}

--- Describes ./node as sim.commands describes a command. Also has `version`.
local node = {
  version = command_line.node().version,
  summary = "run a Lua script as a node of a distributed system",
  usage = { "[OPTIONS] SCRIPT [ARGUMENTS]", "--check SCRIPT", "--lua FILE [ARGUMENTS]" },
  about = { "Runs a Lua script as a node of a Maelstrom cluster. It reads and writes JSON "
    .. "messages, one a line, on standard input and output, and logs to standard error. It finds "
    .. "the scripts in challenges/ from any folder. The script gets the arguments after "
    .. "its name. At SIGUSR1 the node logs what it waits for, and goes on.",
    'By hand, begin with this, on one line: {"src":"c1", "dest":"n1", "body":{"type":"init", '
      .. '"msg_id":1, "node_id":"n1", "node_ids":["n1"]}}',
    "To run a whole cluster of it: " .. program.sim .. " test SCRIPT" },
  examples = {
    { "a node that reads messages from the terminal", "challenges/echo_1.lua" },
    { "with an argument of the script", "challenges/unique_ids_2.lua uuid7" },
    { "see the messages", "--trace challenges/echo_1.lua" },
  },
  options = { { title = "Options" } },
  status = "0 the input has ended, 1 the script does not load, or reading or writing failed, "
    .. "2 bad options",
}

local function words_of(text)
  local words = {}
  for word in text:gmatch("%S+") do
    words[#words + 1] = word
  end
  return words
end

for _, option in ipairs(command_line.node()) do
  local name = option.name:sub(3)
  if name == "max-line" then
    table.insert(node.options, { title = "Limits (a message over a limit gets an error, and the "
      .. "node continues)" })
  end
  table.insert(node.options, { name = name, help = assert(HELP[name], name), takes = option.takes,
    optional = option.optional, values = option.values and words_of(option.values) })
end

--- Returns what ./node --help prints.
function node.help()
  return usage.page(program.node, "", node, node.options)
end

return node
