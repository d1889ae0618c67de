-- #servers
-- The shrunk commands for the published bugs of Debian's servers still show them, and their
-- stories show the causes.

local json = require "hearsay.json"
local servers = dofile("tests/sim/findings/published/servers.lua")
local shell = dofile("tests/helpers/shell.lua")

-- Another build of a server elects other leaders, so the command may need another seed.
local OTHER_SEEDS = 60

describe("the shrunk command for", function()
  local sh = shell.open(teardown)

  for _, bug in ipairs(dofile("tests/sim/findings/published/bugs.lua")) do
    if bug.shrunk then
      it(bug.name .. " shows it", function()
        local prefix, missing = servers.prefix(bug)
        if not prefix then
          return pending("skipped: " .. missing)
        end
        local verdict
        for seed = 0, OTHER_SEEDS do
          local options = bug.shrunk:gsub("\n%s*", " ")
          options = seed == 0 and options or options:gsub("%-%-seed %d+", "--seed " .. seed)
          local ran = sh:run(("%s ./sim test %s --json --store %s"):format(prefix,
            options, sh:path("store")))
          verdict = assert(json.decode(ran.out), ran.err)["verdict-record"]
          if verdict.mark == "INVALID" then
            break
          end
        end
        assert.equal("INVALID", verdict.mark)
        assert.matches(bug.shows, verdict.headline)
        local story = json.decode(sh:read("store/latest/run.json")).story
        assert.matches(bug.cause, json.encode(story), 1, true)
      end)
    end
  end
end)
