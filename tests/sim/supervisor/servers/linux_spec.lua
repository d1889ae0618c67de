-- #servers
-- Servers that need more of Linux: SIGIO, IP_PKTINFO and asynchronous I/O.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

describe("starts, survives kills and repeats:", function()
  local sh = shell.open(teardown)

  for name, load in pairs({ nginx = "--rate 20", consul = "--rate 20 --concurrency 2n",
    dqlite = "--rate 3" }) do
    local function test()
      local ran = sh:run(("%s/sim test %s/tests/sim/supervisor/servers/%s.lua %s --time-limit 10 "
        .. "--no-report "
        .. "--faults kill:n0@2-3,kill@5-6 --json"):format(sh.root, sh.root, name, load),
        { cwd = sh.folder })
      assert.equal(0, ran.status, ran.out .. ran.err)
      return json.decode(ran.out)
    end

    it(name, function()
      if name == "consul" and sh:run("command -v consul").status ~= 0 then
        return pending("skipped: Consul is not installed")
      end
      local results = test()
      assert.same({}, results.warnings)
      assert.equal(assert(results.fingerprint), test().fingerprint)
    end)
  end
end)
