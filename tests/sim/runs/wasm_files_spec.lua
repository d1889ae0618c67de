-- #full
-- Files in WebAssembly answer as native ones do, and the patches of Go's library say when they
-- no longer match.

local go = require "sim.program.languages.go"
local shell = dofile("tests/helpers/shell.lua")

describe("files in WebAssembly", function()
  local sh = shell.open(teardown)
  local source = sh.root .. "/tests/sim/programs/files.c"

  it("answer as those of Linux", function()
    if sh:run("[ $(uname) = Linux ] && node --version && echo 'int main(void) {}' | "
      .. "clang --target=wasm32-wasi -x c - -o /dev/null").status ~= 0 then
      return pending("needs Linux, Node.js, and clang with wasi-libc")
    end
    local here = { cwd = sh.folder }
    -- The input stays open, since descriptor 3 can write to it.
    local native = sh:run(("clang -o native %s && mkfifo in && exec 3<>in && echo >&3 && "
      .. "./native <in"):format(shell.quote(source)), here)
    assert.equal(0, native.status, native.err)
    assert.matches("out has 104 105\n$", native.err)
    sh:run(("%s/sim test %s --wasm -w echo --node-count 1 --no-report"):format(shell.quote(sh.root),
      shell.quote(source)), here)
    assert.same(shell.lines(native.err), shell.lines(sh:read("store/latest/node-logs/n0.log")))
  end)
end)

describe("the patches of Go's library", function()
  local sh = shell.open(teardown)

  -- Runs the build with a stand-in for Go, whose library has these texts.
  local function build(signal, malloc, sbrk)
    sh:run("mkdir -p src/os/signal src/runtime", { cwd = sh.folder })
    sh:write("src/os/signal/signal_unix.go", signal)
    sh:write("src/runtime/malloc.go", malloc)
    sh:write("src/runtime/mem_sbrk.go", sbrk)
    return sh:run('program=$PWD/p\ngo() { [ "$2" = GOROOT ] && pwd || echo go9; }\n' .. go.wasm,
      { cwd = sh.folder }).out
  end

  it("apply to old and new versions", function()
    local signal = "process(syscall.Signal(signal_recv()))\n"
    assert.equal("", build(signal, "sysFreeOS(unsafe.Pointer(p), pAligned-p)\n", "\n"))
    assert.same({ "select {}\n", "" }, { sh:read("p.signal_unix.go"), sh:read("p.malloc.go") })
    assert.equal("", build(signal, "\n", "memFree(r, l)\n"))
    assert.matches("p.mem_sbrk.go", sh:read("p.json"), 1, true)
  end)

  it("warn when they match nothing", function()
    assert.matches("patch for signals does not apply to go9.*\n.*patch for the heap does not apply",
      build("\n", "\n", "\n"))
  end)
end)
