-- A script that stores every kind of data. Each request `add` changes all of it by the number `n`.

local dict = require "hearsay.dict"
local durable = require "hearsay.durable"
local log = require "hearsay.log"
local node = require "hearsay"

local function crdt(name)
  return durable.keep(name, require("hearsay.crdt." .. name).new())
end

local items = durable.keep("items", dict.new())
local events = durable.keep("events", log.new())
local numbers = durable.keep("numbers", require("hearsay.seen").new())
local cells = durable.keep("cells", require("hearsay.registers").new())
local map, or_set, register = crdt "map", crdt "or_set", crdt "lww_register"
local counter = crdt "g_counter"

local state = dict.new()
local group = require("hearsay.raft").start { state = state, snapshot = 4,
  apply = function(n) state:set("k" .. n, n) end }

local file
node.on_init(function() file = assert(log.open("own.log")) end)

node.on("add", function(msg)
  local n = msg.body.n
  items:set("k" .. n, { n = n })
  items:set("k" .. n - 2, nil)
  numbers:add(n)
  cells:write({ { "last", n } })
  map:put("k" .. n, n)
  map:remove("k" .. n - 1)
  map:increment("sum", n)
  map:add("all", n)
  or_set:add(n)
  or_set:remove(n - 1)
  register:set({ n })
  counter:add(n)
  for _, logs in ipairs({ events, file }) do
    local offset = logs:append("k", n)
    logs:commit("k", offset)
    logs:retain("k", math.max(offset - 1, 0))
  end
  local ok, err = group:change(n)
  return ok and { type = "add_ok" }, err
end)
