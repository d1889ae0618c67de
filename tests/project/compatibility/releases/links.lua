-- Links that the release's playground made open the same script with the same options today.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local LINK = "lua/playground/link.js"

local links = {}

local function run(release, side, mode, source)
  shell.write(release.folders[side] .. "/link.mjs", source)
  return json.decode(release:output(side, ("node %s %s %s && rm link.mjs"):format(
    release:fixture("links.mjs"), mode, shell.quote(release.folders.old))))
end

function links.lacks(release)
  if release:run("new", "command -v node").status ~= 0 then
    return "there is no Node.js"
  end
end

function links.write(release)
  local scripts, paths = json.array(), release:files("challenges/*.lua challenges/variants/*.lua")
  for i, path in ipairs(paths) do
    scripts[i] = { name = path:match("([^/]*)%.lua$"), script = release:read(path) .. "-- é ✔\n",
      options = "--seed " .. i }
  end
  release:note("paths", paths)
  release:note("scripts", scripts)
  release:note("links", run(release, "old", "make", release:read(LINK)))
end

function links.read(release)
  for _, path in ipairs(release:noted("paths")) do
    release:expect(io.open(path), "the example %s is gone, and links name it", path)
  end
  local scripts = release:noted("scripts")
  release:same(scripts, run(release, "new", "open", shell.read(LINK)), "links")
  return ("%d links"):format(#scripts)
end

return links
