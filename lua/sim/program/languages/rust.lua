-- Finds and builds programs in Rust. For the fields, see sim.program.languages.
--
-- Cargo knows which programs a package has and what they are called, so this module asks it.

local failure = require "sim.base.failure"
local json = require "hearsay.json"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local obstacles = require "sim.program.obstacles"
local system = require "sim.base.system"
local traces = require "sim.program.traces"
local tree = require "sim.program.tree"

-- The shell script that builds a Rust program. Its arguments are a program name and further Cargo
-- options, or a single file that has no package. If the user has built the package before, a native
-- build reuses the package's target folder and profile. All other Cargo builds share one target
-- folder, so common dependencies are compiled once.
--
-- In the shared folder, Cargo confuses local packages that have the same name, as when a user
-- copies a project for the next challenge. So we record each package's source folder, and run
-- `cargo clean` on the package when that folder changes. The lock stops another command from
-- cleaning before we have copied our program.
local BUILD = [[
for=${target:+--target $target}
case $1 in *.rs) exec rustc -O --edition 2021 $for -o "$program" "$1"; esac
own=$(cargo metadata --no-deps --offline --format-version 1 2>/dev/null |
  sed -n 's/.*"target_directory":"\([^"\\]*\)".*/\1/p')
for profile in release debug; do
  [ -z "$target" ] && [ -d "$own/$profile/deps" ] && [ -w "$own/$profile" ] || continue
  cargo build --quiet $([ $profile = debug ] || echo --release) --bin "$@" &&
    rm -f "$program" && cp "$own/$profile/$1" "$program"
  exit
done
mkdir -p "$cache/cargo"
! command -v flock >/dev/null || { exec 9>"$cache/cargo/lock" && flock 9; }
cargo tree --prefix none 2>/dev/null | sed -n 's/ (\*)$//; / (\//p' | while read -r name place; do
  owner=$cache/cargo/owner-$target-$name
  [ "$(cat "$owner" 2>/dev/null)" = "$place" ] && continue
  cargo clean --quiet --release $for --target-dir "$cache/cargo" -p "$name" &&
    printf '%s\n' "$place" >"$owner" || exit
done || exit
cargo build --quiet --release $for --target-dir "$cache/cargo" --bin "$@" &&
  rm -f "$program" && cp "$cache/cargo/$target/release/$1${target:+.wasm}" "$program"]]

-- With these features tokio refuses to compile for WebAssembly, so that build need not be tried.
local NATIVE_TOKIO = { "full", "io-std", "rt-multi-thread", "fs", "process", "signal" }

---@type sim.Language
local rust = {
  name = "Rust",
  compiler = "rustc",
  manifest = "Cargo.toml",
  watched = { "rs", "toml" },
  download_errors = { "error: failed to download", "\n +download of %S+ failed",
    "\n +failed to fetch", "\n +failed to clone", "you're using offline mode",
    "requires rustc %d" },
  uncaught = { " panicked at " },
  crashes = { { "^thread .* panicked at .*:$", "after", traces.rust },
    { "^thread .* panicked at ", "here", traces.rust } },
  wasm_needs = "Rust's target wasm32-wasip1 (rustup target add wasm32-wasip1)",
  has_wasm = '[ -d "$(rustc --print target-libdir --target "$(wasi)")" ]',
  -- Before Rust 1.78 the target is called wasm32-wasi.
  set = "wasi() { rustc --print target-list | grep -xE 'wasm32-wasi(p1)?' | tail -n 1; }",
  wasm = "target=$(wasi)\n" .. BUILD,
  native = "target=\n" .. BUILD,
  imports = [[cargo tree --offline --prefix none | sed -n 's/.* (\(\/[^)]*\)).*/\1/p']],
}

-- Code with threads compiles for WebAssembly, but fails when a thread starts. The linker keeps the
-- string RUST_MIN_STACK only if the program can start a thread.
function rust.uses_threads(program)
  return program:find("RUST_MIN_STACK", 1, true) ~= nil
end

-- Reads the sources from the dependency file (a make rule) that Cargo writes beside each program.
function rust.built_from(binary)
  local rule = (system.read(binary .. ".d") or ""):match(": (/[^\n]*)") or ""
  local files = lists.map(lists.matches(rule:gsub("\\ ", "\0"), "%S+"), function(word)
    local file = word:gsub("\0", " ")
    return system.is_file(file) and file or nil
  end)
  return rule:find("%.rs%f[ \0]") and files[1] and files or nil
end

local function needs_tokio(package)
  for _, dependency in ipairs(package.dependencies) do
    local is_always = dependency.kind == json.null and dependency.target == json.null
      and not dependency.optional
    for _, feature in ipairs(dependency.name == "tokio" and dependency.features or {}) do
      if is_always and lists.contains(NATIVE_TOKIO, feature) then
        return true
      end
    end
  end
  return false
end

-- Returns the programs of the package in a folder, or nil and Cargo's complaint. A program has
-- `name`, `file` (relative to the folder), `features`, `is_default` and `needs_tokio`.
local function programs_of(folder)
  local text, why = system.run(("cd -- %s && pwd -P && cargo metadata --no-deps --offline "
    .. "--format-version 1"):format(kinds.quote(folder)))
  local metadata = text and json.decode(text:match("\n({[^\n]*})") or "")
  if not text or not metadata then
    return nil, (why or text or ""):match("\n(.*)$") or why
  end
  local root, found = text:match("^[^\n]*") .. "/", {}
  for _, package in ipairs(metadata.packages) do
    for _, target in ipairs(package.targets) do
      if target.kind[1] == "bin" and package.manifest_path == root .. "Cargo.toml" then
        found[#found + 1] = { name = target.name, features = target["required-features"] or {},
          file = target.src_path:sub(#root + 1):gsub("^%./", ""),
          is_default = target.name == package.default_run, needs_tokio = needs_tokio(package) }
      end
    end
  end
  return found
end

function rust.programs(files)
  local paths, names = {}, {}
  for _, file in ipairs(files) do
    local folder = tree.parent(file)
    local found = tree.name(file) == "Cargo.toml" and programs_of(folder) or {}
    for _, program in ipairs(found) do
      paths[#paths + 1] = #found == 1 and folder or folder .. "/" .. program.file
      names[paths[#paths]] = program.name
    end
  end
  return paths, names
end

function rust.find(path)
  local is_file = tree.extension(path) == "rs" and system.is_file(path)
  local manifest = is_file and tree.find_above(tree.parent(path), "Cargo.toml")
    or system.is_file(path .. "/Cargo.toml") and path .. "/Cargo.toml"
  if not manifest then
    return is_file and { folder = tree.parent(path),
      attempts = { kinds.quote("./" .. tree.name(path)) } } or nil
  end
  local folder = tree.parent(manifest)
  obstacles.need(tree.has_command("cargo"), path,
    path .. " is in Rust, and cargo is not installed", "cargo")
  local found, why = programs_of(folder)
  found = failure.need(found, why and ("%s does not compile:\n%s"):format(path, why))
  local chosen = lists.filter(found, function(program)
    if is_file then
      return tree.is_same(path, folder .. "/" .. program.file)
    end
    return program.is_default
  end)[1] or #found == 1 and found[1]
  if not chosen then
    return is_file and { folder = folder, attempts = {}, is_library = true } or nil
  end
  local words = { chosen.name, "--features", table.concat(chosen.features, ",") }
  return { folder = folder, attempts = { table.concat(lists.map(words, kinds.quote), " ") },
    why_native = chosen.needs_tokio and "it uses tokio, which needs threads" or nil }
end

return rust
