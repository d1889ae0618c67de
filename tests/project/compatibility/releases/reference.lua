-- Each example of the release's API reference runs today. The release's own spec of those examples
-- knows what they need around them and what they must do, so today's build runs that spec.

local isolation = dofile("tests/helpers/isolation.lua")
local page = dofile("tests/project/docs/page.lua")
local shell = dofile("tests/helpers/shell.lua")

local SPEC = "tests/project/docs/api_examples_spec.lua"
local NEEDED = "lua/docs/api challenges/broadcast_3c.lua challenges/echo_1.lua tests/helpers "
  .. "tests/project/docs"

return function(release)
  if isolation.obstacle() then
    return isolation.obstacle()
  end
  local count = 0
  for _, path in ipairs(release:files("lua/docs/api/*.md")) do
    for _, block in ipairs(page.blocks(release:read(path))) do
      count = count + (block.language == "lua" and 1 or 0)
    end
  end
  release:output("new",
    ("tar -cf - -C %s %s | tar -xf -"):format(shell.quote(release.tree), NEEDED))
  local ran = release:run("new", "./sim test " .. SPEC)
  local passed = tonumber(ran.out:match("(%d+) successes")) or 0
  release:expect(ran.status == 0 and passed >= count, "%d tests passed\n%s", passed,
    ran.err .. ran.out)
  assert(count > 0, "the release's reference has no examples")
  return count .. " examples"
end
