--- Keeps the options and functions that hearsay.gossip and its policies had in release 94863cd.
-- @module hearsay.compat.gossip

local node = require "hearsay"
local rename = require "hearsay.compat.rename"
local sorted = require "hearsay.sorted"

---@type table<string, any>
local old = { POSITIVE = { above = 0 } }

--- Checks the options of a script's own policy, and fills in its defaults.
---@param options table
---@param defaults table<string, number>
---@param limits? table<string, { above: number?, below: number? }> exclusive bounds for each
---   option. No option may be negative
---@return table<string, number>
function old.parameters(options, defaults, limits)
  local parameters = rename(defaults, {})
  for name, value in pairs(rename(options, { policy = false })) do
    if defaults[name] == nil then
      error(("gossip.start: policy %q has no parameter %q; it has: %s")
        :format(options.policy, name, table.concat(sorted.keys(defaults), ", ")), 3)
    end
    local limit = limits and limits[name] or {}
    local above, below = limit.above or -1, limit.below or math.huge
    if type(value) ~= "number" or value < 0 or not (value > above and value < below) then
      error(("gossip.start: %s must be a number %s%s, not %s"):format(name,
        limit.above and "above " .. limit.above or "from 0",
        limit.below and " and below " .. limit.below or "", tostring(value)), 3)
    end
    parameters[name] = value
  end
  return parameters
end

for policy, names in pairs({
  batch = { resend = "retry" },
  push_pull = { interval = "window" },
  anti_entropy = { interval = "window" },
  plumtree = { lazy = "window", patience = "timeout", resend = "retry" },
}) do
  old[policy] = function(start, options)
    return start(rename(options, names))
  end
end

--- Starts the policy `direct` with its old options. If the option `backup` is above 0, this also
--- runs the policy anti_entropy on the same values, with a window of `backup` seconds.
---@param start fun(options: table): table
---@param options table
---@return table spread
function old.direct(start, options)
  local backup = old.parameters({ backup = options.backup }, { backup = 0 }).backup
  local spread = start(rename(options, { resend = "retry", backup = false }))
  if backup > 0 then
    require("hearsay.gossip.anti_entropy").start({ window = backup, values = spread.values })
  end
  return spread
end

--- Starts the policy `hub` with its old options. `patience` sets today's `timeout`, but is measured
--- in windows instead of seconds. With `keepalive`, the hub sends a message to any leaf to which it
--- has sent nothing for that many seconds.
---@param start fun(options: table): table
---@param options table
---@return table spread
function old.hub(start, options)
  local given = old.parameters(
    { window = options.window, patience = options.patience, keepalive = options.keepalive },
    { window = 0.3, patience = 3, keepalive = 10 },
    { window = old.POSITIVE, keepalive = old.POSITIVE })
  local today = rename(options, { patience = false, keepalive = false })
  today.timeout = today.timeout or math.max(given.patience, 1) * given.window
  local spread = start(today)
  node.on_init(function()
    node.every(given.window, function()
      for _, id in ipairs(spread.hub == spread.here and node.peers or {}) do
        if node.all_started() and node.now() - spread.links[id].sent_at >= given.keepalive then
          spread:send(spread.links[id])
        end
      end
    end)
  end)
  return spread
end

return old
