-- #servers
-- The pages of the manual that run real servers.

local isolation = dofile("tests/helpers/isolation.lua")
local manual = require "sim.cli.manual"
local page = dofile("tests/project/docs/page.lua")

describe("the page", function()
  if isolation.obstacle() then
    return pending(isolation.obstacle())
  end
  for _, entry in ipairs(manual.pages()) do
    if page.needs_servers(entry.path) then
      it(entry.path .. " shows what its commands print", function()
        assert.is_true(page.run(entry.path) > 0)
      end)
    end
  end
end)
