-- One replica made of two counters and a register.
--: nodes 3
--: n0 like
--: n1 like
--: n2 title {"text":"hello"}
--: run 6
--: n0 show
--: n2 show
local g_counter = require "hearsay.crdt.g_counter"
local gossip = require "hearsay.crdt.gossip"
local lww_register = require "hearsay.crdt.lww_register"
local node = require "hearsay"

local likes, title = g_counter.new(), lww_register.new()
gossip.start({
  state = function() return { likes = likes:state(), title = title:state() } end,
  merge = function(_, state)
    local a, b = likes:merge(state.likes), title:merge(state.title)
    return a or b
  end,
}, { name = "post" })
node.on("like", function()
  likes:add(1)
  return { type = "like_ok" }
end)
node.on("title", function(msg)
  title:set(msg.body.text)
  return { type = "title_ok" }
end)
node.on("show", function()
  return { type = "show_ok", likes = likes:value(), title = title:value() }
end)
