-- Runs the checks of stored data, and keeps data of each format, so that it can be read without
-- building the release that wrote it. Such a check is a table of functions that get a release:
--
--     write   lets the release write into its folder, and notes the values that must be read
--     read    reads that folder with today's build, and returns a sentence about what it compared
--     lacks   optional: says why the check cannot run
--
-- `make test-compatibility UPDATE=1 ONLY="COMMIT NAME"` keeps that folder as
-- stored/COMMIT-NAME.tar.gz.

local shell = dofile("tests/helpers/shell.lua")

local FOLDER = "tests/project/compatibility/releases/stored"
local IS_UPDATING = (os.getenv("UPDATE") or "") ~= ""

local stored = {}

local function archive(release, name)
  return shell.quote(("%s/%s/%s-%s.tar.gz"):format(release.root, FOLDER, release.commit, name))
end

--- The `commit` and the check's `name` of each archive.
function stored.list()
  local list = {}
  for commit, name in shell.output("LC_ALL=C ls " .. FOLDER):gmatch("(%x+)%-(%l+)%.tar%.gz") do
    list[#list + 1] = { commit = commit, name = name }
  end
  return list
end

function stored.write_and_read(release, check, name)
  local why = check.lacks and check.lacks(release)
  if why then
    return "skipped: " .. why
  end
  check.write(release)
  if IS_UPDATING then
    release:output("old", "find . -type f ! -name log ! -name '*.ports' | LC_ALL=C sort | "
      .. "tar -cf - -T - | gzip -9n >" .. archive(release, name))
  end
  return check.read(release)
end

function stored.read_kept(release, check, name)
  local why = check.lacks and check.lacks(release)
  if why then
    return "skipped: " .. why
  end
  release:output("old", "tar -xzf " .. archive(release, name))
  return check.read(release)
end

return stored
