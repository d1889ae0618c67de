-- The manual describes whatever a file from `hearsay new` requires.

local assets = require "sim.base.assets"
local challenges = require "sim.options.challenges"
local examples = require "sim.new.examples"
local manual = require "sim.cli.manual"
local policies = require "hearsay.gossip.policies"
local policy_starters = require "sim.new.policies"
local sections = require "sim.cli.sections"
local shell = dofile("tests/helpers/shell.lua")
local starters = require "sim.new"

-- The source of each module that has no page, but to which the manual links.
local SOURCES = { ["hearsay.kafka.recovery"] = "lua/hearsay/kafka/recovery.lua" }
local HELPERS = sections.at("policy-helpers")
for module, link in HELPERS.text:gmatch("%[`(%S+)`%]%((%S-)%)") do
  SOURCES[module] = manual.resolve(HELPERS.page.path, link)
end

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
  return assets.read(module == "sim.server" and "lua/docs/servers.md"
    or "lua/docs/api/" .. module .. ".md") ~= nil
end

it("the manual has each module that a file from `new` requires", function()
  local helpers = {}
  for name, text in pairs(written()) do
    for module in text:gmatch("require[ (]*[\"']([%w_.]+)") do
      if not has_page(module) and module ~= "my" then -- the node requires its policy
        assert(SOURCES[module], ("%s requires %s, which has no page"):format(name, module))
        helpers[module] = true
      end
    end
  end
  for module in pairs(SOURCES) do
    assert(helpers[module], "no file requires " .. module)
  end
end)

it("the source of each helper describes the functions that those files call", function()
  for name, text in pairs(written()) do
    for module, path in pairs(SOURCES) do
      local source, prefix = shell.read(path), module:match("[^.]*$")
      local calls = text:find('require "' .. module .. '"', 1, true) and text or ""
      for used in calls:gmatch("%f[%w_.]" .. prefix .. "%.([%w_]+)%(") do
        assert(source:find("\n%-%-[^\n]*\nfunction [%w_]+%." .. used .. "%(")
          or source:find("\n  " .. used .. " = [^\n]*, %-%- ")
          or source:find("%*/\nstatic int " .. used .. "%("),
          ("%s calls %s.%s, which has no comment"):format(name, prefix, used))
      end
    end
  end
end)
