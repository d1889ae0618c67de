-- One short run of each correct node, with a partition if it survives one. The slow specs and
-- `make test-false-alarms` have the many seeds.

local bench = dofile("tests/helpers/bench.lua")
local solutions = dofile("tests/challenges/solutions.lua")

describe("a short run is valid:", function()
  for _, node in ipairs(solutions.find()) do
    it(solutions.name(node), function()
      local options = (node.case.options or "") .. "--rate 20 --time-limit 3 --latency 5"
      if not solutions.is_alone(node) and not node.case.but:find("partition") then
        options = options .. " --faults partition@1-2"
      end
      bench.valid(node.path .. " " .. (node.case.arguments or ""), options)
    end)
  end
end)
