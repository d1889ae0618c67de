-- A command loads only the modules that it needs, since loading is most of a short run's time.

local shell = dofile("tests/helpers/shell.lua")

describe("a test of a script", function()
  local sh = shell.open(teardown)

  it("loads no code for servers, other languages, other workloads' checkers or searches", function()
    local ran = sh:run("./node --lua " .. sh:write("modules.lua", ([[
      assert(require("sim.main")("test", "challenges/echo_1.lua", "--time-limit", "1", "--store",
        %q) == 0)
      for name in pairs(package.loaded) do io.stderr:write(" ", name, " \n") end
    ]]):format(sh:path("store"))))
    assert.equal(0, ran.status, ran.err)
    assert.matches(" sim.checkers.echo ", ran.err, 1, true)
    for _, name in ipairs({ "run.servers", "server.file", "program.languages",
      "program.find.search", "shrink", "calibration",
      "checkers.txn", "checkers.linearizable", "checkers.kafka", "checkers.set_full", "explore",
      "cli.help" }) do
      assert.not_matches(" sim." .. name .. " ", ran.err, 1, true)
    end
  end)
end)
