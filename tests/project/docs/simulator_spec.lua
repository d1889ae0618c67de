-- #full
-- The simulator's pages: the examples of each page in lua/docs print what it shows.

local faults = require "sim.nemesis.faults"
local isolation = dofile("tests/helpers/isolation.lua")
local page = dofile("tests/project/docs/page.lua")
local shell = dofile("tests/helpers/shell.lua")

-- tutorial_spec.lua and the specs of tests/live run these pages.
local RUN_ELSEWHERE = { ["lua/docs/clusters.md"] = true, ["lua/docs/testing.md"] = true,
  ["lua/docs/tutorial.md"] = true }

local function shows_output(path)
  local previous
  for _, block in ipairs(page.blocks(shell.read(path))) do
    if previous == "sh" and block.language == "" then
      return true
    end
    previous = block.language
  end
  return false
end

describe("the simulator's page", function()
  for _, path in ipairs(shell.lines(shell.output("ls lua/docs/*.md"))) do
    if shows_output(path) and not page.needs_servers(path) and not RUN_ELSEWHERE[path] then
      it(path .. " shows what its commands print", function()
        if isolation.obstacle() then
          return pending(isolation.obstacle())
        end
        assert.is_true(page.run(path) > 0)
      end)
    end
  end

  it("of faults lists them all", function()
    local text = shell.read("lua/docs/faults.md")
    for _, name in ipairs(faults.names) do
      assert(text:find("| `" .. name .. "` |", 1, true),
        "lua/docs/faults.md does not list the fault " .. name)
    end
  end)

  it("of workloads lists them all", function()
    local text = shell.read("lua/docs/messages.md")
    for _, name in ipairs(require("sim.workloads").names) do
      assert(text:find("\n### [^\n]*`" .. name:gsub("%-", "%%-") .. "`"),
        "lua/docs/messages.md does not list the workload " .. name)
    end
  end)
end)
