-- A cut of a node's folder keeps what the files had, whatever happens to them afterwards.

local shell = dofile("tests/helpers/shell.lua")
local stored = require "hearsay.stored"

local SCRIPT = [[
local node = require "hearsay"
node.on_init(function()
  local log = assert(require("hearsay.log").open("a.log", { gate = false }))
  for n = 1, 300 do log:append("k", ("x"):rep(n)) end
  log:append("k", "unsynced")
  log:commit("", 7) -- this record ends in zeros
  os.execute("kill -9 $PPID") -- a clean stop would remove the padding
end)]]

describe("a cut", function()
  local sh = shell.open(teardown)
  local cuts = assert(loadfile("lua/live/backups/cut.lua", "t", setmetatable({
    require = function(name)
      return name == "live.core" and { open_file = io.open } or require(name)
    end }, { __index = _G })))()

  local function copy(cut, number)
    local chunks = {}
    for at = 0, cut.files[number].bytes - 1, 1000 do
      table.insert(chunks, cut:read(number, at, 1000))
    end
    return sh:write("copy", table.concat(chunks))
  end

  it("has a log's unsynced changes but not its padding, also after a compaction", function()
    sh:run(("./node --data %s %s"):format(sh.folder, sh:write("s.lua", SCRIPT)), { input =
      '{"src":"c","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}\n'
    })
    sh:write("n0/a.log+new", "a draft")
    sh:write("n0/raft.stamp", "a stamp")
    local cut = cuts.take(sh:path("n0"))
    assert.equal(1, #cut.files)
    assert.is_true(cut.files[1].bytes < #sh:read("n0/a.log") - 10000)
    assert(os.rename(sh:path("n0/a.log+new"), sh:path("n0/a.log")))
    local log = assert(stored.read_log(copy(cut, 1)))
    assert.same({ { 300, "unsynced" } }, log:entries("k", 300))
    assert.same({ 301, 7 }, { #log, log:committed("") })
    assert.is_nil(cut:changed_file(false))
  end)

  it("names any other file that has changed, or is new", function()
    sh:run("mkdir " .. sh:path("other"))
    sh:write("other/db", "one")
    local cut = cuts.take(sh:path("other"))
    assert.equal("one", shell.read(copy(cut, 1)))
    sh:write("other/journal", "")
    assert.same({ "journal" }, { cut:changed_file(false), cut:changed_file(true) })
    sh:write("other/db", "1")
    assert.equal("db", cut:changed_file(true))
  end)
end)
