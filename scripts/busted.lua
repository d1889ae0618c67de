-- Runs busted in the interpreter mode of ./node, where the specs find our C
-- modules: ./node --lua scripts/busted.lua [options] [files]
-- Debian's own `busted` command runs under Lua 5.1, which cannot load those modules.

-- After a failure busted would close the state itself, which LeakSanitizer takes for a leak.
local exit = os.exit
rawset(os, "exit", function(status) exit(status) end)

-- Busted follows links, so in our folder `tests` it would find some specs twice.
for i = #arg, 1, -1 do
  if arg[i]:find("^%.?/?tests/?$") then
    table.remove(arg, i)
    local specs <close> = assert(io.popen("find tests -name '*_spec.lua' | LC_ALL=C sort -r"))
    for path in specs:lines() do
      table.insert(arg, i, path)
    end
  end
end

-- Busted takes a traceback wherever a spec defines a test, and shows only its file and line. Lua
-- searches all loaded modules for the name of each frame, which took a tenth of `make test`.
local function skip_tracebacks_of_definitions(busted)
  local get_trace, traceback = busted.getTrace, debug.traceback
  function busted.getTrace(element, level, message)
    local caller = debug.getinfo(2, "f").func
    for _, define in pairs(busted.executors) do
      if caller == define then
        rawset(debug, "traceback", function() return "" end)
        local trace = get_trace(element, level + 1, message)
        rawset(debug, "traceback", traceback)
        return trace
      end
    end
    return get_trace(element, level, message)
  end
  return busted
end

local new_busted = require "busted.core"
package.loaded["busted.core"] = function() return skip_tracebacks_of_definitions(new_busted()) end

if package.preload["hearsay.world"] then
  require("sim.program.coverage").stand_in()
else -- a build of the host alone
  table.insert(arg, 1, "--exclude-tags=simulator")
end
require "busted.runner"({ standalone = false })
