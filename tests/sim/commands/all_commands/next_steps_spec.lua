-- Each command that Hearsay prints as a next step runs. tests/sim/supervisor/servers has those for
-- real servers.
--
-- #split full 8

local next_steps = dofile("tests/helpers/next_steps.lua")
local shell = dofile("tests/helpers/shell.lua")
local starters = dofile("tests/helpers/starters.lua")

local BROKEN = "tests/sim/broken/broadcast_fire_and_forget.lua"

describe("the next steps", function()
  it("are found on lines of their own, also if they are wrapped or described", function()
    assert.same({ "./sim report --open", "hearsay test a.lua --seed 1" }, next_steps.find(
      "Next:\n  ./sim report --open    watch it\nhearsay says\n hearsay test a.lua \\\n  --seed 1"))
  end)

  it("of make demo run #slow", function()
    assert.matches("\n./sim report %-%-open\n./sim new 3b\n./sim help tutorial\n./sim challenge 3b",
      next_steps.follow("scripts/demo"))
  end)

  -- The first command, and steps that must be among those that follow.
  local CHAINS = {
    { "test challenges/broadcast_3e.lua --challenge 3e --nemesis partition", "report" },
    { "test " .. BROKEN .. " -w broadcast --nemesis partition --time-limit 20", "shrink",
      "replay" },
    { "test challenges/kafka_5a.lua --node-count 2 --time-limit 5 --rate 50", "test", "replay" },
    { "challenge 3b challenges/broadcast_3b.lua --seeds 1", "explore" },
    { "challenge 3c " .. BROKEN .. " --seeds 1", "shrink", "test", "replay" },
    { "explore " .. BROKEN .. " -w broadcast", "test", "replay" },
  }
  for _, chain in ipairs(CHAINS) do
    it("of " .. chain[1] .. " run #full", function()
      local ran = next_steps.follow("hearsay " .. chain[1])
      for i = 2, #chain do
        assert.matches("\nhearsay " .. chain[i] .. " ", ran)
      end
    end)
  end

  -- Other specs start the real servers and NATS, and give `new workload` a script.
  local listed = shell.output("./sim new; ./sim new variants")
  for _, heading in ipairs({ "Challenges", "Other workloads", "Examples", "Variants",
    "Gossip policies" }) do
    for _, name in ipairs(starters.under(listed, heading)) do
      it("of new " .. name .. " run #full", function()
        assert.matches("\nhearsay %l+ ", next_steps.follow("hearsay new " .. name, 2))
      end)
    end
  end

  for _, language in ipairs({ { "python", "python3" }, { "js", "node" }, { "go", "go" },
    { "rust", "cargo" } }) do
    it("of a starter in " .. language[1] .. " run #full", function()
      if not os.execute("command -v " .. language[2] .. " >/dev/null") then
        return pending(language[2] .. " is not installed")
      end
      assert.matches("\nhearsay challenge 1 ",
        next_steps.follow("hearsay new 1 --lang " .. language[1], 1))
    end)
  end
end)
