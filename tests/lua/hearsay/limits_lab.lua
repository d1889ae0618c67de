-- Starts a cluster as testing.start does, under limits of a node.
--
--     local nodes = limits_lab.start({ "--max-instructions", "20000" }, script, options)

local clusters = require "sim.run.cluster"
local scope = require "hearsay.scope"
local testing = require "hearsay.testing"

local limits_lab = { FEW_INSTRUCTIONS = { "--max-instructions", "20000" } }

function limits_lab.start(limits, script, options)
  local new = clusters.new
  local _ <close> = scope.on_exit(function() clusters.new = new end)
  function clusters.new(given)
    given.limits = limits
    return new(given)
  end
  return (testing.start(script, options))
end

return limits_lab
