local worlds = dofile("tests/live/units/world.lua")

describe("the choice of an id in live", function()
  local world, keeps_data, own, folder
  before_each(function() world, keeps_data, own = worlds.new(), true, {} end)

  -- Returns the id; or why there is none, after "wait: " if a later try may succeed.
  local function choose(wanted)
    local why, may_retry
    folder, why, may_retry = world:require("live.choice").take(world:claim(), { "n0", "n1" },
      { path = "store", keeps_data = keeps_data, own = own.path, is_script = own.is_script },
      wanted)
    return folder and folder.id or (may_retry and "wait: " or "") .. why
  end

  local function lock(id)
    world.locks["store/" .. id .. ".claim"] = "another host"
  end

  it("prefers an id that was never held, and takes it provisionally", function()
    world:hold("n0", "d0")
    assert.equal("n1", choose())
    assert.is_true(folder.is_provisional)
    assert.is_true(world.folders["store/n1"])
    assert.equal('{"bucket":"today","disk":"f2","origin":false}', world.files["store/n1.claim"])
  end)

  it("takes the id of its folder with the same disk, even from a silent holder", function()
    world:folder("n1", { disk = "d1", data = true })
    world:hold("n1", "d1", "silent")
    assert.equal("n1", choose())
    assert.matches("^my%-vm.*%.d1$", world.values["seat.n1"])
    assert.is_nil(folder.is_provisional)
  end)

  it("takes the id that --id names", function()
    world:folder("n0", { disk = "d0" })
    world:hold("n1", "d1", "silent")
    assert.equal("n1", choose("n1"))
  end)

  for _, case in ipairs({ "a new folder", "its folder", "no disk" }) do
    it("notes whether it replaces the data of another machine, with " .. case, function()
      keeps_data = case ~= "no disk"
      if case == "its folder" then
        world:folder("n1", { disk = "d1", data = true })
      end
      world:hold("n1", "d1")
      assert.equal("n1", choose("n1"))
      assert.equal(case == "a new folder", folder.replaces ~= nil)
    end)
  end

  it("invariant 5: refuses a replaced folder, and takes no free id instead", function()
    world:folder("n0", { disk = "d0", data = true })
    world:hold("n0", "d1")
    assert.matches("^n0 was replaced, by other, so store/n0 is out of date", choose())
    assert.matches("move that folder's files away", choose())
    assert.same({}, world.locks)
    world.files["store/n0.claim"] = nil
    assert.matches("^store/n0.claim is missing or damaged.* give %-%-id n0$", choose())
    assert.equal("n0", choose("n0"))
  end)

  for data, program in pairs({ db = { path = "db" },
    ["db/n0"] = { path = "db", is_script = true } }) do
    it("invariant 5: refuses the replaced data of --data, in " .. data, function()
      own = program
      world:folder("n0", { disk = "d0" })
      world:hold("n0", "d1")
      world.folders[data], world.files[data .. "/raft.log"] = true, "old"
      local refusal = "^n0 was replaced, by other, so " .. data .. " is out of date"
      assert.matches(refusal, choose())
      assert.matches(refusal, choose("n0"))
      world.files[data .. "/raft.log"] = nil
      assert.equal("n0", choose("n0"))
    end)
  end

  it("takes a free id although the folder of --data has files before the first start", function()
    own = { path = "db" }
    world:hold("n0", "d0")
    world.folders.db, world.files["db/settings"] = true, ""
    assert.equal("n1", choose())
    assert.is_false(folder:has_data())
  end)

  it("invariant 6: takes no id of a formed cluster without its folder or --id", function()
    world:put("formed", "2")
    world:hold("n0", "d0", "ready")
    world:hold("n1", "d1")
    assert.matches("^wait: an id: .* has run before, .* in store%. .* one of: n1$", choose())
    world:put("formed", "5")
    assert.matches("has 5 nodes, .* Give %-%-nodes 5", choose())
    keeps_data = false
    assert.equal("n1", choose())
  end)

  it("invariant 6: learns from the bucket that a program keeps data", function()
    keeps_data = false
    world:put("formed", "2")
    world:hold("n0", "d0", "ready")
    world:hold("n1", "d1")
    world:put("data.n0", "d0")
    world:put("data.n1", "d1")
    assert.matches("^wait: an id: .* has run before, .* one of: n1$", choose())
    world.failures["get data.n0"] = "timeout"
    assert.equal("wait: JetStream: timeout", choose())
    world.failures["get data.n0"] = nil
    assert.same({ "n1", "other" }, { choose("n1"), folder.replaces })
    folder:unlock()
    folder:give_up()
    world:hold("n0", "d3", "ready") -- these disks have never had data
    world:hold("n1", "d2")
    world:put("data.n0", "")
    world:put("data.n1", "")
    assert.equal("n1", choose())
  end)

  it("invariant 5: refuses replaced data that no argument names", function()
    keeps_data = false
    world:folder("n0", { disk = "d0", data = true })
    world:hold("n0", "d1")
    assert.matches("^n0 was replaced, by other", choose("n0"))
  end)

  it("refuses when all ids have running holders, and leaves no claim file", function()
    world:hold("n0", "d0", "ready")
    world:hold("n1", "d1", "ready")
    assert.equal("the cluster demo has its 2 nodes", choose())
    assert.same({}, world.files)
  end)

  it("waits for a holder that drains or is silent", function()
    world:hold("n0", "d0", "draining")
    world:hold("n1", "d1", "ready")
    assert.equal("wait: n0 on other, which drains", choose())
    world:hold("n0", "d0", "silent")
    assert.equal("wait: n0 on other, which does not answer", choose())
  end)

  it("waits for the holder of its own folder, unless the program keeps no data", function()
    world:folder("n0", { disk = "d0" })
    world:hold("n0", "d0", "draining")
    assert.equal("wait: n0 on other, which drains", choose())
    keeps_data = false
    assert.equal("n1", choose())
  end)

  for _, case in ipairs({
    { "with data", data = true, keeps_data = true, result = "n0 is taken, by other" },
    { "without data", keeps_data = true, result = "n1" },
    { "with data that no argument names", data = true, keeps_data = false,
      result = "n0 is taken, by other" },
  }) do
    it("finds the id of a folder " .. case[1] .. " taken: " .. case.result, function()
      world:folder("n0", { disk = "d0", data = case.data })
      world:hold("n0", "d0", "ready")
      keeps_data = case.keeps_data
      assert.equal(case.result, choose())
    end)
  end

  it("tries its next folder if the id of the first is taken", function()
    world:folder("n0", { disk = "d0", data = true })
    world:folder("n1", { disk = "d1", data = true })
    world:hold("n0", "d0", "ready")
    assert.equal("n1", choose())
  end)

  it("skips the folder of another host on this machine", function()
    world:folder("n0", { disk = "d0", data = true })
    lock("n0")
    assert.equal("n1", choose())
  end)

  it("says who has locked its folder", function()
    world:put("formed", "2")
    world:folder("n0", { disk = "d0" })
    lock("n0")
    assert.equal("wait: store/n0, which another host on this machine has locked", choose())
    world:hold("n0", "d0", "draining")
    assert.equal("wait: n0 on other, which drains", choose())
    world:hold("n0", "d0", "ready")
    assert.equal("n0 is taken, by other", choose("n0"))
  end)

  it("refuses to choose among folders without claim files", function()
    world:folder("n0", { data = true })
    world:folder("n1", { data = true })
    world:hold("n0")
    assert.equal("this machine has the folders store/n0, store/n1; say with --id which node this "
      .. "is", choose())
  end)

  it("needs a writable folder only if the program keeps data", function()
    world.read_only.store = true
    assert.equal("cannot write to /srv/store/n0: Read-only file system", choose())
    keeps_data = false
    assert.equal("n0", choose())
  end)

  it("makes no folder for a taken id if the program keeps no data", function()
    world.read_only["store/n0.claim"], keeps_data = true, false
    world:hold("n0", "d0", "ready")
    assert.equal("n0 is taken, by other", choose("n0"))
    assert.is_nil(world.folders["store/n0"])
  end)

  it("accepts a writable volume in a read-only directory", function()
    world.read_only = { store = true, ["store/n1"] = false }
    assert.equal("n1", choose("n1"))
  end)

  it("leaves it to the program to report a read-only folder with a writable claim file", function()
    world.read_only["store/n0"] = true
    assert.equal("n0", choose())
  end)

  it("stops at a claim file that cannot be written, if the program keeps data", function()
    world:folder("n0", {})
    world.failures.rewrite = "disk full"
    assert.equal("store/n0.claim: disk full", choose())
    assert.is_nil(world.values["seat.n1"])
    keeps_data = false
    assert.equal("n1", choose("n1"))
  end)

  for call, why in pairs({ subscribe = "NATS", ["get seat.n1"] = "JetStream",
    ["get formed"] = "JetStream" }) do
    it("waits if " .. call .. " fails", function()
      world.failures[call] = "timeout"
      assert.equal("wait: " .. why .. ": timeout", choose())
    end)
  end

  it("waits if it cannot write its claim", function()
    world.failures["put seat.n0"] = "timeout"
    assert.equal("wait: JetStream: timeout", choose("n0"))
  end)
end)
