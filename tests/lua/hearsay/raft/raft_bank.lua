-- A simulated cluster of fixtures/raft_bank.lua, in which each node has its own edit of the script.

local shell = dofile("tests/helpers/shell.lua")
local testing = require "hearsay.testing"

local SOURCE = shell.read("tests/lua/fixtures/raft_bank.lua")

local Bank = {}
Bank.__index = Bank

local function write_script(sh, edit)
  return sh:write("bank.lua", (SOURCE:gsub("EDIT = {}", "EDIT = { " .. edit .. " }")))
end

-- Starts killed nodes with some fields of EDIT, besides those that the whole cluster began with.
-- Then 3 s pass, or `seconds`.
function Bank:start(ids, edit, seconds)
  write_script(self.sh, ("%s, %s"):format(self.edit, edit or ""))
  self.nodes:start(ids)
  self.nodes:run(seconds or 3)
end

function Bank:stop(ids)
  self.nodes:stop(ids)
end

-- Deploys an edit to one node after the other. Returns the balances after each step.
function Bank:roll(edit, ids)
  local seen = {}
  for _, id in ipairs(ids or self.ids) do
    self:stop(id)
    self:start(id, edit)
    table.insert(seen, self:balances())
  end
  return table.concat(seen, ", ")
end

function Bank:deposit(amount, id, rows)
  local reply = assert(self.nodes:ask(id or self.ids[#self.ids],
    { type = "deposit", amount = amount, rows = rows }))
  return reply.balance
end

-- What each node answers, as in "300 - 300", where the second node refuses.
function Bank:balances()
  local seen = {}
  for i, id in ipairs(self.ids) do
    seen[i] = (self.nodes:ask(id, { type = "read" }) or {}).balance or "-"
  end
  return table.concat(seen, " ")
end

-- The leader, and then the other nodes.
function Bank:roles()
  local ids = { self.nodes:ask(self.ids[1], { type = "look" }).leader }
  for _, id in ipairs(self.ids) do
    if id ~= ids[1] then
      table.insert(ids, id)
    end
  end
  return table.unpack(ids)
end

-- How often a text is in the nodes' logs.
function Bank:count(text)
  local count = 0
  for _, id in ipairs(self.ids) do
    count = count + select(2, self.nodes:log(id):gsub(text, ""))
  end
  return count
end

-- Starts a cluster whose balance is 300. `setup` has `edit`, `rows`, `nodes` and `seed`. Most edits
-- break the simulator's own checks on purpose, so those are off.
return function(sh, setup)
  setup = setup or {}
  local self = setmetatable({ sh = sh, edit = setup.edit or "is_first = true" }, Bank)
  self.nodes = testing.start(write_script(sh, self.edit),
    { nodes = setup.nodes or 3, seed = setup.seed, latency = 1, strict = false })
  self.ids = self.nodes.ids
  self.nodes:run(1)
  self:deposit(100, nil, setup.rows)
  self:deposit(100)
  self:deposit(100)
  return self
end
