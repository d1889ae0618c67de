-- Tests that run the manual's commands or examples must not reach another machine, whatever a page
-- says. So they run only inside scripts/isolated, where there is nothing but loopback.

local isolation = {}

local IS_INSIDE = os.execute("scripts/isolated --check") == true
local REASON = "it runs examples of the manual, so it needs the network namespace of "
  .. "scripts/isolated"

--- Raises outside the namespace. Helpers call this before they run anything from a page.
function isolation.check()
  assert(IS_INSIDE, REASON)
end

--- Returns the text for busted's `pending` outside the namespace, and nil inside. In our own CI
--- such a test may not be skipped, so there this raises instead.
function isolation.obstacle()
  if (os.getenv("HEARSAY_CI") or "") ~= "" then
    isolation.check()
  end
  return not IS_INSIDE and "skipped: " .. REASON or nil
end

return isolation
