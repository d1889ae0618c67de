-- A helper for busted that prints each test that is too slow for `make test`: make test-times.
-- It counts the processor time of the programs that a test runs too, which it reads from /proc.

local busted = require "busted"

local LIMIT_S = 0.25
local TICKS_A_SECOND = 100

---@return number seconds of this process, and of the children that it has waited for
local function processor_time()
  local file <close> = assert(io.open("/proc/self/stat"))
  local fields = {}
  for field in file:read("a"):match("%) (.*)"):gmatch("%S+") do
    table.insert(fields, field)
  end
  local user, system, childrens_user, childrens_system = table.unpack(fields, 12, 15)
  return (user + system + childrens_user + childrens_system) / TICKS_A_SECOND
end

local began = 0

busted.subscribe({ "test", "start" }, function()
  began = processor_time()
  return nil, true
end)

busted.subscribe({ "test", "end" }, function(test)
  local seconds = processor_time() - began
  if seconds > LIMIT_S then
    print(("\n%5.2f s %s:%d: %s"):format(seconds, test.trace.short_src, test.trace.currentline,
      test.name))
  end
  return nil, true
end)
