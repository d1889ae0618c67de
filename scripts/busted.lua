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

if package.preload["hearsay.world"] then
  require("sim.program.coverage").stand_in()
else -- a build of the host alone
  table.insert(arg, 1, "--exclude-tags=simulator")
end
require "busted.runner"({ standalone = false })
