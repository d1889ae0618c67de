-- #full
-- Faults of a server's disk, in whole runs.

local kinds = require "sim.base.kinds"
local lab = dofile("tests/sim/supervisor/native/lab.lua")
local options = require "sim.options"
local runs = require "sim.run"
local stage = require "sim.run.stage"

local LOAD = [==[--time-limit 4 --load '[[0.5,0,"add",1],[1.5,0,"add",2]]' ]==]

local function describe_run(line)
  return (options.describe(kinds.command_words("tests/sim/supervisor/native/programs/numbers.lua "
    .. line)))
end

local function run(line)
  return assert(runs.make(describe_run(LOAD .. line)))
end

describe("the disk of a server", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end

  it("brings back a removed file, and says so", function()
    local result = run("way=undo --faults power:n0@1.6-2")
    assert.is_false(result.decision.valid)
    assert.matches("the removal of undo (no sync of its folder)", result.faults[1].text, 1, true)
  end)

  it("names the file that a fault has struck", function()
    for fault, text in pairs({ ["disk-error=sync"] = "syncs of numbers.db fail at n0",
      ["disk-error=write/*.db"] = "writes of numbers.db fail at n0",
      ["disk-error=sync/wal/*"] = "syncs of wal/* fail at n0 (no effect)",
      ["full-disk"] = "the disk is full at n0, with no room for numbers.db" }) do
      local result = run(("--faults %s:n0@1-2"):format(fault))
      assert.same({ text, true }, { result.faults[1].text, result.decision.valid })
      assert.matches(fault, result.command, 1, true)
    end
  end)

  it("restarts a node that refuses writes after an error, and then checks its data", function()
    assert.is_true(run("way=refuse --faults full-disk:n0@1-2 --recovery 60").decision.valid)
    local forgetful = run("way=refuse-and-forget --faults full-disk:n0@1-2")
    assert.is_false(forgetful.results.workload["valid?"])
  end)

  it("leaves a node alone that works again", function()
    assert.same({}, run("--faults full-disk:n0@0.2-1").faults[1].absences)
  end)

  it("keeps the pages of a failed sync for a program that exits, until a kill", function()
    local function last_read(more)
      local history = run("way=exit --faults disk-error=sync:n0@1-2" .. more).history
      return history[#history].result
    end
    assert.same({ 1, 2 }, last_read(""))
    assert.same({ 1 }, last_read(",kill:n0@3-3.5"))
  end)

  it("can damage a file once the kernel has written it back", function()
    local function damage(from)
      local result = run(("way=lazy --time-limit 50 --faults flip-bit:n0@%d-46"):format(from))
      return result.faults[1].text
    end
    assert.equal("no file to damage (no effect)", damage(20))
    assert.equal("a bit flips in numbers.db of n0", damage(45))
  end)

  it("has its syncs failed by the checklist, which finds a retry", function()
    local ran = lab.open(finally).sim("explore numbers.lua way=retry --also disk-error --seeds 20 "
      .. "--without pause,reset,term,power --threads 1 --no-shrink")
    assert.equal(1, ran.status, ran.out)
    assert.matches("values lost.*disk%-error=sync/numbers%.db:n0@2%-14,kill:n0@", ran.out)
  end)

  it("says that the load has not begun while a node is not ready", function()
    local seen
    runs.make(describe_run("way=never-ready --time-limit 2"), function(world, _, get_run)
      world:after(5, function() seen = { stage.of(get_run()) } end)
    end)
    assert.same({ 0, "the load has not begun: n0 is not ready" }, seen)
  end)
end)
