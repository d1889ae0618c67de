-- The manual describes whatever a file from `hearsay new` requires.

local assets = require "sim.base.assets"
local challenges = require "sim.options.challenges"
local examples = require "sim.new.examples"
local policies = require "hearsay.gossip.policies"
local policy_starters = require "sim.new.policies"
local shell = dofile("tests/helpers/shell.lua")
local starters = require "sim.new"

local HELPERS = shell.read("lua/docs/policy-helpers.md") .. "\n## "

-- The Lua texts that `new` can write, by a name for errors.
local function written()
  local texts = { policy = policy_starters.policy(), node = policy_starters.node(nil, "my.lua") }
  for _, name in ipairs(policies.names) do
    texts["policy " .. name] = policy_starters.policy(name)
  end
  for _, tasks in ipairs({ challenges.tasks, challenges.others, { starters.MEMBERSHIP } }) do
    for _, task in ipairs(tasks) do
      texts[task.name] = starters.script(task, "hearsay test", "mine.lua")
    end
  end
  for _, path in ipairs(assets.list("challenges")) do
    if path:find("%.lua$") and not path:find("workload%.lua$") then
      texts[path] = assets.read(path)
    end
  end
  for _, example in ipairs(examples.all) do
    texts[example.source] = examples.files(example)[""]
  end
  return texts
end

local function has_page(module)
  return assets.read(module == "sim.server" and "lua/docs/server-files.md"
    or "lua/api/" .. module .. ".md") ~= nil
end

it("the manual has each module that a file from `new` requires", function()
  local helpers = {}
  for name, text in pairs(written()) do
    for module in text:gmatch("require[ (]*[\"']([%w_.]+)") do
      if not has_page(module) and module ~= "my" then -- the node requires its policy
        local section = HELPERS:match("\n## " .. module .. "\n(.-)\n## ")
        assert(section, ("%s requires %s, which has no page"):format(name, module))
        helpers[module] = true
        for used in text:gmatch("%f[%w_.]" .. module:match("[^.]*$") .. "%.[%w_]+") do
          assert(section:find(used, 1, true), ("%s uses %s, which has no text"):format(name, used))
        end
      end
    end
  end
  for module in HELPERS:gmatch("\n## (%S+)") do
    assert(helpers[module], "no file requires " .. module)
  end
end)
