--- Workload echo: a node returns what it was sent.
-- @module sim.workloads.echo

local examples = require "sim.base.examples"
local format = require "sim.base.format"
local schema = require "sim.base.schema"

local echo = {
  operations = {
    echo = {
      value = schema.any,
      request = function(text) return { echo = text } end,
      reply = { echo = schema.any },
    },
  },
  at_random = true,
  check = require("sim.checkers.echo").check,
  checks_probes = true,
}

function echo.generator(_, random)
  return function()
    return "echo", "Please echo " .. random:upto(128) - 1
  end
end

echo.words = {
  good = function(_, run)
    local others = run and run.results.stats.count - run.results.stats["ok-count"] or 0
    return others == 0 and "every echo came back as it was sent"
      or ("no echo came back wrong; %s did not come back"):format(format.whole(others))
  end,
  bad = function(result, wrong)
    wrong[#wrong + 1] = format.count(result["error-count"], "echo", "echoes") .. " wrong"
  end,
  explain = function(result, page)
    examples(page, "Wrong", result.errors, function(wrong)
      return ("%s got %s at %s and %s."):format(wrong.node, format.short(wrong.expected),
        format.seconds(wrong.time), wrong.error and "answered with the error " .. wrong.error
          or "replied " .. format.short(wrong.received))
    end)
  end,
}

return echo
