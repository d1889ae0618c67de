-- Runs from folders with spaces, quotes, percent signs and accents, and from a read-only one.
--: $ sh parts/odd_folders.sh
local log = require "hearsay.log"
local node = require "hearsay"

node.on_init(function()
  local disk = assert(log.open("starts"))
  node.send("c1", { type = "started", offset = disk:append("at", 1) })
  assert(disk:sync())
end)
