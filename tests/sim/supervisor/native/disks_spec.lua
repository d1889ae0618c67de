-- #full
-- A faulty disk does the same for scripts, under the supervisor and in WebAssembly.

local clusters = require "sim.run.cluster"
local data_folder = require "sim.run.data_folder"
local faults = require "sim.nemesis.faults"
local lab = dofile("tests/sim/supervisor/native/lab.lua")
local options = require "sim.options"

-- The steps of a case, each of which takes a second:
--
--   +FAULT, +FAULT=KIND  a fault begins; damage strikes byte 60
--   -FAULT N             it ends, and has had N effects; "some" is one or more
--   TYPE RESULT          a request to programs/records.*; "none" is no reply, or an error
--   late RESULT          the reply to the previous request
local CASES = {
  { "holds a sync until the fault ends",
    "+stuck-disk, put none, late none, -stuck-disk 1, late ok, +power, -power, recovered 1" },
  { "releases a sync of a paused node",
    "+stuck-disk, put none, +pause, -stuck-disk 1, late none, -pause, late ok" },
  { "forgets a held sync in a kill", "+stuck-disk, put none, +kill, -stuck-disk 1, -kill, put ok" },
  { "has room again", "+full-disk, fill ENOSPC, -full-disk some, put ok, recovered 0" },
  { "has room in the last block of a file", "put ok, +full-disk, put ok, -full-disk 0" },
  { "fails a write, and changes nothing",
    "put ok, +disk-error=write, put EIO, +kill, -disk-error some, -kill, recovered 1" },
  { "discards the writes of a failed sync",
    "put ok, +disk-error=sync, put EIO, -disk-error 1, +kill, -kill, recovered 1" },
  { "keeps the rule of the window that is left",
    "+full-disk, +disk-error=write, put EIO, -disk-error, fill ENOSPC, -full-disk, put ok" },
  { "restarts a node that has stopped on an error",
    "put ok, +disk-error=sync, insist none, -disk-error 1, recovered 1, put ok" },
  { "restarts a node that stops after the fault",
    "put ok, +disk-error=sync, put EIO, -disk-error 1, crash none, recovered 1" },
  { "excuses nothing without an error", "+full-disk, crash none", is_blamed = true },
  { "excuses nothing after the restart", "+full-disk, insist none, -full-disk, crash none",
    is_blamed = true },
  { "repairs a flipped bit that the node refuses",
    "put ok, put ok, +flip-bit, recovered none, -flip-bit 1, recovered 2, put ok" },
  { "repairs a cut file that the node refuses",
    "put ok, put ok, +cut-file, recovered none, -cut-file 1, recovered 2" },
  { "kills at a write", "+kill-at=write, recovered 0, put none, -kill-at 1, put ok" },
  { "cuts the power at the second sync", "+power-at=sync2, put ok, put none, -power-at 1, put ok" },
  { "kills at a rename", "+kill-at=rename, put ok, rewrite none, -kill-at 1, recovered 1" },
  { "spares a node that makes no such call", "+power-at=rename, put ok, -power-at 0, recovered 0" },
  { "fails only the file that it names",
    "+disk-error=write/other, put ok, -disk-error 0, +disk-error=sync/rec*s, put EIO, "
    .. "-disk-error 1" },
  { "keeps the rules of two files apart",
    "+stuck-disk=records, +disk-error=sync/other, put none, -disk-error 0, late none, "
    .. "-stuck-disk 1, late ok" },
  { "waits for a call to the file that it names",
    "+kill-at=sync/other, +power-at=sync2/records, put ok, put none, -kill-at 0, -power-at 1" },
  { "damages only the file that it names",
    "put ok, put ok, +flip-bit=other, -flip-bit 0, +cut-file=records, -cut-file 1" },
  { "leaves zeros", "put ok, +zero-tail=sync, put none, -zero-tail 1, recovered 1, put ok" },
}

local BYTE_60 = { upto = function() return 60 * 8 + 1 end }

local function play(cluster, steps)
  local client, open, result = cluster:client(), {}, nil
  for step in steps:gmatch("[^, ][^,]*") do
    local sign, name, kind, expected = step:match("^([+-]?)([%l-]+)=?([%w/*]*) ?(%w*)$")
    if sign == "+" then
      local _, finish, _, _, more = faults[name].begin(cluster, BYTE_60, { "n0" }, nil,
        kind ~= "" and kind or nil)
      open[name] = { finish = finish, effects = more.effects }
    elseif sign == "-" then
      open[name].finish()
    elseif name ~= "late" then
      client:close()
      client, result = cluster:client(), nil
      client:request("n0", { type = name }, 100, function(reply)
        result = reply and reply.result
      end)
    end
    cluster.world:run(1)
    if sign == "" then
      assert.equal(expected, result or "none", step)
    elseif expected ~= "" then
      local count = open[name].effects()
      assert.equal(expected, expected == "some" and count > 0 and "some" or tostring(count), step)
    end
  end
end

local function specify(cases, ...)
  local opts = options.describe({ "-w", "echo", "--node-count", "1", ... })
  for _, case in ipairs(cases) do
    it(case[1], function()
      local folder <close> = data_folder.new()
      local cluster = assert(clusters.new(setmetatable(
        { command = folder:command(opts), lenient = true }, { __index = opts })))
      local world <close> = cluster.world
      assert(cluster:init())
      play(cluster, case[2])
      local is_blamed = world:ending() or world:unexcused_log("n0"):find("traceback")
      assert.equal(case.is_blamed or false, is_blamed ~= nil)
    end)
  end
end

describe("the disk of a script", function()
  specify(CASES, "tests/sim/supervisor/native/programs/records.lua")
end)

describe("the disk under the supervisor", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)
  assert(lab.can(("cc -o %s %s"):format(sh:path("records"), sh:path("records.c"))))
  specify(CASES, "--virtual-time", "--bin", sh:path("records"))
  specify({ { "does not fool our log with the cached pages of a failed sync",
    "put ok, +disk-error=sync, fill EIO, -disk-error 1, quit none, recovered 1, put ok, +kill, "
    .. "-kill, recovered 2" } },
    "--virtual-time", "--bin", ("%s/node --data data %s"):format(sh.root, sh:path("records.lua")))

  it("is struck between two calls by a plain search", function()
    assert(lab.can(("cc -o %s %s"):format(sh:path("counter"), sh:path("counter.c"))))
    local ran = sh.sim("explore -w unique-ids --seeds 16 --threads 1 --verbose "
      .. "--bin './counter replace'")
    assert.matches("16 seeds: 16 valid.*Faults with an effect:[^.]*power%-at", ran.out)
  end)
end)

describe("the disk in WebAssembly", function()
  local sh = lab.open(teardown)
  if not lab.can(("node --version && clang --target=wasm32-wasi -o %s %s"):format(
    sh:path("records.wasm"), sh:path("records.c"))) then
    pending("skipped: needs Node.js, and clang with wasi-libc")
    return
  end
  specify(CASES, sh:path("records.wasm"))
end)
