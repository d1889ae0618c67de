--- Notices a node that repeats a failing request to a service without a pause, and then lets the
--- errors to that request wait. A slow reply is legal, so the verdict stays honest. But virtual
--- time would need minutes for the millions of messages of such a run.

local format = require "sim.base.format"
local value = require "sim.base.value"

local retries = {
  --- The kind of the warning.
  KIND = "endless retries",
}

local MANY = 1000 -- equal errors, at which it looks at their pace
local WITHIN_US = 2000000 -- for so many; a loop with a pause takes longer
local PER_REQUEST = 10 -- times the requests of clients meanwhile, which may each cause one
local DELAY = 0.25 -- seconds
local QUOTED = 100 -- columns

---@param body table
---@return string
local function without_id(body)
  local copy = {}
  for key, field in pairs(body) do
    copy[key] = key ~= "msg_id" and field or nil
  end
  return format.cut(value.text(copy), QUOTED)
end

--- Returns a function that takes each error of a service, and returns the seconds that it waits.
---@param world table
---@param warn fun(kind: string, node: string, text: string, summary: string)
---@return fun(service: string, src: string, body: table, reply: table): number?
function retries.watch(world, warn)
  local streaks, count = {}, 0
  return function(service, src, body, reply)
    local key = ("%s %s %s %s %s"):format(service, src, body.type, value.text(body.key),
      value.text(body.from))
    local streak = streaks[key]
    if not streak then
      streak, count = { count = 0 }, count + 1
      streaks = count % (100 * MANY) == 0 and {} or streaks -- most errors never come again
      streaks[key] = streak
    elseif streak.is_endless then
      return DELAY
    end
    streak.count = streak.count + 1
    if streak.count % MANY ~= 0 then
      return nil
    end
    local now_us, asked = world:now_us(), world:counts().clients.sent // 2
    streak.is_endless = streak.at_us and now_us - streak.at_us < WITHIN_US
      and (asked - streak.asked) * PER_REQUEST < MANY
    streak.at_us, streak.asked = now_us, asked
    if streak.is_endless then
      warn(retries.KIND, src, ("it sent %s to %s again and again, without a pause, and got error "
        .. "%d (%s) %s times. From then on each such error took %g s"):format(without_id(body),
        service, reply.code, reply.text, format.whole(streak.count), DELAY),
        ("%s retries a failing %s without a pause (%s)"):format(src, body.type, reply.text))
    end
    return nil
  end
end

return retries
