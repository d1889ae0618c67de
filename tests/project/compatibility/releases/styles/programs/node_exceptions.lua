-- Exceptions as objects with __tostring, and errors that pass through pcall and <close>.
--: nodes 1
--: n0 object
--: n0 rethrow
--: n0 assert
--: n0 unwound
--: n0 nil
--: process
local errors = require "hearsay.errors"
local node = require "hearsay"
local scope = require "hearsay.scope"

local Oops = { __tostring = function(self) return "oops " .. self.code end }
local trail = {}
node.on("object", function() error(setmetatable({ code = 20 }, Oops)) end)
node.on("rethrow", function()
  local _ <close> = scope.on_exit(function() trail[#trail + 1] = "closed" end)
  local _, err = pcall(error, errors.new(22, "inner"))
  err.attempt = 2
  error(err)
end)
node.on("assert", function() assert(nil, errors.new("key_does_not_exist", "none")) end)
node.on("unwound", function() return { type = "unwound_ok", trail = trail } end)
node.on("nil", function() error() end)
