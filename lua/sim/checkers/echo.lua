--- Checks that every echo came back as it was sent.
-- @module sim.checkers.echo

local value = require "sim.base.value"

local echo = {}

local LISTED = 48 -- the maximum number of wrong echoes that the results list

--- Judges a history. As in Maelstrom, a refused echo counts as wrong, and an unanswered echo does
--- not. Under the policy "hearsay" a refusal is allowed, since a server that is down refuses
--- connections. On real machines error 11 is allowed, since a host sends it while its program is
--- down.
---@param history table[] only "echo" operations count; `value` was sent, and `result` came back
---@param opts {policy: sim.PolicyName?, live: table?}?
---@return table # `errors`, up to 48 wrong echoes: `expected`, `outcome`, and `received` or the
---   name of the `error`; error-count; unanswered-count, the echoes without any reply
function echo.check(history, opts)
  opts = opts or {}
  local wrong, unanswered, errors = 0, 0, value.array({})
  for _, op in ipairs(history) do
    if op.f == "echo" then
      if op.outcome ~= "ok" and (not op.error or op.error.name == "timeout") then
        unanswered = unanswered + 1
      end
      local may_refuse = opts.policy == "hearsay"
        or opts.live and op.error and op.error.name == "temporarily_unavailable"
      if op.outcome == "fail" and not may_refuse
        or op.outcome == "ok" and not value.equal(op.value, op.result) then
        wrong = wrong + 1
        if wrong <= LISTED then
          errors[wrong] = {
            expected = op.value, received = op.result, outcome = op.outcome,
            error = op.error and op.error.name,
            node = op.node, process = op.process, time = op.invoke_us * 1000,
          }
        end
      end
    end
  end
  return { ["valid?"] = wrong == 0, ["error-count"] = wrong, ["unanswered-count"] = unanswered,
    errors = errors }
end

return echo
