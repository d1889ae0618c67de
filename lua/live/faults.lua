--- Injects the faults that `./sim test --live` requests from a host. The host refuses them unless
-- it runs with --allow-faults.
-- @module live.faults

local errors = require "hearsay.errors"

---@type table<string, fun(host: table, body: table, reply: string?): boolean?, string?>
local actions = {}

--- Kills the program without warning.
function actions.live_kill(host)
  host.program.child:kill()
end

--- Starts the program again, unless it is running.
function actions.live_start(host)
  if not host.program.child.process then
    return host.program:start()
  end
end

--- Restarts the program with an empty data folder, and ends all faults. live.relay sends the reply
--- once the program has answered init.
function actions.live_reset(host, _, reply)
  host.program.child:kill()
  host.cuts, host.reset_reply = {}, reply
  host.folder:empty()
  host.keeper:forget()
  return host.program:start()
end

---@param is_paused boolean
---@return fun(host: table)
local function pauser(is_paused)
  return function(host)
    if host.program.child.process then
      host.program.child.process:pause(is_paused)
    end
  end
end

actions.live_pause, actions.live_resume = pauser(true), pauser(false)

--- Drops all messages from the node `body.from`. Cuts add up, and each live_mend undoes one cut.
function actions.live_cut(host, body)
  host.cuts[body.from] = (host.cuts[body.from] or 0) + 1
end

function actions.live_mend(host, body)
  local left = (host.cuts[body.from] or 1) - 1
  host.cuts[body.from] = left > 0 and left or nil
end

local faults = {}

--- Handles a request for a fault.
---@param host table see live.host
---@param body table
---@param reply string? the client that sent the request
---@return table? answer nil while a live_reset is under way, whose reply is sent later
function faults.obey(host, body, reply)
  if not actions[body.type] then
    return errors.body(errors.new("not_supported", "a host has no " .. body.type))
  elseif not host.opts.allow_faults then
    return errors.body(errors.new("not_supported", host.id .. " runs without --allow-faults"))
  elseif (body.type == "live_cut" or body.type == "live_mend") and type(body.from) ~= "string" then
    return errors.body(errors.new("malformed_request", body.type .. ': expected "from", an id'))
  end
  host.log:say(("simulator: %s%s"):format(body.type:sub(#"live_" + 1),
    body.from and " messages from " .. tostring(body.from) or ""))
  local _, why = actions[body.type](host, body, reply)
  if why then
    return errors.body(errors.new("temporarily_unavailable", why))
  end
  return not host.reset_reply and { type = body.type .. "_ok" } or nil
end

return faults
