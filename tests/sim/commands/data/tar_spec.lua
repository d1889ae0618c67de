-- The system's tar and our reader agree on names and sizes that do not fit into a plain header.

local tar = require "sim.data.tar"
local shell = dofile("tests/helpers/shell.lua")

describe("a tar file", function()
  local sh = shell.open(teardown)

  it("has long names, and members of over 8 GiB", function()
    local sizes = { [("a"):rep(100)] = 1, ["b/" .. ("c"):rep(99)] = 512, d = (1 << 33) + 5,
      [("e/"):rep(494) .. "f"] = 0, [("g/"):rep(495) .. "h"] = 0 }
    local file <close> = assert(io.open(sh:path("all.tar"), "w+b"))
    for name, bytes in pairs(sizes) do
      file:write(tar.header(name, bytes, 0))
      file:seek("cur", bytes + #tar.padding(bytes)) -- the hole takes no space
    end
    file:write(tar.END):flush()
    local ours, why = tar.list(file)
    local read, listed = {}, {}
    for _, member in ipairs(ours) do
      read[member.name] = member.bytes
    end
    for _, line in ipairs(shell.lines(sh:run("tar -tvf " .. sh:path("all.tar")).out)) do
      local name = line:match("%S+$")
      listed[name] = line:find((" %d "):format(sizes[name])) and sizes[name]
    end
    assert.same({ sizes, sizes }, { read, listed, why })
  end)
end)
