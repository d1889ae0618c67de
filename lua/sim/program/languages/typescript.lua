--- Describes how to find and start a program in TypeScript. For the fields, see
--- sim.program.languages.

local failure = require "sim.base.failure"
local json = require "hearsay.json"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local obstacles = require "sim.program.obstacles"
local system = require "sim.base.system"
local tree = require "sim.program.tree"

local STRIPS_TYPES = 22 -- the first version of Node.js that runs TypeScript

---@param path string
---@return boolean
local function is_for_deno(path)
  local folder = tree.parent(path)
  return (tree.find_above(folder, "deno.json") or tree.find_above(folder, "deno.jsonc")
    or (system.read(path) or ""):find("%f[%w]Deno%.")) ~= nil
end

-- Finds a tool that runs TypeScript directly and accepts the same imports as tsc.
---@param folder string
---@return string?
local function runner(folder)
  for _, name in ipairs({ "tsx", "ts-node", "bun" }) do
    local found = tree.find_above(folder, "node_modules/.bin/" .. name)
      or tree.has_command(name) and name
    if found then
      return found
    end
  end
end

-- If a TypeScript file cannot run until tsc has compiled its project, returns the project's folder.
---@param path string
---@return string?
local function project_to_build(path)
  local config = tree.find_above(tree.parent(path), "tsconfig.json")
  if config and not is_for_deno(path) and not runner(tree.parent(path)) then
    return tree.parent(config)
  end
end

---@param folder string
---@return string?
local function build_command(folder)
  local package = json.decode(system.read(folder .. "/package.json") or "{}")
  local scripts = type(package) == "table" and package.scripts
  local install = system.is_file(folder .. "/package.json") and "npm install && " or ""
  if is_for_deno(folder .. "/tsconfig.json") then
    return nil
  elseif type(scripts) == "table" and scripts.build then
    return install .. "npm run build"
  end
  return install .. "npm exec --no -- tsc"
end

-- Returns the JavaScript files that tsc has generated. We take x.js to be generated if the project
-- has an x.ts.
---@param folder string
---@param files string[]
---@return string[]
local function compiled(folder, files)
  local is_source = {}
  for _, file in ipairs(files) do
    is_source[tree.is_below(file, folder) and file:match("([^/]*)%.[cm]?ts$") or ""] = true
  end
  return lists.filter(files, function(file)
    return tree.is_below(file, folder) and is_source[file:match("([^/]+)%.[cm]?js$")]
  end)
end

---@param path string
---@return string[]?
local function interpreter(path)
  local found, project = not is_for_deno(path) and runner(tree.parent(path)), project_to_build(path)
  if found then
    -- Without --transpile-only, ts-node spends seconds on type checks each time a node starts.
    return { found, tree.name(found) == "ts-node" and "--transpile-only" or nil }
  elseif project then
    failure.raise(("%s is part of a tsc project. Give the folder %s and --build, or type npm "
      .. "install tsx"):format(kinds.quote(path), kinds.quote(project)))
  elseif is_for_deno(path) or tree.has_command("deno") then
    return { "deno", "run", "--allow-read", "--allow-env" }
  elseif tonumber((system.run("node --version") or ""):match("^v(%d+)") or 0) >= STRIPS_TYPES then
    return { "node", "--experimental-strip-types", "--no-warnings" }
  end
  obstacles.need(false, path, ("%s is TypeScript, which needs tsx, ts-node, bun, deno or Node.js "
    .. "%d. Type npm install tsx, and then this command again"):format(kinds.quote(path),
    STRIPS_TYPES), "tsx")
end

---@type sim.Language
return {
  name = "TypeScript",
  interpreters = { ts = interpreter },
  is_entry = function(path) return not path:find("%.d%.ts$") and not project_to_build(path) end,
  caches = {
    { pattern = "/tsx%-%d+/[^/]*$" }, { pattern = "/tsx%-cache%-%d+%f[/\0]" },
    { variable = "DENO_DIR" }, { variable = "XDG_CACHE_HOME", pattern = "/deno/" },
    { pattern = "/%.bun/install/cache/" }, { variable = "XDG_CACHE_HOME", pattern = "/bun/" },
    { variable = "BUN_RUNTIME_TRANSPILER_CACHE_PATH" },
  },
  lacks = { "^error: Import '[^']*' failed", "^error: JSR package .* failed to load",
    "^error: Import .* not a dependency", "^error: Could not find .* node_modules" },
  tools = {
    { file = "^tsconfig%.json$", command = build_command, sources = { "ts" }, built = compiled },
  },
}
