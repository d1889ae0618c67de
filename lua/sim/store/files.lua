--- The files of a run, as `./sim help format` describes them. Files with a JSON object a line have
-- `fields`, a list of {name, description}. A spec compares this with real runs.
-- @module sim.store.files

local program = require "cli.program"

return {
  {
    name = "results.json",
    about = "the verdict and all figures, with Maelstrom's structure and key names; times in it "
      .. "are nanoseconds since the load began, latencies milliseconds",
  },
  {
    name = "run.json",
    about = "what " .. program.sim .. " check and " .. program.sim
      .. " report need besides the history: the date, the arguments, "
      .. "the faults (times in microseconds since the load began), counts of messages, the hashes "
      .. "of native programs, ..",
  },
  {
    name = "history.jsonl",
    about = "a line for each operation, in the order in which they began",
    fields = {
      { "process", "the client; a worker continues as a new one after an unknown outcome" },
      { "worker", "the number of the worker, from 0" },
      { "node", "the node that got the request" },
      { "f", "the operation: broadcast, read, .." },
      { "value", "its argument, if it has one" },
      { "final", "true in the final phase" },
      { "invoke_us", "when it began, in microseconds since the load began" },
      { "invoke_index", "the position of its invocation among all events, from 1" },
      { "complete_us", "when it ended, if it did" },
      { "complete_index", "the position of its completion" },
      { "outcome", "ok; fail: it did not happen; info: it may have happened" },
      { "result", "the content of an ok reply" },
      { "error", "an object with code, name, text and definite; after a time-out also the cause" },
      { "probe", "true for a probe of --recovery, which is stored only if its value is wrong" },
      { "planned", "true if the workload made it fail on purpose" },
      { "commit", "kafka: the offsets by key that the client committed after a poll" },
    },
  },
  {
    name = "messages.jsonl",
    about = "the journal: a line for each message sent, and one for each received",
    fields = {
      { "time", "microseconds of the simulator's clock; subtract start-us of results.json for the "
        .. "time since the load began" },
      { "event", "send or recv; a message that did not arrive has no recv, a duplicate has two" },
      { "id", "the message's number, the same in send and recv" },
      { "message", "an object with src, dest and body, as on the wire" },
    },
  },
  {
    name = "drops.jsonl",
    about = "a line for each message of the journal that the network dropped",
    fields = {
      { "time", "when it was dropped, by the clock of messages.jsonl" },
      { "id", "the message's number in messages.jsonl; a duplicate of it may still have arrived" },
      { "reason", "partition; network-loss (--loss); loss-fault (a fault's random loss); targeted "
        .. "(a fault picked this message); receiver-down; sender-killed (before the message had "
        .. "left); client-gone (a reply after the time-out)" },
    },
  },
  {
    name = "sources/N",
    about = "copies of your own workload, faults, topology and network, if the run has any; "
      .. program.sim .. " check and " .. program.sim .. " report run those that are Lua",
  },
  { name = "node-logs/ID.log", about = "the node's standard error" },
  { name = "screen.txt", about = "the result, as `test --verbose` prints it" },
  { name = "results.edn", about = "results.json as Maelstrom writes it" },
  { name = "jepsen.log", about = "the screen, the results, and Maelstrom's verdict line" },
  { name = "history.edn", about = "operations and faults as Maelstrom writes them; a history over "
    .. "32 MiB is written only if test or report gets --edn" },
  { name = "history.txt", about = "history.edn in columns: process, type, f, value, error" },
  { name = "report.html", about = "the page for a browser" },
}
