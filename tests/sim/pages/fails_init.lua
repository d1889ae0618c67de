-- A node that fails before it gets any value.
local node = require "hearsay"

node.on_init(function() error("not ready") end)
