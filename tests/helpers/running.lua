-- A program that runs beside a spec: the spec writes to it, signals it, and waits for its output.
--
--     local running = dofile("tests/helpers/running.lua")
--     local program <close> = running.start(sh, "./node challenges/echo_1.lua")
--     program:write(line .. "\n")
--     program:expect("init_ok")

local shell = dofile("tests/helpers/shell.lua")
local system = require "system" -- comes with busted

local PATIENCE_S = 120

local Running = {}
Running.__index = Running

local running = {}

--- Standard output and standard error go into one file.
function running.start(sh, command)
  sh:write("running.out", "")
  local input = assert(io.popen(("echo $$ >%s; exec %s >>%s 2>&1"):format(
    shell.quote(sh:path("running.pid")), command, shell.quote(sh:path("running.out"))), "w"))
  return setmetatable({ sh = sh, input = input, read_bytes = 0 }, Running)
end

function Running:write(text)
  assert(self.input:write(text):flush())
end

--- Call it only after some output, so that the program has started.
function Running:signal(name)
  assert(os.execute(("kill -%s %s"):format(name, self.sh:read("running.pid"))))
end

function Running:output()
  return self.sh:read("running.out")
end

--- Waits for a pattern, and returns the output from the last match to the end of this one.
function Running:expect(pattern)
  local deadline = os.time() + PATIENCE_S
  repeat
    local output = self:output()
    local _, last = output:find(pattern, self.read_bytes + 1)
    if last then
      local first = self.read_bytes + 1
      self.read_bytes = last
      return output:sub(first, last)
    end
    system.sleep(0.01)
  until os.time() > deadline
  error(("no %q after:\n%s"):format(pattern, self:output():sub(-2000)), 2)
end

--- Ends its input, and returns its exit status.
function Running:finish()
  return select(3, self.input:close())
end

function Running:__close()
  if io.type(self.input) == "file" then
    os.execute("kill -KILL 2>/dev/null " .. self.sh:read("running.pid"))
    self.input:close()
  end
end

return running
