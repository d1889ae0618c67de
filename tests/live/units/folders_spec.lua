local worlds = dofile("tests/live/units/world.lua")

describe("the folders of live", function()
  local world, folders
  before_each(function()
    world = worlds.new()
    folders = world:require("live.folders")
  end)

  local function root(...)
    return folders.root("demo", { ... })
  end

  local function folder()
    return folders.of({ path = "store" }, "n0")
  end

  local WITH_DATA = { path = "store/live/demo", keeps_data = true }
  local BESIDE_DATA = { path = "/db/.live/demo", keeps_data = true, own = "/db", is_script = true }

  it("know from its arguments whether a program keeps data", function()
    assert.same({ path = "store/live/demo", keeps_data = false }, root("mine"))
    assert.same(WITH_DATA, root("mine", "--dir={data}", "x"))
    assert.same({ path = "store/live/demo", keeps_data = true, own = "/db", is_script = true },
      root("a.lua", "--data", "/db", "x"))
    assert.same({ path = "store/live/demo", keeps_data = true, own = "/db" },
      root("mine", "--data=/db"))
    assert.same(WITH_DATA, root("mine", "--data"))
    assert.same({}, world.files)
  end)

  it("keep a script's claim files with its data if the working directory is read-only", function()
    world.read_only.store = true
    assert.same(BESIDE_DATA, root("a.lua", "--data", "/db"))
    assert.same(WITH_DATA, root("a.lua", "--data", "{data}"))
    world.read_only["/db"] = true
    assert.same({ nil, "cannot write to /db: Permission denied" },
      { root("a.lua", "--data", "/db") })
  end)

  it("keep claim files with the data once they are there", function()
    world.folders["/db/.live/demo"] = true
    assert.same(BESIDE_DATA, root("a.lua", "--data", "/db"))
  end)

  it("ask another program for --id if the working directory is read-only", function()
    world.read_only.store = true
    assert.same({ path = "store/live/demo", keeps_data = false, note = "cannot write to "
      .. "/srv/store/live/demo: Read-only file system; so it cannot note which id its data has. "
      .. "Give --id at each start" }, root("mine", "--data", "/db"))
  end)

  it("ignore a damaged claim file", function()
    for _, text in ipairs({ "", "7", '{"disk": 7}', '{"disk": "a.b"}' }) do
      world.files["store/n0.claim"] = text
      assert.is_nil(folder().disk)
    end
  end)

  it("are locked by one host at a time", function()
    local first, second = folder(), folder()
    assert.same({ true, true, false }, { first:lock(), first:lock(), second:lock() })
    assert.is_true(second:write_claim("d2", "today"))
    assert.equal("", world.files["store/n0.claim"])
    assert.is_true(first:write_claim("d1", "today"))
    second:unlock()
    first:unlock()
    assert.same({ true, "d1", false }, { second:lock(), second.disk, first:lock() })
  end)

  it("write the claim file only when it changes", function()
    local ours = folder()
    ours:lock()
    for _, claim in ipairs({ { "d1", "a" }, { "d1", "b" }, { "d2", "b" } }) do
      ours:write_claim(claim[1], claim[2])
      assert.same(claim, { folder().disk, folder().bucket })
    end
    world.failures.rewrite = "disk full"
    assert.is_true(ours:write_claim("d2", "b"))
  end)

  it("notice a claim that another host has just written", function()
    local ours = folder()
    world:folder("n0", { disk = "d1" })
    assert.same({ true, "d1" }, { ours:exists(), ours.disk })
  end)

  it("make the directory for a claim file", function()
    folder():lock()
    assert.same({ store = true }, world.folders)
  end)

  it("are emptied one at a time", function()
    world:folder("n0", { data = true })
    world:folder("n1", { data = true })
    folder():empty()
    assert.same({ true, { ["store/n1/data"] = "" } }, { folder():exists(), world.files })
  end)
end)
