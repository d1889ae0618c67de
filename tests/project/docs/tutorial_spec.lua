-- #slow
-- The tutorial's scripts are run, by its commands, and print what it shows.

local isolation = dofile("tests/helpers/isolation.lua")
local page = dofile("tests/project/docs/page.lua")
local shell = dofile("tests/helpers/shell.lua")

describe("the tutorial", function()
  if isolation.obstacle() then
    return pending(isolation.obstacle())
  end
  it("shows what its commands print", function()
    if not page.has_terminal then
      return pending("needs the program script of util-linux, for a terminal")
    end
    assert.equal(14, page.run("lua/docs/tutorial.md"))
  end)
end)

describe("a page", function()
  if isolation.obstacle() then
    return pending(isolation.obstacle())
  end
  local function run(text, update)
    local path = os.tmpname()
    shell.write(path, text)
    finally(function() os.remove(path) end)
    local compared = page.run(path, nil, update or false)
    return compared, shell.read(path)
  end

  local START = "```txt a.txt\none\ntwo\nthree\n```\n```sh\ncat a.txt\n```\n"

  it("may leave lines out, but shows no other, and none in another order", function()
    assert.equal(1, (run(START .. "```\none\n...\nthree\n```\n")))
    assert.equal(1, (run(START .. "```\n\ntwo\n```\n")))
    for _, shown in ipairs({ "one\nfour", "two\none", "three\nthree", "on" }) do
      local ok, message = pcall(run, START .. "```\n" .. shown .. "\n```\n")
      assert.is_false(ok, shown)
      assert.is_truthy(message:find(":9: the output has no line", 1, true), message)
    end
  end)

  it("may leave words out of a line", function()
    local start = "```txt a.txt\nsize 17 KB\n```\n```sh\ncat a.txt\n```\n"
    assert.equal(1, (run(start .. "```\nsize ...\n```\n")))
    assert.equal(1, (run(start .. "```\nsize ... KB\n```\n")))
    for _, shown in ipairs({ "siz ...", "size...", "size ... MB", "17 ...", " ..." }) do
      assert.is_false(pcall(run, start .. "```\n" .. shown .. "\n```\n"), shown)
    end
  end)

  it("is brought up to date on demand, and only where it is wrong", function()
    local start = "```txt a.txt\nsize 17 KB\nage 3\n```\n```sh\ncat a.txt\n```\nWords.\n"
    local _, after = run(start .. "```\nsize 16 KB\n...\nage 3\n```\nEnd.\n", true)
    assert.equal(start .. "```\nsize 17 KB\n...\nage 3\n```\nEnd.\n", after)
  end)

  it("runs in a folder that has only its own files", function()
    local blocks = page.blocks("```lua x.lua\n1\n```\n\n```\n```\n")
    assert.same({ "lua", "x.lua", "1\n", 1 },
      { blocks[1].language, blocks[1].name, blocks[1].text, blocks[1].line })
    assert.equal("", blocks[2].language)
    assert.equal(1, (run("```txt a\n```\n```sh\necho *\n```\n```\na\n```\n")))
  end)
end)
