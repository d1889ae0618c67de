-- Finds and builds programs in Go. For the fields, see sim.program.languages.

local lists = require "sim.base.lists"
local system = require "sim.base.system"
local traces = require "sim.program.traces"
local tree = require "sim.program.tree"

local MAIN = "\nfunc main%(%)"

---@type sim.Language
local go = {
  name = "Go",
  compiler = "go",
  wasm_needs = "Go 1.21 or newer",
  has_wasm = "has_go",
  manifest = "go.mod",
  caches = { { variable = "GOCACHE" }, { variable = "XDG_CACHE_HOME", pattern = "/go%-build/" } },
  watched = { "go", "mod" },
  error_pattern = "%.go:%d+:%d+: ([^\n]+)",
  download_errors = { ': Get "https?://', ": reading https?://", "module lookup disabled",
    ": git ls%-remote ", "toolchain not available", "go%.mod requires go >=", "go: download go1" },
  crashes = { { "^panic: ", "here", traces.go }, { "^fatal error: ", "here", traces.go } },

  -- If the default Go cannot build for WebAssembly, try Go 1.21 where Debian installs it.
  set = [[
has_go() { [ -e "$(cd / && go env GOROOT)/src/syscall/os_wasip1.go" ]; }
has_go 2>/dev/null || PATH=/usr/lib/go-1.21/bin:$PATH]],

  -- The build patches Go's standard library, and warns when a patch does not apply.
  --
  -- The first patch disables signals, because in WebAssembly a program that waits for them never
  -- reads its input again. The second stops the heap from clearing unused memory, which saves 4 MB
  -- a node. It tries two files, because newer versions of Go have moved that code.
  --
  -- A failed build is retried with the tag appengine, which old versions of packages such as logrus
  -- need.
  wasm = [[
root=$(go env GOROOT)/src files=
patch() {
  copy=$program.${1##*/}
  sed -E "$2" "$root/$1" >"$copy" 2>/dev/null && ! cmp -s "$root/$1" "$copy" || return
  files="${files:+$files, }$(json "$root/$1"): $(json "$copy")"
}
json() { printf '"%s"' "$(printf %s "$1" | sed 's/["\\]/\\&/g')"; }
warn() { echo "hearsay: warning: our patch for $1 does not apply to $(go env GOVERSION): $2"; }
patch os/signal/signal_unix.go 's/process\(.*signal_recv\(\)\)\)/select {}/' ||
  warn signals "a program that calls signal.Notify cannot run in WebAssembly"
patch runtime/malloc.go '/sysFreeOS\(.*, (pAligned-p|endLen)\)$/d' ||
  patch runtime/mem_sbrk.go '/memFree\(r, l\)$/d' ||
  warn "the heap" "each node takes a few MB more"
printf '{"Replace": {%s}}' "$files" >"$program.json"
export GOOS=wasip1 GOARCH=wasm
build() { go build -overlay "$program.json" -o "$program" "$@"; }
errors=$(build "$@" 2>&1) && exit
case $errors in *GOMODCACHE*) # Go refuses to patch a toolchain that it has downloaded
  warn "signals and the heap" "it is in the module cache; install that version to avoid this"
  echo '{}' >"$program.json"
  errors=$(build "$@" 2>&1) && exit
esac
build -tags appengine "$@" >/dev/null 2>&1 || { echo "$errors"; exit 1; }]],

  native = 'go build -o "$program" "$@"',

  -- Lists only the files of the user's own modules, which have no version or are replaced in
  -- go.mod. All other modules are downloaded dependencies.
  imports = [[
go env GOMOD GOWORK | sed -n '/go\.[a-z]*$/p; s/\.mod$/.sum/p'
each() { printf '{{range .%s}}{{$.Dir}}/{{println .}}{{end}}' "$@"; }
GOPROXY=off go list -e -deps -f "{{with .Module}}{{if or .Replace (not .Version)}}{{with \$}}
$(each GoFiles CgoFiles InvalidGoFiles CFiles HFiles EmbedFiles){{end}}{{end}}{{end}}" "$@"]],
}

local function sources_in(files)
  return lists.filter(files, function(file)
    return file:find("%.go$") and not file:find("_test%.go$")
  end)
end

-- Splits Go files into those that define main and the others. Tests, and files marked "go:build
-- ignore", are in neither list.
local function split(files)
  local _, built = tree.split(sources_in(files), "\n//go:build ignore")
  return tree.split(built, MAIN)
end

function go.programs(files)
  return tree.programs((split(files)))
end

-- Returns the source paths in the file table that a Go binary keeps for stack traces. The main
-- package comes last.
local function recorded_files(bytes)
  local files, from = {}, bytes:find("/runtime/proc.go\0", 1, true)
  while from do
    local file, after = bytes:match("^([^%c]+)\0()", from)
    files[#files + 1], from = file and file:match("^/.*%.go$"), after
  end
  return files
end

-- Returns the source files of a Go binary. Its table for stack traces omits files without compiled
-- code. So this lists every file of each package in that table, and also the module's files that
-- define no function.
function go.built_from(binary)
  local recorded, is_used, main = recorded_files(system.read(binary) or ""), {}, nil
  for at = #recorded, 1, -1 do
    local file = recorded[at]
    is_used[tree.parent(file)] = true
    local text = not main and "\n" .. (system.read(file) or "")
    main = main or text and text:find("\npackage main") and text:find(MAIN) and file
  end
  if not main then
    return nil
  end
  local module = tree.find_above(tree.parent(main), "go.mod")
  local _, others = split(tree.files(tree.parent(module or main), not module and 1 or nil))
  local with_code, without = tree.split(others, "\nfunc ")
  return lists.append(lists.append({ main, module }, without),
    lists.filter(with_code, function(file) return is_used[tree.parent(file)] end))
end

function go.find(path)
  local is_file = tree.extension(path) == "go" and system.is_file(path)
  if not is_file and not system.is_folder(path) then
    return nil
  end
  local folder = is_file and tree.parent(path) or path
  local mains, helpers = split(tree.files(folder, 1))
  local file = folder .. "/" .. tree.name(path)
  local is_main = is_file and tree.split({ file }, MAIN)[1] ~= nil
  if #mains == 1 and (not is_main or tree.name(mains[1]) == tree.name(path)) then
    local is_module = tree.find_above(folder, "go.mod")
    return { folder = folder,
      attempts = { is_module and "." or tree.words(folder, lists.append(mains, helpers)) } }
  -- Try the file alone first, since the other files may belong to another main file.
  elseif is_file and (is_main or not mains[1]) then
    local alone = tree.words(folder, { file })
    return { folder = folder,
      attempts = { alone, is_main and helpers[1] and alone .. " " .. tree.words(folder, helpers)
        or nil },
      is_library = not is_main and not system.read(file):find("package main") }
  end
end

return go
