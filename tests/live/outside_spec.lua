-- #slow
-- The page about outside services, whose last example runs a mailer on NATS.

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

  it("runs in a spec, in three searches and on NATS", function()
    assert.equal(5, page.run("lua/docs/outside.md"))
  end)
end)
