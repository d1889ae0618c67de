-- #full
-- One small run on each engine. Their own specs are among the slow ones.

local json = require "hearsay.json"
local native = dofile("tests/sim/supervisor/native/lab.lua")
local shell = dofile("tests/helpers/shell.lua")

describe("each engine", function()
  local sh = shell.open()
  local servers = dofile("tests/live/lab.lua")(sh)

  teardown(function()
    servers.close()
    sh:close()
  end)

  local function passes(arguments)
    local ran = sh:run(("./sim test %s --rate 40 --time-limit 0.5 --no-report --json --store %s")
      :format(arguments, sh:path("store")))
    assert.equal(0, ran.status, ran.err .. ran.out)
    local results = json.decode(ran.out)
    assert.is_true(results.stats["ok-count"] > 0)
    return results
  end

  it("runs a script in virtual time", function()
    assert.is_string(passes("challenges/g_counter_4.lua -w g-counter --node-count 2").fingerprint)
  end)

  it("runs processes in real time", function()
    assert.is_nil(passes("challenges/echo_1.lua --node-count 2 --real-time").fingerprint)
  end)

  it("runs a native program under the supervisor", function()
    if native.obstacle() then
      return pending(native.obstacle())
    end
    assert.is_string(
      passes("tests/sim/programs/counter.c -w g-counter --node-count 2 --native").fingerprint)
  end)

  it("runs WebAssembly", function()
    if not native.can("node --version && echo 'int main(void) {}' | "
      .. "clang --target=wasm32-wasi -x c - -o /dev/null") then
      return pending("skipped: it needs Node.js, and clang with wasi-libc")
    end
    assert.is_string(
      passes("tests/sim/programs/counter.c -w g-counter --node-count 2 --wasm").fingerprint)
  end)

  it("runs a cluster over NATS", function()
    if not native.can("[ -x live ] && command -v nats-server") then
      return pending("skipped: there is no ./live or no nats-server")
    end
    local url = servers.serve("server", "-js -sd " .. sh:path("values")).url
    servers.spawn(("./live node --nats %s --cluster one --nodes 1 --allow-faults -- "
      .. "./node challenges/echo_1.lua"):format(url), "node.out")
    servers.await("the start of the node", function()
      return sh:run(("./live ask --nats %s --cluster one n0 '{\"type\": \"live_status\"}'")
        :format(url)).out:find('"is_ready":true')
    end)
    passes(("-w echo --live %s/one"):format(url))

    local workload = sh:write("mailing.lua", [[
      local w = dofile("lua/sim/workloads/echo.lua")
      w.services = { require("sim.workloads").service("mailer", {}, print) }
      return w]])
    local logged = sh:read("node.out")
    local ran = sh:run(("./sim test -w %s --live %s/one"):format(workload, url))
    assert.equal(254, ran.status)
    assert.matches("declares the service mailer, which a live cluster cannot reach", ran.err)
    assert.matches("reset", logged)
    assert.equal(logged, sh:read("node.out")) -- the refusal comes before another reset
  end)
end)
