--- The extra load styles and reads that `explore` uses for kafka. Maelstrom's load misses bugs:
--- most clients have no log to poll, and the final polls commit every log again, which hides a lost
--- commit.

local commits = require "sim.checkers.kafka.commits"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"

local search = {}

local OWN_KEYS = 8 -- the load style own-logs uses at most this many logs at a time
local AT_ONCE = 4 -- keys per list_committed_offsets request; a node may ask a service for each key

-- Returns a load in which each client sends to one log and polls it. As in Maelstrom's load, a log
-- is replaced after --max-writes-per-key sends.
---@param slot_of fun(worker: table): integer clients with the same slot share a log
---@return function generator
local function consumers(slot_of)
  return function(opts, random)
    local logs, assigned, count = {}, {}, 0 -- `logs` is by slot, and `assigned` is by process
    return function(worker)
      local log = logs[slot_of(worker)]
      if not log or log.sent >= opts.max_writes_per_key then
        log, count = { key = tostring(count), sent = 0 }, count + 1
        logs[slot_of(worker)] = log
      end
      if log.sent > 0 and assigned[worker.process] ~= log then
        assigned[worker.process] = log
        return "assign", { keys = json.array({ log.key }) }
      elseif log.sent > 0 and random:upto(2) == 1 then
        return "poll"
      end
      log.sent = log.sent + 1
      return "send", { key = log.key, msg = log.sent }
    end
  end
end

search.styles = {
  ["own-logs"] = consumers(function(worker) return worker.index % OWN_KEYS end),
  ["one-log"] = consumers(function() return 0 end),
}

--- Returns the generator for `before_final`: each client lists the committed offsets of all keys,
--- and retries a key whose offset is too low.
---@param history sim.Operation[]
---@return function generate
---@return function observe
function search.list_commits(_, history)
  local floors, readers = commits.floors(history), {} -- readers: by worker
  local function generate(worker)
    readers[worker.index] = readers[worker.index]
      or { keys = sorted.keys(floors, lists.by_number), tries = 0 }
    local reader = readers[worker.index]
    if reader.keys[1] and reader.tries < commits.TRIES then
      local keys = table.move(reader.keys, 1, reader.tries > 0 and 1 or AT_ONCE, 1, json.array())
      return "assign", { keys = keys }
    end
  end
  return generate, function(op)
    local reader = readers[op.worker]
    local first = reader.keys[1]
    reader.keys = lists.filter(reader.keys, function(key)
      return op.outcome ~= "ok" or (op.result[key] or 0) < floors[key].offset
    end)
    reader.tries = reader.keys[1] == first and reader.tries + 1 or 0
  end
end

return search
