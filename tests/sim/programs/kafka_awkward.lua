-- A kafka log on one node that loses nothing, but that Maelstrom's client cannot always read.

local errors = require "hearsay.errors"
local kafka = require "hearsay.kafka"
local node = require "hearsay"
local logs = require("hearsay.log").new()

local options = node.parameters({
  refuses = 0, -- the share of the commits that get the definite error 11
  most = 1000, -- messages of a key in one poll
  hides = -1, -- an offset that polls pass over, which is a bug
}, ...)

kafka.serve {
  send = function(key, message) return logs:append(key, message) end,
  poll = function(key, from)
    return (logs:read(key, from == options.hides and from + 1 or from, options.most))
  end,
  commit = function(key, offset)
    if math.random() < options.refuses then
      error(errors.new(11, "busy"))
    end
    logs:commit(key, offset)
  end,
  committed = function(key) return logs:committed(key) end,
}
