-- #full
-- Finding, building and starting the programs that people have.

local names = require "sim.program.find.names"
local search = require "sim.program.find.search"
local shell = dofile("tests/helpers/shell.lua")

-- Answers init, and nothing else: the runs here have no load.
local INIT_OK = '{"src":"n0","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}'
local NODE = "read -r line; echo '" .. INIT_OK .. "'; read -r line\n"

local HAS_SUPERVISOR = not dofile("tests/sim/supervisor/native/lab.lua").obstacle()

local function has(command)
  return os.execute("command -v " .. command .. " >/dev/null")
end

describe("a name", function()
  for name, meant in pairs({
    ["challenge-3b-broadcast"] = { "broadcast", "3b" }, ["broadcast/c"] = { "broadcast", "3c" },
    ["cmd/maelstrom-broadcast"] = { "broadcast" }, ["ch03d"] = { "broadcast", "3d" },
    ["1echo"] = { "echo" }, ["src/challenge-2"] = { "unique-ids" }, ["2uid"] = { "unique-ids" },
    ["5C1-Kafka-Style-Log"] = { "kafka", "5c" },
    ["04-multi-node-broadcast"] = { "broadcast", "3b" },
    ["GrowOnlyCounter"] = { "g-counter" }, ["pn_counter"] = { "pn-counter" },
    ["txn-read-uncommitted"] = { "txn-rw-register", "6b" }, ["raft"] = { "lin-kv" },
    ["5b-kafka-lin-kv"] = { "kafka", "5b" }, ["6b-txn-broadcast"] = { "txn-rw-register", "6b" },
    ["maelstrom-echo/counter"] = { "g-counter" }, ["5b/lin_kv"] = { "kafka", "5b" },
    ["4-broadcast-counter"] = { "g-counter" }, ["part3/b"] = { "broadcast", "3b" },
    ["broadcast-efficiency-part-2"] = { "broadcast", "3e" },
    ["cmd/c3-broadcast/single-node"] = { "broadcast", "3a" }, ["cmd/c5-kafka"] = { "kafka" },
    ["cmd/c3-broadcast/c"] = { "broadcast", "3c" },
    ["python3 mine"] = {}, ["internal/v2/server"] = {}, ["grid"] = {},
    ["encounters/main"] = {}, ["gazechoir"] = {}, ["communique"] = {}, ["counterpart"] = {},
    ["gcounter"] = { "g-counter" }, ["uniqueids"] = { "unique-ids" }, ["echoserver"] = { "echo" },
    ["default-broadcast"] = { "broadcast" },
  }) do
    it(name .. " stands for " .. (meant[2] or meant[1] or "nothing"), function()
      assert.same(meant, { names.read(name) })
    end)
  end
end)

describe("--bin", function()
  local sh = shell.open(teardown)

  local function write(name, text, is_executable)
    sh:run("mkdir -p " .. shell.quote(sh:path(name):match("^(.*)/")))
    sh:write(name, text)
    sh:run(("chmod %s %s"):format(is_executable and "755" or "644", shell.quote(sh:path(name))))
  end
  local function test(bin, more)
    return sh:run(("%s/sim test -w echo --node-count 1 --rate 0 --time-limit 0.01 --no-report "
      .. "--bin %s %s"):format(sh.root, shell.quote(bin), more or ""), { cwd = sh.folder })
  end
  local function runs(bin, more)
    local ran = test(bin, more)
    assert(ran.status == 0, ran.err .. ran.out)
    return ran
  end
  local function refuses(bin, text)
    local ran = test(bin)
    assert.equal(254, ran.status)
    assert.matches(text, ran.err, 1, true)
    return ran.err
  end

  it("takes a file in the current folder before the PATH, whatever its name", function()
    for _, name in ipairs({ "echo", "node", "My Nodes/it's mine" }) do
      write(name, "#!/bin/sh\n" .. NODE, true)
      runs(name)
      os.remove(sh:path(name))
    end
    assert.equal(0, sh:run(sh.root .. "/sim check", { cwd = sh.folder }).status)
  end)

  it("keeps a build under its content, so that another command cannot change it", function()
    local function build(status)
      write("kept/main.c", ("int main(void) { return %d; }\n"):format(status))
      test("kept/main.c", "--real-time")
      return sh:path("store/programs/")
        .. sh:run("readlink " .. sh:path("store/programs/kept-main-c.bin")).out:gsub("\n", "")
    end
    local first = build(3)
    local inode = sh:run("ls -i " .. first).out
    local second = build(4)
    assert.same({ 3, 4 }, { sh:run(first).status, sh:run(second).status })
    assert.same({ first, inode }, { build(3), sh:run("ls -i " .. first).out })
    assert.not_matches("new%-", sh:run("ls " .. sh:path("store/programs/builds")).out)
  end)

  it("does not take a folder for the command in front of a script", function()
    write("sh/mine", NODE)
    runs("sh sh/mine")
  end)

  it("names what is wrong with a first line", function()
    write("crlf", "#!/bin/sh\r\n", true)
    refuses("crlf", "ends with a carriage return")
    write("bom", "\xEF\xBB\xBF#!/bin/sh\n", true)
    refuses("bom", "begins with a byte order mark")
    write("gone", "#!/no/such/sh\n", true)
    refuses("gone", "names the interpreter /no/such/sh, which is not installed")
    write("env", "#!/usr/bin/env -S no-such-runtime run\n", true)
    refuses("env", "names the interpreter no-such-runtime, which is not installed")
  end)

  it("advises chmod only where it helps", function()
    write("plain", "#!/bin/sh\n" .. NODE)
    assert.matches("Maelstrom needs chmod +x ./plain", runs("plain").err, 1, true)
    write("binary", "\x7fELF\2\1\1\0\0")
    refuses("binary", "type chmod +x ./binary")
    write("mine.cpp", "int main() {}\n")
    assert.not_matches("chmod", refuses("mine.cpp", "c++ -O2 -pthread -o ./mine ./mine.cpp"))
    write("notes.txt", "hello\n")
    assert.not_matches("chmod", refuses("notes.txt", "Name its interpreter"))
  end)

  it("says that the name of a Lua script ends in lower case", function()
    write("NODE.LUA", 'local node = require "hearsay"\n')
    refuses("NODE.LUA", "must end in .lua, in lower case. Rename it to ./NODE.lua")
  end)

  it("points to the guide for a file that describes services", function()
    for _, name in ipairs({ "Procfile", "docker-compose.yml", "compose.test.yaml" }) do
      write(name, "web: node app.js\n")
      refuses(name, "help servers")
    end
  end)

  it("starts a jar with java, and TypeScript with the project's tsx", function()
    write("tools/java", '#!/bin/sh\n[ "$*" = "-jar ./mine.jar" ] || exit 1\n' .. NODE, true)
    write("mine.jar", "PK\3\4")
    local ran = sh:run(("PATH=%s:$PATH %s/sim test mine.jar -w echo --node-count 1 --rate 0 "
      .. "--time-limit 0.01"):format(sh:path("tools"), sh.root), { cwd = sh.folder })
    assert.equal(0, ran.status)
    write("web/node_modules/.bin/tsx", "#!/bin/sh\n" .. NODE, true)
    write("web/src/mine.ts", "export {};\n")
    runs("web/src/mine.ts")
  end)

  it("lists the programs of a repository unless one has the workload's name", function()
    for _, folder in ipairs({ "cmd/3a", "cmd/3b", "vendor/echo", "maelstrom/demo/echo" }) do
      write("repo/" .. folder .. "/main.go", "package main\nfunc main() {}\n")
    end
    write("repo/echo_test.py", "")
    write("repo/run-echo.sh", "#!/bin/sh\n", true)
    assert.matches("after echo. Choose one:\n  ./sim test ./repo/cmd/3a %-w broadcast [^\n]*\n"
      .. "  ./sim test ./repo/cmd/3b %-w broadcast [^\n]*\n$", test("repo").err)
    write("repo/1-echo/main.lua", shell.read("challenges/echo_1.lua"))
    local ran = runs("repo", "--verbose")
    assert.matches("taking ./repo/1-echo/main.lua", ran.err, 1, true)
    assert.matches("./sim test ./repo/1-echo/main.lua ", ran.out, 1, true)
    write("maven/pom.xml", "")
    assert.matches("cd ./maven && mvn package", refuses("maven", " maven --build\n"), 1, true)
  end)

  it("finds a built program wherever its tool puts it", function()
    local binary, script = "\x7fELF\2", "#!/bin/sh\n"
    for i, case in ipairs({
      { "CMakeLists.txt", "build/echo", binary, "echo.c", "build/libecho.so" },
      { "Makefile", "out/echo", binary, "echo.cpp" },
      { "pom.xml", "target/echo-1.0-jar-with-dependencies.jar", "PK", "target/echo-1.0.jar" },
      { "build.gradle.kts", "build/install/echo/bin/echo", script, "build/libs/echo.jar" },
      { "x.cabal", "dist-newstyle/build/x86_64-linux/ghc-9.0.2/x-0.3/x/echo/build/echo/echo",
        binary },
      { "stack.yaml", ".stack-work/install/x86_64-linux/7f3b8a5c9d/9.4.7/bin/echo-exe", binary },
      { "dune-project", "_build/default/echo/main.exe", binary },
      { "build.zig", "zig-out/bin/echo", binary, "zig-cache/o/1/echo" },
      { "mix.exs", "echo", "#! /usr/bin/env escript\n" },
      { "rebar.config", "_build/default/bin/echo", "#!/usr/bin/env escript\n" },
      { "Echo.csproj", "bin/Debug/net6.0/Echo", binary, "obj/Debug/net6.0/Echo" },
      { "tsconfig.json", "dist/echo.js", "", "src/echo.ts" },
      { "pubspec.yaml", "bin/echo.exe", binary },
      { "README", "1/echo.erl", "#!/usr/bin/env escript\n" },
      { "README", "bin/echo", script .. "exec java Echo\n" },
    }) do
      local folder = "layouts/" .. i
      write(folder .. "/" .. case[1], "")
      for at = 4, #case do
        write(folder .. "/" .. case[at], binary .. "\nint main(", not case[at]:find("%.[ct]"))
      end
      write(folder .. "/" .. case[2], case[3], true)
      local best = search.best(search.programs(sh:path(folder)), "echo", "1")
      assert.same({ sh:path(folder .. "/" .. case[2]), 1 }, { (best[1] or {}).path, #best })
    end
  end)

  it("runs a project's build only when asked, and says when it is out of date", function()
    write("made/node.sh", "#!/bin/sh\n" .. NODE)
    write("made/echo.cpp", "")
    write("made/Makefile", "echo: echo.cpp\n\tcc -o echo -x c shim.txt\n")
    write("made/shim.txt", '#include <unistd.h>\n'
      .. 'int main(void) { execlp("sh", "sh", "made/node.sh", (char *)0); }\n')
    refuses("made", "--build")
    assert.equal(1, sh:run("test -e " .. sh:path("made/echo")).status)
    assert.matches("taking ./made/echo as", runs("made", "--build").err, 1, true)
    assert.not_matches("older", runs("made").err)
    sh:run("touch -t 202001010000 " .. sh:path("made/echo"))
    assert.matches("./made/echo is older than ./made/echo.cpp", runs("made").err, 1, true)
    assert.matches("older", runs("made/echo", "-- fast").err)
    assert.not_matches("older", runs("made/echo", "-- node.py").err) -- it is an interpreter then
    write("unmade/echo.cpp", "")
    write("unmade/Makefile", "all:\n\t@true\n")
    assert.matches("made no program that we can find", test("unmade", "--build").err)
  end)

  it("takes a command in quotes in the program's place", function()
    write("quoted.sh", NODE)
    local ran = sh:run(sh.root .. "/sim test 'sh quoted.sh' -w echo --node-count 1 --rate 0 "
      .. "--time-limit 0.01", { cwd = sh.folder })
    assert.equal(0, ran.status, ran.err)
  end)

  it("builds a folder of C files, or its main file", function()
    write("c/src/main.c", '#include "node.h"\nint main(void) { return serve(); }\n')
    write("c/src/node.c", '#include <stdio.h>\nint serve(void) {\n  getchar();\n'
      .. ("  puts(%q);\n"):format(INIT_OK) .. "  fflush(stdout);\n  while (getchar() != EOF) {}\n"
      .. "  return 0;\n}\n")
    write("c/src/node.h", "int serve(void);\n")
    runs("c")
    assert.not_matches("Fingerprint", runs("c/src/main.c", "--real-time --verbose").out)
  end)

  it("builds Go natively where WebAssembly cannot have it, with the author's errors", function()
    if not has("go") then
      return pending("needs Go")
    end
    write("go/go.mod", "module mine\n\ngo 1.19\n")
    write("go/main.go", "package main\n\nfunc main() { serve() }\n")
    local source = 'package main\n\nimport "syscall"\n\nfunc serve() {\n_ = syscall.Flock\n'
      .. "line := make([]byte, 999)\nsyscall.Read(0, line)\n"
      .. ("syscall.Write(1, []byte(`%s`+\"\\n\"))\nsyscall.Read(0, line)\n}\n"):format(INIT_OK)
    write("go/node.go", source)
    local ran = runs("go/main.go", "--verbose")
    assert.matches(HAS_SUPERVISOR and " %-%-native " or "is built natively and runs in real time: ",
      ran.out .. ran.err)
    assert.matches("cannot run as WebAssembly: ", test("go/main.go", "--wasm").err)
    write("go/node.go", source .. "\nvar _ = mistake\n")
    assert.not_matches("Flock", refuses("go", "undefined: mistake"))
  end)

  it("keeps Rust packages of one name apart", function()
    if not has("cargo") then
      return pending("needs Rust")
    end
    for _, status in ipairs({ 3, 4 }) do
      write(status .. "/Cargo.toml", '[package]\nname = "twin"\nversion = "0.1.0"\n')
      write(status .. "/src/main.rs", ("fn main() { std::process::exit(%d) }\n"):format(status))
    end
    for _, status in ipairs({ 3, 4, 3 }) do
      assert.matches("exited with status " .. status, test("./" .. status, "--real-time").out)
    end
  end)

  it("keeps Rust packages of one name apart when commands build them at once", function()
    if not has("cargo") or not has("flock") then
      return pending("needs Rust and flock")
    end
    local statuses, commands = { 11, 12, 13, 14 }, {}
    for i, status in ipairs(statuses) do
      write(status .. "/Cargo.toml", '[package]\nname = "twin"\nversion = "0.1.0"\n')
      write(status .. "/src/main.rs", ("fn main() { std::process::exit(%d) }\n"):format(status))
      commands[i] = ("%s/sim test -w echo --node-count 1 --real-time --no-report --bin ./%d "
        .. ">%d.out 2>&1 &"):format(sh.root, status, status)
    end
    sh:run("sh -c " .. shell.quote(table.concat(commands, " ") .. " wait"), { cwd = sh.folder })
    for _, status in ipairs(statuses) do
      assert.matches("exited with status " .. status, sh:read(status .. ".out"))
    end
  end)

  it("builds Rust in the project's own target, if it has one", function()
    if not has("cargo") then
      return pending("needs Rust")
    end
    write("built/Cargo.toml", '[package]\nname = "built"\nversion = "0.1.0"\n')
    write("built/src/main.rs", "fn main() { std::process::exit(7) }\n")
    write("built/target/debug/deps/none", "")
    assert.matches("exited with status 7", test("./built", "--real-time").out)
    assert.equal(7, sh:run(sh:path("built/target/debug/built")).status)
  end)

  it("builds Rust with threads natively, under the name that Cargo.toml gives it", function()
    if not has("cargo") then
      return pending("needs Rust")
    end
    write("rust/Cargo.toml", '[package]\nname = "mine"\nversion = "0.1.0"\nedition = "2021"\n'
      .. '[[bin]]\nname = "maelstrom-echo"\npath = "src/bin/first.rs"\n')
    write("rust/src/main.rs", "fn main() {}\n")
    write("rust/src/lib.rs", "")
    write("rust/src/bin/first.rs", "fn main() { std::thread::spawn(|| {\n"
      .. ('for _ in std::io::stdin().lines() { println!("{}", r#"%s"#) }\n'):format(INIT_OK)
      .. "}).join().unwrap() }\n")
    assert.matches("taking ./rust/src/bin/first.rs", runs("rust").err, 1, true)
    assert.matches("cannot run as WebAssembly: it uses threads", test("rust", "--wasm").err)
    assert.matches("exited with status 0", test("rust/src/main.rs", "--real-time").out)
    refuses("rust/src/lib.rs", "is part of a library")
  end)
end)
