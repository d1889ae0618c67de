--- Workload echo: a node returns what it was sent.
-- @module sim.workloads.echo

local examples = require "sim.show.examples"
local format = require "sim.show.format"
local schema = require "sim.schema"
local value = require "sim.checkers.value"

local echo = {
  operations = {
    echo = {
      value = schema.any,
      request = function(text) return { echo = text } end,
      reply = { echo = schema.any },
    },
  },
  at_random = true,
}

local LISTED = 48 -- wrong echoes in the results

function echo.generator(_, random)
  return function()
    return "echo", "Please echo " .. random:upto(128) - 1
  end
end

--- Judges a history. As in Maelstrom, a refused echo counts as wrong, and one without a reply does
-- not.
-- @tparam {operation,...} history
-- @treturn table `errors`, up to 48 wrong echoes: `expected`, and `received` or the name of the
--   `error`; error-count
function echo.check(history)
  local wrong, errors = 0, value.array({})
  for _, op in ipairs(history) do
    if op.outcome == "fail" or op.outcome == "ok" and not value.equal(op.value, op.result) then
      wrong = wrong + 1
      errors[#errors + 1] = wrong <= LISTED and {
        expected = op.value, received = op.result, error = op.error and op.error.name,
        node = op.node, process = op.process, time = op.invoke_us * 1000,
      } or nil
    end
  end
  return { ["valid?"] = wrong == 0, ["error-count"] = wrong, errors = errors }
end

echo.words = {
  good = function()
    return "every echo came back as it was sent"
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
