-- The engine of programs in WebAssembly, which run in Node.js in virtual time.

local assets = require "sim.base.assets"
local failure = require "sim.base.failure"
local record = require "sim.engines.record"
local system = require "sim.base.system"

local OLDEST = 26 -- the oldest supported major version of Node.js

local engine = record.new({
  name = "wasm", world = { wasm = true },
  why_not = function(fault, opts)
    if fault.strikes == "threads" then
      return opts.program.source
        and "a program in WebAssembly has no threads; --native builds it with threads"
        or "only for native programs; Lua scripts and WebAssembly have no threads"
    end
  end,
})

local words -- the cached result of engine.launcher

--- Returns the command that starts engine.js in Node.js, or raises a failure. Hearsay also has a
--- program called `node`, and the version check keeps us from picking that one.
---@return string[]
function engine.launcher()
  if words then
    return words
  end
  local found = "there is none here"
  for _, name in ipairs({ "node", "nodejs" }) do
    local version = (system.run(name .. " --version") or ""):match("^v(%d+)")
    if version and tonumber(version) >= OLDEST then
      words = { name, assets.path("lua/sim/engines/wasm/engine.js") }
      break
    end
    found = version and "yours is version " .. version or found
  end
  return failure.need(words,
    ("programs in WebAssembly run in Node.js %d or newer; %s"):format(OLDEST, found))
end

return engine
