-- Real nodes have a disk, so each of our scripts must start and restart with one.

local shell = dofile("tests/helpers/shell.lua")
local testing = require "hearsay.testing"

local SCRIPTS = shell.lines(shell.output("ls challenges/*.lua challenges/variants/*.lua"))
local REFUSES_A_DISK = "challenges/kafka_5c.lua" -- it would give out offsets again

describe("on a disk", function()
  for _, path in ipairs(SCRIPTS) do
    if path ~= REFUSES_A_DISK then
      it(path .. " starts and restarts without an error", function()
        local nodes = testing.start(path, { nodes = 3, disk = true })
        nodes:restart("n0")
        nodes:run(1)
        assert.not_matches("hearsay: error", nodes:log("n0"))
      end)
    end
  end
end)
