-- Keeps an archive of each stored format, so that today's build can read it without a build of the
-- release that wrote it. A check of stored data is a table of functions that get a release:
--
--     write   lets the release write into its folder, and notes the values that must be read
--     read    reads that folder with today's build, and returns a sentence about what it compared
--     lacks   optional: says why the check cannot run
--
-- `make test-compatibility UPDATE=1 ONLY="COMMIT NAME"` keeps that folder as
-- stored/COMMIT-NAME.tar.gz.
--
-- These commits wrote the first archive of each version of a format:
--
--   disks       logs 2 to 5: 94863cd, 6f7c659, 83981fc, 11fbd41d. Raft 1 to 3: 94863cd, 6f7c659,
--               4822e557. A map's log 1 and 2: 305c153c, 28e45b21. A file for each set or CRDT:
--               c7fad318. hearsay.store 1: 9e0811dc; with its optional notes: c6aed0e4.
--               Objects of durable.set and durable.replica, and two sets of gossip: c4dcd62c2
--   rescue      keys without a kind: 05fdf77b; with a kind: 7dc08c2d
--   runs        runs 1 and 2: 94863cd, 6f7c659. Files for --merge 1 to 3: 6f7c659, 83981fc,
--               34123d72
--   remembered  1: e1ed8199
--   links       1 and 2: 6f7c659, 83981fc
--   buckets     1 and 2: 6f7c659, 83981fc
--   hosts       without a claim file: 11fbd41d; with one: 7dc08c2d
--   backups     1: 38ec38d8

local shell = dofile("tests/helpers/shell.lua")

local FOLDER = "tests/project/compatibility/releases/stored"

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

--- Lets a built release write the data of a check, and keeps it as an archive.
function stored.record(release, check, name)
  local why = check.lacks and check.lacks(release)
  assert(not why, why)
  check.write(release)
  release:output("old", "find . -type f ! -name log ! -name '*.ports' | LC_ALL=C sort | "
    .. "tar -cf - -T - | gzip -9n >" .. archive(release, name))
  return "recorded its archive"
end

--- Unpacks an archive, and reads it with today's build.
function stored.read(release, check, name)
  local why = check.lacks and check.lacks(release)
  if why then
    return "skipped: " .. why
  end
  release:output("old", "tar -xzf " .. archive(release, name))
  return check.read(release)
end

return stored
