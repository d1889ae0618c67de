--- Implements --adversary. The adversary watches the messages that nodes send, and decides what
--- happens to them.
---
--- It knows no protocol. It tells messages apart by their "shape", a hash of features such as their
--- type and field names (core/sim/network/shape.h). Each of its decisions is an ordinary fault with
--- a time and nodes, so --faults can repeat it and the shrinker can remove it.

local faults = require "sim.nemesis.faults"
local injectors = require "sim.nemesis.adversary.injector"
local messages = require "sim.nemesis.adversary.messages"
local nodes = require "sim.nemesis.adversary.nodes"
local tap = require "sim.nemesis.tap"
local traffic = require "sim.nemesis.adversary.traffic"

local adversary = {
  --- The names of the built-in faults that an adversary can use.
  names = faults.ranked(function(fault) return fault.adversary end),
}

--- Loads a custom fault for --adversary. Returns the fault, or nil and an error message.
---@param path string
---@return sim.Fault?, string?
function adversary.load(path)
  local fault, why = faults.load(path)
  if fault and not fault.adversary then
    return nil, path .. ": expected a fault with adversary, the name of its role"
  end
  return fault, why
end

--- Starts the adversary, which watches messages and injects faults until the load ends or it
--- reaches its limit of faults.
---@param cluster table see sim.run.cluster
---@param opts sim.Description
---@param switch sim.Switch
function adversary.start(cluster, opts, switch)
  local injector = injectors.new(cluster, opts, switch)
  local seen = traffic.new(cluster.nodes, injector)
  local moves = { messages.new(injector), nodes.new(injector) }
  tap.listen(cluster, function(sent)
    if not injector:may_inject() then
      return false
    end
    for _, message in ipairs(seen:study(sent)) do
      for _, move in ipairs(moves) do
        move:consider(message)
      end
    end
    return true
  end)
end

return adversary
