local image_cache = require "sim.server.image_cache"
local shell = dofile("tests/helpers/shell.lua")
local system = require "sim.base.system"

describe("the cache of prepared disks", function()
  local sh = shell.open(teardown)
  local cache

  before_each(function()
    assert(system.run("rm -rf " .. shell.quote(sh:path("my cache"))))
    cache = assert(image_cache.open(sh:path("my cache")))
  end)

  local function save(key, bytes, inputs)
    local file <close> = assert(io.tmpfile())
    file:write(bytes)
    cache:save(key, file, inputs or {})
  end

  local function load(key)
    local file <close> = assert(io.tmpfile())
    return cache:load(key, file) and file:seek("set") and file:read("a")
  end

  it("returns the image of a key, and only to its owner", function()
    local large = ("0123456789"):rep(100000)
    save("a", large)
    assert.same({ large, false }, { load("a"), load("b") })
    assert.matches("drwx------", system.run("ls -ld " .. shell.quote(cache.folder)), 1, true)
  end)

  it("ignores an entry with any byte changed or missing, or under another name", function()
    save("a", "image", { "identity 0 " .. sh:path("absent") })
    local path = cache:path_of("a")
    local whole = assert(system.read(path))
    assert.equal("image", load("a"))
    for at = 1, #whole do
      local head = whole:sub(1, at - 1)
      system.write(path, head)
      assert.is_false(load("a"))
      system.write(path, head .. string.char(whole:byte(at) ~ 0x80) .. whole:sub(at + 1))
      assert.is_false(load("a"))
    end
    system.write(cache:path_of("b"), whole)
    assert.is_false(load("b"))
  end)

  it("keeps no image with an input of unknown state", function()
    save("a", "image", { "unknown 0 " .. sh:path("absent") })
    assert.is_false(load("a"))
  end)

  for limit, value in pairs({ max_entries = 2, max_bytes = 30 }) do
    it("drops the least recently used entry above " .. limit, function()
      cache[limit] = value
      for day, key in ipairs({ "a", "b" }) do
        save(key, key)
        assert(system.run(("touch -t 2001010%d0000 %s"):format(day,
          shell.quote(cache:path_of(key)))))
      end
      load("a")
      save("c", "c")
      assert.same({ "a", false, "c" }, { load("a"), load("b"), load("c") })
    end)
  end

  it("does without its folder", function()
    assert.is_nil(image_cache.open(sh:write("file", "") .. "/cache"))
    assert(os.remove(cache.folder))
    save("a", "image")
    assert.is_false(load("a"))
  end)
end)
