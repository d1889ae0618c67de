local worlds = dofile("tests/live/units/world.lua")

describe("the hash of a script", function()
  local world = worlds.new()
  world.modules["hearsay.world"] = {
    find_script = function(name) return world.files[name] and name end,
  }
  local hash = world:require("live.script_hash")

  it("covers its text, modules and parameters, but no path", function()
    for _, folder in ipairs({ "a/", "b/" }) do
      world.files[folder .. "main.lua"] = 'require "hearsay" require("lib.ops")'
      world.files[folder .. "lib/ops.lua"] = 'require "main"'
    end
    local first = hash({ "node", "a/main.lua", "--data", "n0" })
    assert.equal(first, hash({ "hearsay", "node", "--data", "n1", "b/main.lua" }))
    assert.not_equal(first, hash({ "node", "a/main.lua", "version=2" }))
    for _, path in ipairs({ "a/main.lua", "b/lib/ops.lua" }) do
      world.files[path] = world.files[path] .. " x = 1"
      assert.not_equal(first, hash({ "node", path:sub(1, 2) .. "main.lua" }))
    end
  end)

  it("is missing for another program", function()
    assert.is_nil(hash({ "python3", "mine.py", "absent.lua" }))
  end)
end)
