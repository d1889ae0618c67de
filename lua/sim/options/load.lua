--- Implements --load: an explicit list of operations that replaces the workload's generated load.
--
--     --load '[[0.5,0,"write",{"key":1,"value":4}],[0.75,2,"read",{"key":1}]]'
--
-- Each operation is [seconds, client, name, value]. Client i talks to node i mod n. An operation
-- waits while its client is busy.

local format = require "sim.base.format"
local json = require "hearsay.json"
local value = require "sim.base.value"
local workloads = require "sim.workloads"

---@class sim.Request
---@field time_us integer microseconds since the load began
---@field worker integer the number of the client, from 0
---@field f string
---@field value any

local load = {}

local HINT = 'expected a JSON list of [seconds, client, name, value], such as [[0.5,0,"read"]]'
local NO_FILE = ', and not the name of a file. To pass a file, write --load "$(cat FILE)"'

--- Parses the value of --load.
---@param text string
---@return sim.Request[]? requests
---@return string? hint
function load.parse(text)
  local list, requests = json.decode(text, false, true), {}
  if not json.is_array(list) then
    return nil, text:find("^%s*[%[{]") and HINT or HINT .. NO_FILE
  end
  for i, item in ipairs(list) do
    if not json.is_array(item) or #item > 4 or type(item[1]) ~= "number" or item[1] < 0
      or item[1] > 1e9 or math.type(item[2]) ~= "integer" or item[2] < 0
      or type(item[3]) ~= "string" then
      return nil, HINT
    end
    requests[i] = { time_us = math.floor(item[1] * 1e6 + 0.5), worker = item[2], f = item[3],
      value = item[4] }
  end
  return requests
end

--- Formats a list of operations as the value of --load.
---@param requests sim.Request[]
---@return string
function load.format(requests)
  local texts = {}
  for i, request in ipairs(requests) do
    texts[i] = ("[%s,%d,%s%s]"):format(format.exact_seconds(request.time_us), request.worker,
      value.text(request.f), request.value == nil and "" or "," .. value.text(request.value))
  end
  return "[" .. table.concat(texts, ",") .. "]"
end

--- Returns why the operations of --load do not suit a run, or nil if they do.
---@param opts sim.Description
---@param rules table the workload
---@return string?
function load.why_not(opts, rules)
  for i, request in ipairs(opts.load) do
    local why = workloads.fault(rules, request) or request.worker >= opts.concurrency
      and ("there is no client %d with --concurrency %d"):format(request.worker, opts.concurrency)
    if why then
      return ("--load: operation %d: %s"):format(i, why)
    end
  end
end

return load
