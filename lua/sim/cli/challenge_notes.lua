--- Writes the notes that `help` adds for one challenge, such as its limits. A challenge's web page
--- may demand things that its official command does not test. The notes say which of those we
--- check.

local challenges = require "sim.options.challenges"

local LOCAL_READS = "that a read returns only the node's own copy, without asking other nodes"
local PARTITIONS = "no value is lost or duplicated in a run with partitions of up to 15 s. The "
  .. "limits do not apply to that run"
local COMMITS = "every listed offset was committed, and a node lists the commits that it has "
  .. "acknowledged"
local SAME_LOGS = "both nodes end with the same messages, and list the same committed offsets"
local ISOLATION = "the writes of two transactions do not interleave"
local REPLICAS = "both nodes end with the same data"
local LIN_KV = "The nodes may keep their data in [the service `lin-kv`](#the-service-lin-kv)."

---@type table<string, {advice: string?, required: string?, also: string?, unchecked: string?}>
local NOTES = {
  ["3b"] = { unchecked = "that a value spreads within a few seconds, since it only has to be in "
    .. "the final reads; and that messages carry less than the whole set" },
  ["3c"] = { unchecked = LOCAL_READS },
  ["3d"] = { also = PARTITIONS, unchecked = LOCAL_READS },
  ["3e"] = { also = PARTITIONS, unchecked = LOCAL_READS },
  ["4"] = { unchecked = "that the nodes are stateless and keep the count in [`seq-kv`](#seq-kv); "
    .. "and that the sum is right within a few seconds, since the final reads come after 10 s" },
  ["5a"] = { required = COMMITS },
  ["5b"] = { advice = LIN_KV, required = COMMITS, also = SAME_LOGS },
  ["5c"] = { advice = LIN_KV, required = COMMITS, also = SAME_LOGS,
    unchecked = "that you improve on 5b in messages, failed `cas` requests, latency and "
      .. "availability. The challenge sets no limits for them" },
  ["6a"] = { required = "the node does not lose a write that it has acknowledged",
    unchecked = "that each read returns the latest value, which read uncommitted does not demand" },
  ["6b"] = { required = ISOLATION, also = REPLICAS,
    unchecked = "the first of the challenge's two commands, which has no partitions" },
  ["6c"] = { required = ISOLATION, also = REPLICAS,
    unchecked = "reads of aborted writes (G1a), unless your node aborts a transaction. But an "
      .. "abort fails the demand for total availability" },
}

---@param name string the name of a challenge, such as 3d
---@return string markdown
return function(name)
  local task, notes = challenges.tasks[name], NOTES[name] or {}
  local paragraphs = { ("**Challenge %s** runs with `%s`."):format(name, task.options),
    notes.advice }
  local limits = task.limits
  if limits then
    table.insert(paragraphs, ("**Limits:** fewer than %d messages between nodes per operation, a "
      .. "median latency below %d ms, and a maximum below %d ms."):format(limits.servers,
      limits.median, limits.most))
  end
  if notes.required then
    table.insert(paragraphs, ("**Also required:** %s."):format(notes.required))
  end
  if notes.also then
    table.insert(paragraphs,
      ("**Also checked (a failure is only a warning):** %s."):format(notes.also))
  end
  if notes.unchecked then
    table.insert(paragraphs, ("**Not checked:** %s."):format(notes.unchecked))
  end
  return table.concat(paragraphs, "\n\n")
end
