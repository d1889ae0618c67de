-- #full
-- The first example of each module for nodes passes `hearsay test` as the reference prints it.

local isolation = dofile("tests/helpers/isolation.lua")
local manual = require "sim.cli.manual"
local page = dofile("tests/project/docs/page.lua")
local policies = require "hearsay.gossip.policies"
local shell = dofile("tests/helpers/shell.lua")

-- Their examples are a spec, or parts of faults and workloads. api_examples_spec.lua runs them.
local FOR_THE_SIMULATOR = { ["hearsay.testing"] = true, ["hearsay.random"] = true,
  ["hearsay.world"] = true, ["sim.workloads"] = true, ["sim.base.schema"] = true }

local IS_POLICY = {}
for _, name in ipairs(policies.names) do
  IS_POLICY["hearsay.gossip." .. name] = true
end

local function example_of(topic)
  return page.blocks((manual.find(topic)))[1].text
end

-- The page of a policy shows only the line that replaces one in the example of gossip.
local function script_of(topic)
  if not IS_POLICY[topic] then
    return example_of(topic)
  end
  local script, count = example_of("hearsay.gossip"):gsub("local spread = [^\n]*\n",
    example_of(topic))
  assert.equal(1, count)
  return script
end

-- A generated workload asks its reader to remove the messages that only peers send.
local function without_peers_messages(workload, script)
  for _, sends in ipairs({ 'node%.send%([^\n]-type = "(%l+)"', ':send%("(%l+)"' }) do
    for message_type in script:gmatch(sends) do
      workload = workload:gsub("\n  " .. message_type .. " = [^\n]*", "")
    end
  end
  return workload
end

describe("the first example passes hearsay test:", function()
  if isolation.obstacle() then
    return pending(isolation.obstacle())
  end
  for _, module in ipairs(manual.modules()) do
    if not FOR_THE_SIMULATOR[module.topic] then
      it(module.topic, function()
        local sh, script = shell.open(finally), script_of(module.topic)
        local function sim(words)
          return sh:run(("%s/sim %s"):format(sh.root, words), { cwd = sh.folder })
        end
        sh:write("example.lua", script)
        local test = "test example.lua --no-report "
          .. (script:match("test it with ([^\n]*)") or "")
        local ran = sim(test)
        if ran.err:find("new workload example.lua", 1, true) then
          assert.equal(0, sim("new workload example.lua").status)
          sh:write("clients.lua", without_peers_messages(sh:read("example_workload.lua"), script))
          ran = sim(test .. " -w clients.lua")
        end
        assert(ran.status == 0 and ran.out:find("✔ VALID", 1, true), ran.out .. ran.err)
      end)
    end
  end
end)
