-- #full
-- Under the supervisor each node has its own files. A program that shares one is told so.

local lab = dofile("tests/sim/supervisor/native/lab.lua")

describe("nodes that use the same path in virtual time", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)

  local function sim(command, way, variables)
    local ran = sh.sim(("%s --virtual-time --bin '%s sharing.py %s'"):format(command, lab.python,
      way), "LC_ALL=C.UTF-8 " .. (variables or ""))
    return ran.out:gsub("%s+", " "), ran.status
  end
  local SMALL = " -w unique-ids --node-count 2 --time-limit 1 --rate 20"

  it("cannot be judged if they take turns with a lock, and fail", function()
    for _, command in ipairs({ "test" .. SMALL, "explore --seeds 1" .. SMALL,
      "challenge 2 --virtual-time" }) do
      local text, status = sim(command, "lock")
      assert.equal(2, status, text)
      assert.matches("[Ss]imulator limit.*n0: it locked %S+, as n%d did%. In virtual time each",
        text)
    end
  end)

  it("cannot be judged if one ends for want of the other's file", function()
    local text, status = sim("test" .. SMALL, "read")
    assert.equal(2, status)
    assert.matches("annot judge.*n1: it looked for %S+, which n0 wrote", text)
  end)

  it("are told so before any other verdict", function()
    local text, status = sim("explore --seeds 1 --no-shrink" .. SMALL, "append")
    assert.equal(1, status)
    assert.matches("^ A simulator limit may be the cause%. n0: it wrote %S+, as n1 did.*INVALID",
      text)
  end)

  it("are blamed for a crash if none of them looks for that file", function()
    assert.equal(1, select(2, sim("test" .. SMALL, "crash")))
  end)

  it("hear nothing of the cache of their runtime", function()
    assert.matches("[Ss]imulator limit", (sim("test" .. SMALL, "cached")))
    assert.not_matches("[Ss]imulator limit", (sim("test" .. SMALL, "cached", "DENO_DIR=deno")))
  end)

  it("hear nothing of a common log, or of files with their own names", function()
    local text, status = sim("test" .. SMALL, "own")
    assert.equal(0, status)
    assert.not_matches("[Ss]imulator limit", text)
  end)
end)
