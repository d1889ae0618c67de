-- A script that sets a replica up in a way that cannot work is told why.

local testing = require "hearsay.testing"

local HEAD = [[
local durable, gossip = require "hearsay.durable", require "hearsay.crdt.gossip"
local node = require "hearsay"
local map, counter = require("hearsay.crdt.map").new(), require("hearsay.crdt.g_counter").new()
local seen = require("hearsay.seen").new()
]]

describe("the setup of a replica", function()
  local function start(text)
    return testing.start(HEAD .. text, { strict = false, disk = true })
  end

  for _, call in ipairs({ "gossip.start(map)", "gossip.start(counter)", 'durable.keep("it", seen)',
    'require("hearsay.swim").start()', 'require("hearsay.gossip").start({ policy = "flood" })',
    'require("hearsay.gossip").graph("line")', "node.on_init(function() end)",
    'require("hearsay.membership").start()' }) do
    it("refuses " .. call .. " only after init", function()
      assert.equal("", start(call):log("n0"))
      assert.error_matches(function() start(("node.on_init(function() %s end)"):format(call)) end,
        ":5: %S+: expected a call in the script's main part")
    end)
  end

  it("refuses to share a map whose writers would all have one name", function()
    assert.error_matches(function()
      start('gossip.start(require("hearsay.crdt.map").new({ replica = "shop" }))')
    end, "gossip.start: expected a map without the option replica")
  end)

  it("refuses a second name for a map at once, and not at the next restart", function()
    assert.error_matches(function()
      start('durable.keep("a", map) durable.keep("b", map)')
    end, "this object is stored as")
  end)
end)
