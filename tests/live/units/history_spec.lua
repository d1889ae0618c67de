local json = require "hearsay.json"
local worlds = dofile("tests/live/units/world.lua")

describe("a live cluster that has had data", function()
  local IDS = { "n0", "n1", "n2" }
  local world, history, folder

  before_each(function()
    world = worlds.new()
    history = world:require("live.history")
    world:put("formed", "3")
    for i, id in ipairs(IDS) do
      world:hold(id, "d" .. i)
      world:put("data." .. id, "d" .. i)
    end
  end)

  local function run(id)
    world.presence[world.values["seat." .. id]] = "ready"
  end

  -- Returns the id; or "waits" if the host waits for its data; or another refusal.
  local function choose(wanted, root)
    local why, may_retry
    folder, why, may_retry = world:require("live.choice").take(world:claim(), IDS,
      root or { path = "store", keeps_data = false }, wanted)
    return folder and folder.id or may_retry and why:find("^its data: ") and "waits" or why
  end

  describe("invariant 9:", function()
    it("claims nothing from an empty folder, so the real one still opens", function()
      local revision = world.revision
      assert.same({ "waits", "waits" }, { choose("n0"), choose() })
      assert.same({ revision, {} }, { world.revision, world.files })
      world:folder("n0", { disk = "d1", data = true })
      assert.equal("n0", choose("n0"))
    end)

    it("waits if only the claim file is there, as with --data on a missing volume", function()
      local root = { path = "store", keeps_data = true, own = "/db", is_script = true }
      world:folder("n0", { disk = "d1" })
      assert.same({ "waits", "waits" }, { choose(nil, root), choose() })
      world.files["/db/n0/raft.log"] = ""
      assert.equal("n0", choose(nil, root))
    end)

    it("starts the folders with data first, if several nodes share a machine", function()
      world:folder("n0", { disk = "d1" })
      world:folder("n1", { disk = "d2", data = true })
      assert.equal("n1", choose())
    end)

    it("replaces a node while at least half of the nodes run with their data", function()
      run("n1")
      assert.equal("waits", choose("n0"))
      world:hold("n2", "e", "ready") -- a replacement that has not caught up
      assert.equal("waits", choose("n0"))
      world:put("data.n2", "e")
      assert.equal("n0", choose("n0"))
    end)

    it("names NATS as the cause if it cannot tell who has data", function()
      world.failures["get data.n1"] = "no answer"
      assert.equal("JetStream: no answer", choose("n0"))
    end)

    it("notes the machine that it replaces after a release", function()
      assert.is_true(history.release_ids(world:claim().bucket, IDS))
      assert.same({ "n1", "other" }, { choose("n1"), folder.replaces })
    end)

    it("says that an id is taken, and not that its data is missing", function()
      run("n0")
      assert.equal("n0 is taken, by other", choose("n0"))
    end)

    it("starts empty once for each release, even without --id", function()
      assert.is_true(history.release_ids(world:claim().bucket, { "n1" }))
      assert.equal("waits", choose("n0"))
      assert.equal("n1", choose())
      world:put("data.n1", folder.disk)
      folder:unlock()
      folder:give_up()
      assert.equal("waits", choose("n1"))
    end)

    it("advises to give up no id that may belong to a machine which is only down", function()
      local function advice(wanted)
        return (select(2, world:require("live.choice").take(world:claim(), IDS,
          { path = "store", keeps_data = false }, wanted)))
      end
      assert.matches("start the other nodes first.*start%-empty n1$", advice("n1"))
      assert.not_matches("start%-empty", advice())
    end)

    it("lets a node start empty if tests may erase it anyway", function()
      assert.equal("n0", world:require("live.choice").take(world:claim(), IDS,
        { path = "store", keeps_data = false }, "n0", true).id)
    end)

    it("releases no id if one of them runs", function()
      run("n2")
      assert.matches("^n2 runs", select(2, history.release_ids(world:claim().bucket, IDS)))
      assert.equal("waits", choose("n0"))
    end)
  end)

  describe("invariant 10:", function()
    local function is_lost(past)
      world:pass(2)
      assert.is_nil(past:refresh())
      return past:is_lost()
    end

    it("tells the machines without a claim file that the bucket is another one", function()
      local bucket = world:claim().bucket
      world.values.formed, world.revisions.formed = nil, nil
      local fresh = history.new(bucket)
      assert.is_false(is_lost(fresh))
      assert.is_true(is_lost(history.new(bucket, "earlier")))
      assert.is_true(is_lost(fresh))
      assert.matches("start%-empty services$", history.why_refused(bucket))
    end)

    it("serves again when the origin is back, and accepts each other bucket once", function()
      local bucket = world:claim().bucket
      local past = history.new(bucket)
      local function replace(id)
        bucket.id, world.values.history, world.revisions.history = id, nil, nil
        return is_lost(past)
      end
      assert.is_false(is_lost(past))
      assert.same({ true, false, true }, { replace("b"), replace("today"), replace("c") })
      assert.is_true(history.accept_bucket(bucket))
      assert.is_false(is_lost(past))
      assert.is_nil(history.why_refused(bucket))
      assert.is_true(replace("d"))
    end)

    it("writes a new origin into the claim file, but leaves out one that is the bucket", function()
      world:folder("n0", { disk = "d1", data = true })
      choose("n0")
      folder:write_claim("d1", "today", "earlier")
      assert.equal("earlier", json.decode(world.files["store/n0.claim"]).origin)
      folder:write_claim("d1", "today", "today")
      assert.is_nil(json.decode(world.files["store/n0.claim"]).origin)
    end)

    it("keeps the origin in the claim file while it runs on another bucket", function()
      world:folder("n0", { disk = "d1", data = true, bucket = "earlier" })
      assert.equal("n0", choose())
      assert.same({ disk = "d1", bucket = "today", origin = "earlier" },
        json.decode(world.files["store/n0.claim"]))
    end)

    it("does not serve if it cannot look", function()
      world.failures["get history"] = "timeout"
      assert.equal("timeout", history.new(world:claim().bucket):refresh())
    end)
  end)
end)
