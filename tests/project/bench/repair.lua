-- The bytes that gossip sends to repair an outage, in virtual time.

local outage_lab = dofile("tests/lua/hearsay/gossip/outage_lab.lua")

local repair = {}

function repair.run(bench)
  for _, command in ipairs(outage_lab.NODES) do
    local policy = command:match("policy=(.*)")
    for _, seconds in ipairs({ 20, 200 }) do
      local name = ("repair %d s, %s"):format(seconds, policy or command:match("([%w_]+)%.lua"))
      if bench.wants(name) then
        bench.report({ name = name, unit = "x bytes needed", most = not policy and 3 or nil,
          figure = outage_lab.start(command):outage(seconds, 50) })
      end
    end
  end
  local name = "repair 1,000 values of a million"
  if bench.wants(name) then
    bench.report({ name = name, unit = "kB", most = 200,
      figure = outage_lab.repair(1000000, 1000) / 1000 })
  end
end

return repair
