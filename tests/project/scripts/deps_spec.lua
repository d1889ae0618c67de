-- #slow
-- The advice of scripts/deps on a system without apt-get, followed with stand-ins for the package
-- managers.

local shell = dofile("tests/helpers/shell.lua")

-- Installs the files of each package that it knows. Busted brings its dependencies, but not lpeg.
local MANAGER = [[
#!/bin/sh
put() { for file; do mkdir -p "usr/${file%/*}" && : >"usr/$file" && chmod +x "usr/$file"; done; }
lua=share/lua/5.4 c=lib/lua/5.4
[ "${0##*/}" != brew ] || while read -r _; do :; done # Homebrew can read its input
for word; do
  case ${0##*/}:$word in
  *:install | *:--* | brew:lua@5.4 | dnf:lua-devel) ;;
  brew:cnats | brew:nats-server) ;;
  brew:luarocks | dnf:luarocks) cp "$0" usr/bin/luarocks ;;
  brew:cmocka | dnf:libcmocka-devel) put include/cmocka.h lib/libcmocka.a ;;
  brew:coreutils | dnf:coreutils) put bin/timeout ;;
  brew:python | dnf:python3) put bin/python3 ;;
  brew:llvm) put bin/clang-tidy ;;
  dnf:clang-tools-extra) put bin/clang-format bin/clang-tidy ;;
  dnf:ShellCheck) put bin/shellcheck ;;
  brew:clang-format | *:cppcheck | brew:shellcheck | brew:luacheck | luarocks:luacheck)
    put bin/$word ;;
  luarocks:busted) put $lua/busted/runner.lua $lua/luassert/init.lua $lua/pl/tablex.lua \
    $lua/dkjson.lua $c/lfs.so $c/system/core.so $c/term/core.so ;;
  luarocks:luassert | luarocks:luafilesystem | luarocks:luasystem | luarocks:lua-term) ;;
  luarocks:penlight | luarocks:dkjson) ;;
  luarocks:lpeg) put $c/lpeg.so ;;
  *) echo "no package $word" >&2 && exit 1 ;;
  esac
done
]]

-- Makes a system that has only the basic tools, and returns a function that runs a command there.
local function bare_system(sh)
  local commands = ([[mkdir -p scripts usr/bin &&
    cp ROOT/scripts/deps ROOT/scripts/libs ROOT/scripts/packages.txt scripts &&
    for tool in awk chmod cp grep mkdir sed sh sort tr; do ln -s "$(command -v $tool)" usr/bin; done
  ]]):gsub("ROOT", sh.root)
  sh:run(commands, { cwd = sh.folder })
  sh:write("scripts/env", shell.read("scripts/env") .. 'prefixes=usr machine=any PATH=$PWD/usr/bin')
  sh:write("usr/bin/brew", MANAGER)
  sh:write("usr/bin/dnf", MANAGER)
  sh:write("usr/bin/sudo", '#!/bin/sh\nexec "$@"\n')
  sh:run("chmod +x brew dnf sudo", { cwd = sh:path("usr/bin") })
  return function(command)
    return sh:run("PATH=$PWD/usr/bin; " .. command, { cwd = sh.folder })
  end
end

describe("the advice of scripts/deps", function()
  for _, system in ipairs({ "macOS", "Fedora" }) do
    it("is enough on " .. system, function()
      local run = bare_system(shell.open(finally))
      local ran = run("scripts/deps build test lint")
      assert.equal(1, ran.status)
      local advice = {}
      for _, line in ipairs(shell.lines(ran.err:match("On " .. system .. ", type:\n(.*)"))) do
        if not line:find("^  ") then
          break
        end
        table.insert(advice, line:sub(3) .. "\n")
      end
      advice = table.concat(advice)
      assert.equal(advice, run("scripts/deps --commands " .. system .. " test lint").out)
      assert.same({ out = "", err = "", status = 0 }, run("set -e\n" .. advice))
      assert.same({ out = "", err = "", status = 0 }, run("scripts/deps build test lint"))
    end)
  end
end)

describe("a job for macOS", function()
  for _, name in ipairs({ "release", "test" }) do
    it("of " .. name .. ".yml installs the Lua packages too", function()
      local run = bare_system(shell.open(finally))
      local workflow = shell.read(".github/workflows/" .. name .. ".yml")
      run(workflow:match("run: ([^\n]*deps %-%-commands macOS[^\n]*)"))
      assert.same({ out = "", err = "", status = 0 }, run("scripts/deps test"))
    end)
  end
end)
