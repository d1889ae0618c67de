-- Each policy's messages have room for the largest value that a node accepts.

local gossip_lab = dofile("tests/lua/hearsay/gossip/gossip_lab.lua")

local MAX_LINE = 4096
local CAPACITY = MAX_LINE - 512 -- see flow.capacity

---@param bytes integer
---@return string # a value whose JSON has that length
local function value_of(bytes)
  return ("x"):rep(bytes - #'""')
end

for _, policy in ipairs({ "flood", "push", "batch", "plumtree", "hub", "direct", "push_pull",
  "anti_entropy", "rumor", "gossipsub" }) do
  describe(policy, function()
    local g
    before_each(function()
      g = gossip_lab.start(policy, { nodes = 2, max_line = MAX_LINE, latency = 10 })
      g:run(3)
    end)

    it("spreads a value of the largest size", function()
      g:add("n0", value_of(CAPACITY))
      g:settle(5)
    end)

    if policy ~= "flood" and policy ~= "rumor" and policy ~= "gossipsub" then
      it("repairs a value of the largest size", function()
        g:isolate("n1")
        g:add("n0", value_of(CAPACITY))
        g:run(5)
        g:heal()
        g:settle(10)
        g:restart("n1")
        g:settle(10)
      end)
    end
  end)
end
