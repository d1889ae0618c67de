--- Checks that every echo came back as it was sent.
-- @module sim.checkers.echo

local value = require "sim.base.value"

local echo = {}

local LISTED = 48 -- the maximum number of wrong echoes that the results list

--- Judges a history. As in Maelstrom, an echo that the node refuses is wrong, but an unanswered
--- echo is not.
---
--- There are two exceptions. The policy "hearsay" allows any refusal, since a server that is down
--- refuses connections. A run on real machines or with a deployment allows error 11 (temporarily
--- unavailable), since a host sends that error while its program stops or is down.
---@param history table[] the operations. An "echo" has the sent text in `value` and the reply in
---   `result`; other operations are ignored
---@param opts {policy: sim.PolicyName?, live: table?, from: string[]?}?
---@return table # the results. `errors` lists up to 48 wrong echoes, `error-count` counts all wrong
---   echoes, and `unanswered-count` counts the echoes without any reply
function echo.check(history, opts)
  opts = opts or {}
  local wrong, unanswered, errors = 0, 0, value.array({})
  for _, op in ipairs(history) do
    if op.f == "echo" then
      if op.outcome ~= "ok" and (not op.error or op.error.name == "timeout") then
        unanswered = unanswered + 1
      end
      local may_refuse = opts.policy == "hearsay"
        or (opts.live or opts.from) and op.error and op.error.name == "temporarily_unavailable"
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
