-- #slow
-- The page about specs and outside services, whose last example runs a mailer on NATS.

local isolation = dofile("tests/helpers/isolation.lua")
local page = dofile("tests/project/docs/page.lua")

describe("the manual's mailer", function()
  if isolation.obstacle() then
    return pending(isolation.obstacle())
  end
  local has_programs = "[ -x live ] && { command -v nats-server && command -v python3; } >/dev/null"
  if not os.execute(has_programs) then
    return pending("skipped: there is no ./live, no nats-server or no python3")
  end

  it("runs in a spec, in two searches and on NATS, after the page's other specs", function()
    assert.equal(9, page.run("lua/docs/testing.md"))
  end)
end)
