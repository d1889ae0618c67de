--- Lets the operations of servers overlap. Computing takes no virtual time, so without a latency
--- each client would finish its transaction before the next one begins.

local randoms = require "hearsay.random"
local targets = require "sim.nemesis.targets"

local dense = {}

local LATENCIES = { false, 1, 5, 20 } -- milliseconds

--- Draws the options of a short seed with hundreds of operations a second, on few keys; nil if it
--- is of another style. It has no faults, which would only keep operations from meeting.
---@param opts sim.Description
---@param seed integer
---@return sim.Changes?
function dense.draw(opts, seed)
  local is_alone = not opts.nodes[2] -- then it has no leader to lose
  if not opts.engine.server or not (seed % 5 == 3 or is_alone and seed % 5 == 2) then
    return nil
  end
  local random = randoms.stream(seed, "dense")
  return { rate = is_alone and 300 or 200, ["time-limit"] = is_alone and 3 or 1,
    ["node-count"] = #opts.nodes, concurrency = { count = math.max(10, #opts.nodes) },
    ["client-latency"] = targets.pick(random, { 2, 5 }), latency = 1,
    ["latency-dist"] = opts.roles and "exponential",
    ["key-count"] = targets.pick(random, { 3, 8, 8 }),
    ["max-writes-per-key"] = targets.pick(random, { 3, 3, false }) or nil, -- more keys are new
    contention = targets.pick(random, { false, 0.3 }) or nil }
end

--- Draws --client-latency for any other seed of a server.
---@param seed integer
---@return number?
function dense.client_latency(seed)
  return targets.pick(randoms.stream(seed, "client latency"), LATENCIES) or nil
end

return dense
