-- A batch job reads Raft's map for a minute, while transfers go on. Its total stays the same.
--: nodes 3
--: run 3
--: n0 open
--: n0 audit
--: run 70
--: n0 total
local node = require "hearsay"
local raft = require "hearsay.raft"

local ACCOUNTS, NOTES = 6, ("x"):rep(140000) -- so each part has one account
local accounts, total = require("hearsay.dict").new(), 0

local function pay(number, amount)
  local account = accounts:get("a" .. number) or { balance = 0 }
  accounts:set("a" .. number, { balance = account.balance + amount, notes = NOTES })
end

local group = raft.start { state = accounts, apply = function(amounts)
  for number = 1, ACCOUNTS do
    pay(number, amounts[number])
  end
end }

node.on("open", function()
  assert(group:change({ 100, 100, 100, 100, 100, 100 }))
  node.every(7, function() group:change({ 1, 2, 4, 8, 16, -31 }) end)
  return { type = "open_ok" }
end)

node.on("audit", function(msg)
  node.reply(msg, { type = "audit_ok" })
  for part in accounts:parts() do
    for _, account in pairs(part) do
      total = total + account.balance
    end
    node.sleep(10)
  end
end)

node.on("total", function() return { type = "total_ok", total = total } end)
