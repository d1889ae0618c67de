-- #full
-- File calls under the supervisor do as on ext4. `make test-ext4` draws many more such sequences.

local lab = dofile("tests/sim/supervisor/native/lab.lua")
local lists = require "sim.base.lists"
local nodes = dofile("tests/sim/reference/ext4/nodes.lua")
local sorted = require "hearsay.sorted"

local OPEN = "o0,0,0,1 o1,0,0,1 d " -- two open files of the file 0

-- Steps of tests/sim/reference/ext4/player.c, and the results of the last calls. -5 is EIO, and -28
-- ENOSPC.
local RESULTS = {
  { "needs a block for a hole", "t0,8192 F1 w0,4096,1,0", "/-28" },
  { "writes into reserved space", "a0,0,8192,1 F1 w0,0,8192,0 w0,8192,1,0", "/8192 /-28" },
  { "writes as much as fits", "w0,0,96,0 F1 w0,96,5000,1 r0", "/4000 a96b4000/0" },
  { "uses the space of a truncation", "w0,0,8192,0 F1 v t0,1 v k v", "/0 /0 /1 /0 /0" },
  { "frees a removed file once it is closed", "w0,0,1,0 F1 u0 o0,1,0,2 k o1,1,0,2 k",
    "/-28 /0 /0" },
  { "tells each open file once", "w0,0,1,0 E1 s1,0 E0 s0,0 s0,0 s1,0", "/-5 /-5 /0 /0" },
  { "lets a second sync succeed at once", "w0,0,1,0 E1 s0,0 s0,0 w0,0,1,0 s0,0", "/-5 /0 /1 /-5" },
  { "does not tell a file that is opened later", "w0,0,1,0 E1 s0,0 E0 o1,0,0,1 s1,0", "/0 /0" },
  { "fails syncfs", "w0,0,1,0 E1 y0 E0 y0 y1 o2,0,0,1 s2,0", "/-5 /0 /-5 /0 /-5" },
  { "keeps the pages of a failed sync until they are evicted",
    "w0,0,1,0 s0,0 w0,0,1,1 E1 s0,0 E0 s0,0 r0 e0 r0", "b1/0 /0 a1/0" },
}

-- Steps, and all that power failures leave.
local STATES = {
  { "brings a removed file back", "w0,0,1,0 s0,0 u0", { "", "0=1:a1;" } },
  { "commits a removal with its folder", "u0 d", { "" } },
  { "does not commit a rename for an overwrite", "w0,0,1,0 s0,0 m0,1 w0,0,1,1 s0,1",
    { "0=1:b1;", "1=1:b1;" } },
  { "never writes the pages of a failed sync", "w0,0,1,0 s0,0 w0,0,1,1 E1 s0,0 E0 s0,0 y0",
    { "0=1:a1;" } },
}

describe("the disk under the supervisor", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local player = lab.open(teardown):path("player")
  nodes.build(player)

  local function states_after(steps, rounds)
    local node <close> = nodes.start(player)
    local states = {}
    for _ = 1, rounds do
      node:play(OPEN .. steps)
      states[node:lose_power():match("^(.*)/")] = true
    end
    return sorted.keys(states)
  end

  for _, case in ipairs(RESULTS) do
    it(case[1], function()
      local node <close> = nodes.start(player)
      assert.equal(case[3] .. " ", node:play(OPEN .. case[2]):sub(-#case[3] - 1))
    end)
  end

  for _, case in ipairs(STATES) do
    it(case[1], function()
      assert.same(case[3], states_after(case[2], 12))
    end)
  end

  it("loses a write of 9 MiB", function()
    assert.is_true(lists.contains(states_after("w0,0,9437184,0", 4), "0=1:;"))
  end)
end)
