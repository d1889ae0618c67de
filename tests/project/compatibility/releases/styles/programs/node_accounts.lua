-- Three levels of inheritance, with errors raised from methods.
--: nodes 1
--: n0 withdraw {"amount":30}
--: n0 withdraw {"amount":500}
--: n0 withdraw {"amount":-1}
--: process
local class = require "parts.class"
local errors = require "hearsay.errors"
local node = require "hearsay"

errors.define(1001, "overdrawn", { definite = true })
local Account = class()
function Account:init(balance) self.balance = balance end
function Account:withdraw(amount)
  if amount > self.balance then error(errors.new("overdrawn", "only " .. self.balance)) end
  self.balance = self.balance - amount
end
local Checked = class(Account)
function Checked:withdraw(amount)
  if amount < 0 then error(errors.new("precondition_failed", "negative")) end
  Account.withdraw(self, amount)
end
local account = class(Checked)(100)

node.on("withdraw", function(msg)
  account:withdraw(msg.body.amount)
  return { type = "withdraw_ok", balance = account.balance }
end)
