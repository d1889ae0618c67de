-- `apply` returns the state itself, runs a coroutine, and fills missing keys through __index.
--: nodes 3
--: run 3
--: n0 change {"op":"a b"}
--: n1 change {"op":"b c"}
--: n2 change {"op":"c"}
--: n2 change {"op":"a"}
--: restart n0 n1 n2
--: run 3
--: n0 change {"op":"d a"}
local ZERO = { __index = function() return 0 end }
local counts = setmetatable({}, ZERO)
local function words(text)
  return coroutine.wrap(function() for word in text:gmatch("%S+") do coroutine.yield(word) end end)
end
local group = require("parts.group") {
  apply = function(text)
    for word in words(text) do counts[word] = counts[word] + 1 end
    return counts
  end,
  save = function() return counts end,
  load = function(saved) counts = setmetatable(saved, ZERO) end,
}
group.my_name = "words"
