-- Today's `report` repeats the run that the release's `explore` noted in store/last-run.json.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

-- All nodes give out the same ids.
local SCRIPT = [[
local node = require "hearsay"

local count = 0

node.on("generate", function()
  count = count + 1
  return { type = "generate_ok", id = count }
end)
]]

local EXPLORE = "./sim explore ids.lua -w unique-ids --seeds 3 --seed "

local remembered = {}

function remembered.write(release)
  shell.write(release.folders.old .. "/ids.lua", SCRIPT)
  assert(release:run("old", EXPLORE .. 1).status == 1, "the release finds no repeated id")
  -- The file names the release's library by its full path, which no archive should have.
  shell.write(release.folders.old .. "/last-run.json", (release:output("old",
    "cat store/last-run.json && rm -r store"):gsub(release.tree:gsub("%p", "%%%0"), "/hearsay")))
end

-- Expects that `report` repeats the run in last-run.json.
local function check_report(release)
  local last = json.decode(shell.read(release.folders.new .. "/store/last-run.json"))
  local seed = table.concat(last.arguments, " "):match("%-%-seed (%d+)")
  local ran = release:run("new", "./sim report")
  release:expect(ran.status == 0 and ran.err:find("Repeating the last run of explore", 1, true),
    "report does not repeat the run: %s", ran.err)
  local folder = shell.quote(assert(ran.out:match("(%S+)/report%.html"), ran.out))
  release:expect(release:run("new", "./sim check " .. folder).status == 1, "the run passes now")
  local run = json.decode(release:output("new", ("cat %s/run.json"):format(folder)))
  release:same(seed, table.concat(run.arguments, " "):match("%-%-seed (%d+)"), "the seed")
end

function remembered.read(release)
  local folder = shell.quote(release.folders.old)
  release:output("new", ("mkdir store && cp %s/last-run.json store && cp %s/ids.lua .")
    :format(folder, folder))
  check_report(release)
  release:run("new", EXPLORE .. 11)
  release:expect(release:run("new", ("cmp %s/last-run.json store/last-run.json"):format(folder))
    .status == 1, "explore does not replace last-run.json")
  check_report(release)
  return "the last run of explore repeats, and the next one replaces it"
end

return remembered
