--- Validates what a stored run says about how its values spread: the statistics, and the data from
--- which the report draws them.
-- @module sim.spread.schema

local schema = require "sim.base.schema"

local spread_schema = {}

local integer, list, text = schema.integer, schema.list, schema.text

---@param v any
---@param path string
---@return string?
local function number(v, path)
  return (type(v) ~= "number" or v < 0) and path .. " is not a non-negative number" or nil
end

local QUANTILES = schema.map(number)
local LOAD = schema.object({ busiest = number, median = number, node = text })
local OR_NEVER = schema.either(integer, schema.exactly(false), "a whole number or false")

local WAIT = schema.object({ node = text, ms = number }, {
  ["ended-by"] = text, type = text, line = integer, file = text, ["set-ms"] = number,
  ["earlier-ms"] = number, ["in-a-row"] = schema.boolean, count = integer,
}, schema.any)
local DELAY = schema.object({
  value = integer, origin = text, ["last-node"] = text, hops = integer, ["missed-nodes"] = integer,
  ["total-ms"] = number, ["network-ms"] = number, ["waiting-ms"] = number, ["dropped-ms"] = number,
}, { waits = list(WAIT) }, schema.any)
local MESSAGE_TYPE = schema.object({ route = text, sent = number, undelivered = number }, {
  type = text, new = number, resent = number, ["sent-back"] = number, duplicate = number,
  ["without-values"] = number, ["resent-after-ms"] = number,
}, schema.any)
local JOURNEY = schema.object({
  value = integer, origin = integer, last = integer, missed = integer, start_us = schema.number,
  times = list(OR_NEVER), senders = list(OR_NEVER),
  hops = list(schema.object({ from = integer, to = integer, waiting_us = integer,
    dropped_us = integer, network_us = integer })),
}, {}, schema.any)

local FIGURES = schema.object({
  ["value-count"] = integer, ["node-messages"] = LOAD, ["node-bytes"] = LOAD,
}, {
  ["half-ms"] = QUANTILES, ["p99-ms"] = QUANTILES, ["all-ms"] = QUANTILES, hops = QUANTILES,
  redundancy = number, ["redundancy-by-value"] = QUANTILES, ["bytes-per-value"] = number,
  ["messages-per-value"] = number, ["mean-ms"] = number, ["shown-fraction"] = number,
  ["reached-fraction"] = number, ["incomplete-count"] = integer, ["chosen-graph"] = text,
  graph = schema.object({ name = text, links = integer },
    { ["is-given"] = schema.exactly(true), ["leaves-chosen"] = schema.exactly(true) }),
  policy = schema.object({ name = text }, { asked = text, unused = list(text), caveat = text }),
  ["time-breakdown"] = schema.object({ typical = DELAY, slowest = DELAY }),
  ["message-types"] = list(MESSAGE_TYPE), untraced = text, ["round-trip-ms"] = number,
}, schema.any)

---@param v any
---@param path string
---@return string? problem
function spread_schema.figures(v, path)
  return FIGURES(v, path)
    or (v.hops and not (v["incomplete-count"] and v["reached-fraction"])
      or v["value-count"] ~= 0 and not v["bytes-per-value"]) and path .. " is incomplete" or nil
end

spread_schema.picture = schema.object({}, {
  loads = list(schema.tuple(integer, integer, integer, integer)), links = list(integer),
  curves = list(schema.object({ name = text, value = integer, steps = integer,
    points = list(number) })),
  way = schema.object({ value = integer, origin = integer, times = list(OR_NEVER),
    senders = list(OR_NEVER) }),
  journeys = schema.object({ typical = JOURNEY, slowest = JOURNEY }),
  regions = list(text), region_of = list(integer), neighbours = schema.map(list(text)),
  chosen_neighbours = schema.map(list(text)),
}, schema.any)

--- Returns an error text if a stored run's drawing data refers to a node or region that does not
--- exist, or lacks a node's region.
---@param picture? table
---@param count integer the number of nodes
---@return string? problem
function spread_schema.misfit(picture, count)
  picture = picture or {}
  for _, field in ipairs({ "links", "region_of" }) do
    local max = field == "links" and count or #(picture.regions or {})
    for _, place in ipairs(picture[field] or {}) do
      if place < 1 or place > max then
        return ("picture.%s has %d, not an index from 1 to %d"):format(field, place, max)
      end
    end
  end
  return picture.region_of and #picture.region_of ~= count
    and "picture.region_of does not have a region for each node" or nil
end

return spread_schema
