-- #slow
-- The README's script runs, and its commands print what it shows, in a terminal of 80 columns. What
-- else it claims: claims_spec.lua.

local isolation = dofile("tests/helpers/isolation.lua")
local page = dofile("tests/project/docs/page.lua")
local shell = dofile("tests/helpers/shell.lua")

describe("the README", function()
  if isolation.obstacle() then
    return pending(isolation.obstacle())
  end
  if not page.has_terminal then
    return pending("needs the program script of util-linux, for a terminal")
  end
  local sh = shell.open(teardown)
  local printed = {} -- a file for each command

  it("shows what its commands print, in lines that fit", function()
    assert.is_true(page.run("README.md", function(commands)
      local name = commands:match("^%./sim (%l+)") or "other"
      printed[name] = sh:write(name, "")
      return page.in_terminal(commands) .. " | tee " .. shell.quote(printed[name])
    end) > 0)
    for _, path in pairs(printed) do
      for line in io.lines(path) do
        assert(utf8.len(line) <= 80, line)
      end
    end
    local result = sh:read("compare"):gsub("%d+ of %d+ runs[^\n]*\n", "") -- a slow run's progress
    assert.equal(15, #shell.lines(result)) -- the header, one table, the policy and the winner
  end)
end)
