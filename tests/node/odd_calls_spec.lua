-- No function in C crashes the program, whatever its arguments, inside a node or outside.
-- SEEDS=500 searches longer.

local shell = dofile("tests/helpers/shell.lua")

local SEEDS, CALLS = tonumber(os.getenv("SEEDS")) or 2, 5000
local INPUT = '{"src":"c1","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0",'
  .. '"node_ids":["n0","n1"]}}\n{"src":"c1","dest":"n0","body":{"type":"go"}}\n'

describe("odd calls", function()
  local sh = shell.open(teardown)

  for _, mode in ipairs({ "--lua", "--data data" }) do
    it("raise or succeed: ./node " .. mode, function()
      for seed = 1, SEEDS do
        local root = shell.quote(sh.root)
        local ran = sh:run(("rm -rf data; %s/node --seed %d %s %s/tests/lua/fixtures/odd_calls.lua "
          .. "%d >/dev/null"):format(root, seed, mode, root, CALLS),
          { cwd = sh.folder, input = INPUT })
        local succeeded = tonumber(ran.err:match("\ndone: %d+ calls, (%d+) succeeded\n"))
        assert(ran.status == 0 and succeeded and succeeded > CALLS / 20,
          ("seed %d: status %d: %s"):format(seed, ran.status, ran.err:sub(-2000)))
      end
    end)
  end

  it("cannot close a world within its run, or overflow its clock #simulator", function()
    local world <close> = require("hearsay.world").new({ seed = 1 })
    world:after(0, function()
      local _ <close> = world
    end)
    assert.error_matches(function() world:run(1) end, "cannot be closed from within its run")
    assert.error_matches(function()
      for _ = 1, 10000 do
        world:run(1e9)
      end
    end, "the clock has reached its end")
  end)

  it("cannot ask a sweep for any number of threads #simulator", function()
    assert.error_matches(function()
      require("hearsay.machine").sweep({ first = 1, count = 1, threads = 1 << 31 }, print)
    end, "expected at most 4096")
  end)

  it("for ids raise outside a node", function()
    for _, name in ipairs({ "counter", "flake", "uuid7" }) do
      assert.error_matches(require("hearsay.ids")[name], "ids need the node's id")
    end
  end)
end)
