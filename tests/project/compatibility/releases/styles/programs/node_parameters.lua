-- Parameters with both spellings and near-miss names, and options that a class inherits.
--: nodes 1
--: n0 show
--: process
local keys = require "parts.keys"
local node = require "hearsay"
local retry = require "hearsay.retry"

local defaults = { neighbors = 2, neighbours = 3, window = 1, windows = 4 }
local settings = node.parameters(defaults, ...)
settings.extra = settings.windw or "none"
local options = { first = 1, factor = 3, cap = 20, jitter = 0 }
local pauses = retry.backoff(options)

node.on("show", function()
  return { type = "show_ok", settings = settings, defaults = keys(defaults),
    options = keys(options), pauses = { pauses:next(), pauses:next() },
    plain = settings.cap == nil }
end)
