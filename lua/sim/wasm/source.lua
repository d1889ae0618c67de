--- Programs in WebAssembly: builds them from source, and finds Node.js to run them. A source is a
-- folder in Go or Rust, or a file.
-- @module sim.wasm.source

local failure = require "sim.failure"
local kinds = require "sim.cli.kinds"
local lists = require "sim.lists"
local system = require "sim.system"
local worlds = require "hearsay.world"

local CACHE = "store/programs"
local OLDEST = 18 -- version of Node.js

local engine -- what source.engine has found

-- For each language: what it needs, a test of that, and the command that builds $program in the
-- folder of the source. $file is the one to build, or empty. `set` goes before both commands.
local LANGUAGES = {
  c = {
    needs = "clang with wasi-libc",
    test = "echo 'int main(void) {}' | clang --target=wasm32-wasi -x c - -o /dev/null",
    build = 'clang --target=wasm32-wasi -O2 -o "$program" "$file"',
  },

  -- Before Rust 1.78 the target is called wasm32-wasi.
  rust = {
    needs = "Rust's target wasm32-wasip1 (rustup target add wasm32-wasip1)",
    set = "target=$(rustc --print target-list | grep -xE 'wasm32-wasi(p1)?' | tail -n 1)\n",
    test = '[ -d "$(rustc --print target-libdir --target "$target")" ]',
    build = [[
cargo build --release --target "$target" --target-dir "$program.d" ${file:+--bin "${file%.rs}"} ||
  exit
set -- "$program.d/$target"/release/*.wasm
[ $# = 1 ] || { echo "It has several programs: give the file of one, in src/bin"; exit 1; }
cp "$1" "$program"]],
  },

  -- Debian installs its newer Go beside the default one. The build patches two files of Go's
  -- library. The first patch disables signals: in WebAssembly a program that waits for them never
  -- reads its input again. The second stops the heap from clearing unused memory, which saves 4 MB
  -- a node. Older versions of packages such as logrus compile only with the tag appengine.
  go = {
    needs = "Go 1.21 or newer",
    set = [[
has_go() { [ -e "$(cd / && go env GOROOT)/src/syscall/os_wasip1.go" ]; }
has_go || PATH=/usr/lib/go-1.21/bin:$PATH
]],
    test = "has_go",
    build = [[
root=$(go env GOROOT)/src
signal=$root/os/signal/signal_unix.go malloc=$root/runtime/malloc.go
sed 's/process(.*signal_recv()))/select {}/' "$signal" >"$program.signal.go"
sed '/sysFreeOS(.*, \(pAligned-p\|endLen\))$/d' "$malloc" >"$program.malloc.go"
printf '{"Replace": {"%s": "%s", "%s": "%s"}}' "$signal" "$program.signal.go" \
  "$malloc" "$program.malloc.go" >"$program.json"
export GOOS=wasip1 GOARCH=wasm
build() { go build "$@" -overlay "$program.json" -o "$program" $file; }
errors=$(build 2>&1) || build -tags appengine >/dev/null 2>&1 || { echo "$errors"; exit 1; }
[ "$(head -c 7 "$program")" != '!<arch>' ] || {
  echo "It is a library: give the folder of a program, such as cmd/echo"; exit 1; }]],
  },
}

local source = {
  built = {}, -- source to program, for the threads of a sweep
}

local function language_of(path)
  if path:find("%.c$") then
    return "c"
  elseif path:find("%.go$") then
    return "go"
  elseif path:find("%.rs$") or system.exists(path .. "/Cargo.toml") then
    return "rust"
  end
  return system.run("ls " .. kinds.quote(path) .. "/*.go") and "go" or nil
end

--- Whether a path is a source that can be built.
function source.is_source(path)
  return source.built[path] ~= nil or language_of(path) ~= nil
end

--- Builds a source unless that was done before. Returns the program's path, or raises a failure.
function source.build(path)
  if source.built[path] then
    return source.built[path]
  end
  local language = LANGUAGES[language_of(path)]
  local program = CACHE .. "/" .. path:gsub("%W+", "-"):gsub("^%-", "") .. ".wasm"
  io.stderr:write(("building %s\n"):format(program))
  local set = ([[
mkdir -p %s
folder=%s file= program=$PWD/%s
[ -d "$folder" ] || { file=${folder##*/} folder=$(dirname "$folder"); }
cd "$folder" || exit
%s]]):format(CACHE, kinds.quote(path), program, language.set or "")
  local is_built, text = system.run(set .. language.build)
  if is_built then
    source.built[path] = program
    return program
  elseif not system.run(set .. language.test) then
    failure.raise(("%s needs %s to run in virtual time. In real time any program runs: build it, "
      .. "and give its file"):format(path, language.needs))
  end
  failure.raise(("%s cannot be built for virtual time:\n%s"):format(path, text))
end

--- Returns the two words that start our engine in Node.js, or raises a failure. It checks the
-- version, since `node` may also be our own program.
function source.engine()
  if engine then
    return engine
  end
  local found = "there is none here (Debian's package is nodejs)"
  for _, name in ipairs({ "node", "nodejs" }) do
    local version = (system.run(name .. " --version") or ""):match("^v(%d+)")
    if version and tonumber(version) >= OLDEST then
      engine = { name, worlds.find_script("lua/sim/wasm/engine.js") }
      return engine
    end
    found = version and "yours is version " .. version or found
  end
  failure.raise(("programs in WebAssembly run in Node.js %d or newer; %s"):format(OLDEST, found))
end

--- Lists the files of a source, for ./sim watch. The path may be nil.
function source.files(path)
  local found = path
    and system.run("find " .. kinds.quote(path) .. " -name '*.go' -o -name '*.c' -o -name '*.rs'")
  return lists.matches(found or "", "[^\n]+")
end

return source
