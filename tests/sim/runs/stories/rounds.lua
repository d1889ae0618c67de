-- A transaction caches its first read of a key, and so misses its own later write.
local node = require "hearsay"
local json = require "hearsay.json"

local database = {}

local Txn = {}
Txn.__index = Txn

function Txn.begin()
  return setmetatable({ reads = {}, writes = {} }, Txn)
end

function Txn:get(key)
  if self.reads[key] == nil then
    self.reads[key] = self.writes[key] or database[key] or json.null
  end
  return self.reads[key]
end

function Txn:put(key, value)
  self.writes[key] = value
end

function Txn:commit()
  for key, value in pairs(self.writes) do
    database[key] = value
  end
end

node.on("txn", function(msg)
  local txn = Txn.begin()
  local results = json.array()
  for i, op in ipairs(msg.body.txn) do
    local kind, key, value = op[1], op[2], op[3]
    if kind == "r" then
      value = txn:get(key)
    else
      txn:put(key, value)
    end
    results[i] = { kind, key, value }
  end
  txn:commit()
  return { type = "txn_ok", txn = results }
end)
