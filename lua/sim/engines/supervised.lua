-- The engine of native programs in virtual time, which run under the supervisor
-- (core/sim/supervisor).

local assets = require "sim.base.assets"
local bundle = require "hearsay.bundle"
local failure = require "sim.base.failure"
local kinds = require "sim.base.kinds"
local program = require "cli.program"
local record = require "sim.engines.record"
local system = require "sim.base.system"

---@class sim.SupervisedEngine: sim.Engine
local engine = record.new({
  name = "supervised", is_process = true, world = { native = true },
  is_exact = false, -- a program may read a real file that changes
})

local HAS_SUPERVISOR = { ["Linux x86_64"] = true, ["Linux aarch64"] = true }

local words, obstacle -- the cached result of engine.find

--- Returns a message that explains why this build of Hearsay has no supervisor, and what to do.
---@param machine string the output of `uname -sm`
---@return string
function engine.why_absent(machine)
  if HAS_SUPERVISOR[machine] then
    return "this build has no supervisor; type make"
  end
  if machine:find("^Darwin") then
    return ("that needs Linux, and this is macOS; run Hearsay in a Linux container (%s help "
      .. "install has the command), or use a language that builds for WebAssembly")
      :format(program.sim)
  end
  return ("that needs Linux on x86-64 or arm64, and this is %s; use such a machine, or a language "
    .. "that builds for WebAssembly"):format((machine:gsub(" ", " on ", 1)))
end

-- Locates the supervisor and checks that it works here. It is a separate file in a source tree, and
-- built into the single `hearsay` executable.
local function find_supervisor()
  local machine = system.run("uname -sm") or "another system"
  local path = assets.path("build/native/supervisor")
  local start, check = "--", " --check"
  if bundle.is_embedded and HAS_SUPERVISOR[machine] then
    path, start, check = bundle.executable, "--supervise", " --supervise"
  end
  if not path then
    return nil, engine.why_absent(machine)
  end
  local output, why = system.run(kinds.quote(path) .. check)
  if output then
    engine.warning = output ~= "" and "a run may not repeat: " .. output or nil
    return { path, start }
  end
  return nil, why ~= "" and why or "this system kills the supervisor process; in Docker, add "
    .. "--security-opt seccomp=unconfined"
end

--- Returns the two arguments that start the supervisor. If it cannot run here, returns nil and a
--- message that says why and what would help.
---@return string[]?, string?
function engine.find()
  if not words and not obstacle then
    words, obstacle = find_supervisor()
  end
  return words, obstacle and "native programs cannot run in virtual time here: " .. obstacle
end

---@return string[]
function engine.launcher()
  return failure.need(engine.find())
end

return engine
