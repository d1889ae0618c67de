--- Reads a stored run in format 1. Its run.json had fewer fields, some under other names, and
--- results.json held the rest. The history and the journal have not changed since.
-- @module sim.store.format_1

local json = require "hearsay.json"
local schema = require "sim.base.schema"

local any, integer = schema.any, schema.integer

local COUNTS = schema.object({ ["send-count"] = integer, ["recv-count"] = integer }, nil, any)
local META = schema.object({ ["duration-us"] = integer,
  faults = schema.list(schema.object({ ["from-us"] = integer, ["to-us"] = integer }, nil, any)),
}, nil, any)
local RESULTS = schema.object({
  ["start-us"] = integer,
  net = schema.object({ clients = COUNTS, servers = COUNTS }, nil, any),
  exceptions = schema.object({ exceptions = schema.list(any) }, nil, any),
}, nil, any)

local format_1 = {}

---@param net table the entry net.clients or net.servers of results.json
---@return {sent: integer, received: integer}
local function counts_of(net)
  return { sent = net["send-count"], received = net["recv-count"] }
end

--- Upgrades the content of run.json in place, by adding the fields of the current format.
---@param run table the content of run.json
---@param results table the content of results.json
---@return string? # an error message that names the damaged file; nil on success
function format_1.upgrade(run, results)
  local why = META(run)
  if why then
    return "run.json: " .. why
  end
  why = RESULTS(results)
  if why then
    return "results.json: " .. why
  end
  local net = results.net
  run.counts = { clients = counts_of(net.clients), servers = counts_of(net.servers),
    longest = net.servers["longest-line"] }
  run.start_us, run.duration_us = results["start-us"], run["duration-us"]
  run.problems, run.warnings = results.exceptions.exceptions, json.array({})
  run.fingerprint, run.interrupted = results.fingerprint, results.interrupted
  for _, fault in ipairs(run.faults) do
    fault.from_us, fault.to_us = fault["from-us"], fault["to-us"]
    fault["from-us"], fault["to-us"] = nil, nil
  end
  return nil
end

return format_1
