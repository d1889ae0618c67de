-- Broken: 64-bit ids pass through a double, as JSON numbers do in some languages. That drops the
-- low bits, which tell ids apart.

local ids = require "hearsay.ids"
local node = require "hearsay"

node.on("generate", function()
  return { type = "generate_ok", id = math.tointeger(ids.flake() + 0.0) }
end)
