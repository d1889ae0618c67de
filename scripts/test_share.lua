-- A helper for busted that runs a share of a spec's tests: with `-Xhelper 2/5`, every fifth from
-- the second on. Tests that tags or filters leave out do not count. scripts/test splits long specs
-- with it.

local busted = require "busted"

local share, shares = arg[1]:match("^(%d+)/(%d+)$")
local count = 0

local function is_in_share()
  count = count + 1
  return nil, (count - 1) % tonumber(shares) + 1 == tonumber(share)
end

-- Busted adds its own filters later and with the same priority, so they come before this one.
busted.subscribe({ "register", "it" }, is_in_share, { priority = 1 })
busted.subscribe({ "register", "pending" }, is_in_share, { priority = 1 })
