-- #slow
-- The environment that scripts/env gives to all tests.

local shell = dofile("tests/helpers/shell.lua")

describe("scripts/env", function()
  local sh = shell.open(teardown)

  it("keeps Cargo from taking an open file for the job server of make", function()
    if sh:run("cargo --version").status ~= 0 then
      return pending("needs Rust")
    end
    sh:run("mkdir -p src/bin", { cwd = sh.folder })
    sh:write("Cargo.toml", '[package]\nname = "three"\nversion = "0.1.0"\n')
    for _, name in ipairs({ "a", "b", "c" }) do
      sh:write("src/bin/" .. name .. ".rs", "fn main() {}\n")
    end
    sh:write("open.txt", "abcdefgh\n")
    local ran = sh:run(([[unset CARGO_MAKEFLAGS && . scripts/env && cd %s &&
      touch -t 202001010000 open.txt && touch -t 202101010000 later.txt &&
      MAKEFLAGS='-j2 --jobserver-auth=3,4' cargo build --quiet --offline 3<open.txt 4<open.txt &&
      find open.txt -newer later.txt]]):format(shell.quote(sh.folder)))
    assert.equal(0, ran.status, ran.err)
    assert.equal("", ran.out)
  end)
end)
