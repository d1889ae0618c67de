-- The functions of a link refuse an argument that they would ignore.

local link_lab = dofile("tests/lua/hearsay/gossip/link_lab.lua")

-- How many arguments each function takes.
local FUNCTIONS = { session = 0, all = 3, on = 4, on_own = 4, is_time_to_greet = 0 }
local METHODS = { greet = 1, expect_answer = 0, send = 2, request = 2, receipt = 0, has_news = 0,
  is_behind = 0, owes = 0, is_overdue = 1, is_due = 1, can_send = 0, wake = 0, silence = 0,
  forget_silence = 0, confirm = 3, skip = 1 }

local function assert_refusal(where, call, count)
  assert.error_matches(function() call(table.unpack({ [count + 1] = 7 }, 1, count + 1)) end,
    where .. ": expected no further argument", nil, true)
end

it("each function of the module refuses an argument too many", function()
  local link = link_lab().link
  for name, count in pairs(FUNCTIONS) do
    assert_refusal("link." .. name, link[name], count)
  end
end)

it("each method of a link refuses an argument too many", function()
  local peer = link_lab().peer
  for name, count in pairs(METHODS) do
    assert_refusal("link:" .. name, function(...) peer[name](peer, ...) end, count)
  end
end)
