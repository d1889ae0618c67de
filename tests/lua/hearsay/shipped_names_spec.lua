-- Users keep copies of what a release has shipped, so each module that those require must load.

local policies = require "hearsay.gossip.policies"
local releases = dofile("tests/project/compatibility/releases/release.lua")
local shell = dofile("tests/helpers/shell.lua")
local testing = require "hearsay.testing"

local SCRIPTS = "challenges '*.md' 'lua/sim/grade/*starters.lua' lua/sim/grade/templates "
  .. "lua/sim/starters lua/sim/new"
local POLICIES = table.concat(policies.names, " "):gsub("%S+", "lua/hearsay/gossip/%0.lua")
local ONLY_OUTSIDE = { ["hearsay.random"] = true, ["hearsay.testing"] = true,
  ["hearsay.world"] = true }

-- What a release's scripts, pages and starters require, and the policies if its `new` copies them.
local function required_by(commit)
  local copies = shell.output("git ls-tree " .. commit .. " lua/sim/grade/policy_starters.lua "
    .. "lua/sim/starters/policies.lua lua/sim/new/policies.lua")
  return shell.lines(shell.output(
    ([[git grep -hoE 'require[ (]*"hearsay[a-z_.]*[a-z]"' %s -- %s %s | cut -d'"' -f2 | sort -u]])
      :format(commit, SCRIPTS, copies ~= "" and POLICIES or "")))
end

describe("a module that shipped code has required", function()
  it("is the same under its old name and its new one", function()
    for _, name in ipairs({ "old_names", "own", "transfer" }) do
      testing.start(('assert(require "hearsay.%s" == require "hearsay.internal.%s")\n')
        :format(name, name))
    end
  end)

  it("loads, for each release #slow", function()
    if not releases.has_history() then
      return pending("needs the git history")
    end
    for _, commit in ipairs(releases.list()) do
      local names = required_by(commit)
      assert(#names > 15, "cannot read " .. commit)
      for _, name in ipairs(names) do
        if ONLY_OUTSIDE[name] then
          require(name)
        else
          testing.start(("require %q\n"):format(name), { nodes = 1 })
        end
      end
    end
  end)
end)
