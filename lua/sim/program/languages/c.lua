-- Finds and builds programs in C. For the fields, see sim.program.languages.

local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local system = require "sim.base.system"
local tree = require "sim.program.tree"

local MAIN = "\n[%a ]*%f[%w_]main *%("

---@type sim.Language
local c = {
  name = "C",
  compiler = "cc",
  is_guessed = true,
  watched = { "c", "h" },
  library_error = "fatal error: [^\n]*%.h[':]",
  link_error = "[Uu]ndefined [rs]", -- "reference" or "symbol"
  lacks = { "error while loading shared libraries: ", ": version `%S+' not found" },
  wasm_needs = "clang with wasi-libc",
  has_wasm = "echo 'int main(void) {}' | clang --target=wasm32-wasi -x c - -o /dev/null",
  wasm = 'clang --target=wasm32-wasi -O2 -o "$program" "$@"',
  native = 'cc -O2 -pthread -o "$program" "$@" -lm',
  imports = [[cc -MM -MG "$@" | tr ' ' '\n' | grep '[^:\\]$']],
}

function c.advise(source)
  local file = tree.find_above(source.folder, "CMakeLists.txt")
    or tree.find_above(source.folder, "Makefile")
  return file and ("If it needs its %s, give the folder %s and --build"):format(tree.name(file),
    kinds.quote(tree.parent(file)))
end

local function with_extension(files, extension)
  return lists.filter(files, function(file) return tree.extension(file) == extension end)
end

function c.programs(files)
  return tree.programs((tree.split(with_extension(files, "c"), MAIN)))
end

-- Returns the compiler arguments for a main file, its helper files, and the headers' folders.
local function arguments(folder, files, main, helpers)
  local words = { tree.words(folder, { main, table.unpack(helpers) }) }
  for _, header in ipairs(with_extension(files, "h")) do
    local flag = "-I " .. tree.words(folder, { tree.parent(header) })
    if not lists.contains(words, flag) then
      words[#words + 1] = flag
    end
  end
  return table.concat(words, " ")
end

function c.find(path)
  if tree.extension(path) == "c" and system.is_file(path) then
    local folder = tree.parent(path)
    local file, files = folder .. "/" .. tree.name(path), tree.files(folder, 1)
    local _, helpers = tree.split(with_extension(files, "c"), MAIN)
    helpers = lists.filter(helpers, function(helper) return helper ~= file end)
    return { folder = folder, attempts = { tree.words(folder, { file }),
      helpers[1] and arguments(folder, files, file, helpers) } }
  elseif system.is_folder(path) then
    local files = tree.files(path)
    local mains, helpers = tree.split(with_extension(files, "c"), MAIN)
    local place = #mains == 1 and tree.words(path, { tree.parent(mains[1]) })
    if place == "." or place == "./src" then
      return { folder = path, attempts = { arguments(path, files, mains[1], helpers) } }
    end
  end
end

return c
