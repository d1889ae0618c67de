-- #slow
-- The bugs of `make test-planted-bugs` still fit the code, and explore finds a sample of them.

local json = require "hearsay.json"
local plant = dofile("tests/sim/findings/planted/plant.lua")
local shell = dofile("tests/helpers/shell.lua")

describe("a planted bug", function()
  local bugs = dofile("tests/sim/findings/planted/bugs.lua")

  for _, bug in ipairs(bugs) do
    it("fits the code: " .. bug.name, function()
      for path, content in pairs(plant.contents(bug)) do
        assert(load((content:gsub("^#[^\n]*", "")), "@" .. path))
      end
    end)
  end

  it("is found, with a command that shows it", function()
    local sh = shell.open(finally)
    plant.copy(sh)
    for _, bug in ipairs(bugs) do
      if bug.name:find("^r16") or bug.name:find("^o01") then
        plant.with(sh, bug, function()
          local ran = sh:run("./sim explore --json --seeds 100 " .. bug.arguments,
            { cwd = sh.folder })
          local shrunk = json.decode(ran.out).failures[1].shrunk
          assert.is_true(shrunk.faults <= 6)
          assert.equal(1, sh:run(shrunk.command, { cwd = sh.folder }).status)
        end)
      end
    end
  end)
end)
