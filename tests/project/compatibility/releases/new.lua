-- Each file that the release's `hearsay new` writes gets the same verdict today.

local lists = require "sim.base.lists"
local shell = dofile("tests/helpers/shell.lua")
local starters = dofile("tests/helpers/starters.lua")

local LOAD = " --time-limit 2 --no-report"
local LANGUAGES = { go = "", rust = "", python = ".py", js = ".js" } -- with the suffix of a path

-- The arguments of `test` for the manual's examples in Lua, and for those in other languages.
local EXAMPLES = {
  caspaxos = "caspaxos.lua -w lin-kv --concurrency 2n",
  cart = "cart.lua -w cart-workload.lua", ["cart-workload"] = "cart.lua -w cart-workload.lua",
  lock = "lock.lua -w lock-workload.lua", ["lock-workload"] = "lock.lua -w lock-workload.lua",
  registry = "registry.lua -w registry-workload.lua",
  ["registry-workload"] = "registry.lua -w registry-workload.lua",
}
local SOURCE_FOLDERS = { ["go-bug"] = "go-bug -w broadcast" }

-- The entries of a section of the lists that `new` prints.
local function listed(list, heading)
  local entries = starters.under(list, heading)
  assert(entries[1], heading)
  return entries
end

-- Lets the release write a file. Returns the command that it suggests, as arguments of `test`.
local function write(release, arguments)
  local command, rest = release:output("old", "./sim new " .. arguments)
    :match("Next:\n  %./sim (%l+) ([^\n]*)")
  return (command == "challenge" and "--challenge " or "") .. rest:gsub(" %-%-time%-limit %d+", "")
    :gsub(" %-%-faults %S+", "")
end

-- A program in another language uses nothing of Hearsay's library. So if today's `new` writes the
-- same text, today's own tests cover it.
local function is_unchanged(release, arguments, path)
  return release:run("new", ("./sim new %s && diff -r %s %s"):format(arguments, path,
    shell.quote(release.folders.old .. "/" .. path))).status == 0
end

local function write_challenge(release, name, runs)
  table.insert(runs.lua, write(release, ("%s starter_%s.lua"):format(name, name)))
  table.insert(runs.lua, write(release, ("%s --solution solution_%s.lua"):format(name, name)))
  for language, suffix in pairs(LANGUAGES) do
    local path = ("%s_%s%s"):format(language, name:gsub("%-", "_"), suffix)
    local arguments = ("%s --lang %s %s"):format(name, language, path)
    local test = write(release, arguments)
    table.insert(is_unchanged(release, arguments, path) and runs.unchanged or runs.tools, test)
  end
end

local function write_example(release, name, runs)
  write(release, name)
  if EXAMPLES[name] then
    table.insert(runs.lua, EXAMPLES[name])
  elseif is_unchanged(release, name, name) then
    table.insert(runs.unchanged, name)
  elseif release:expect(SOURCE_FOLDERS[name], "new.lua has no command for %s", name) then
    table.insert(runs.tools, SOURCE_FOLDERS[name])
  end
end

-- Writes everything. Returns the arguments of `test` for the scripts (`lua`), for the files that
-- need a server or a compiler (`tools`), and for the files that need not run (`unchanged`).
local function write_all(release)
  local list, runs = release:output("old", "./sim new"), { lua = {}, tools = {}, unchanged = {} }
  if not list:find("\nVariants:") then
    list = list .. "\n" .. release:output("old", "./sim new variants")
  end
  local tasks = lists.append(listed(list, "Challenges"), starters.under(list, "Other workloads"))
  for _, name in ipairs(tasks) do
    write_challenge(release, name, runs)
  end
  for _, name in ipairs(listed(list, "Variants")) do
    table.insert(runs.lua, write(release, name))
  end
  for _, name in ipairs(listed(list, "Gossip policies")) do
    table.insert(runs.lua, write(release, ("%s my_%s.lua"):format(name, name:match("%S+$"))))
  end
  for _, name in ipairs(listed(list, "Real servers")) do
    table.insert(runs.tools, write(release, name))
  end
  for _, name in ipairs(listed(list, "Examples[%l ]*")) do
    write_example(release, name, runs)
  end
  return runs
end

-- Runs a test on both sides. Returns whether the release could run it. If it could not, today's
-- build must load the file too, and miss the same tool.
local function compare(release, arguments)
  local command = "./sim test " .. arguments .. LOAD
  local old, new = release:run("old", command), release:run("new", command)
  if old.status > 2 then
    release:expect(old.err:match("[^\n]*") == new.err:match("[^\n]*"), "%s\nsaid: %s\ntoday: %s",
      command, old.err, new.err)
    return false
  end
  release:expect(old.status == new.status, "%s: exit status %d, and today %d\n%s", command,
    old.status, new.status, (new.err .. new.out):sub(1, 600))
  local errors = release:script_errors("new")
  release:expect(errors == "" or release:script_errors("old") ~= "", "%s\n%s", command, errors)
  return true
end

return function(release)
  local runs, with_tools = write_all(release), 0
  release:output("old", ("for f in *; do [ -L \"$f\" ] || cp -R \"$f\" %s; done")
    :format(shell.quote(release.folders.new)))
  for _, arguments in ipairs(runs.lua) do
    release:expect(compare(release, arguments), "the release cannot run %s", arguments)
  end
  for _, arguments in ipairs(runs.tools) do
    with_tools = with_tools + (compare(release, arguments) and 1 or 0)
  end
  return ("%d scripts; %d of %d files that need other tools; %d sources that today's `new` writes "
    .. "too"):format(#runs.lua, with_tools, #runs.tools, #runs.unchanged)
end
