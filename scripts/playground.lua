-- Writes build/playground.html from what scripts/playground has built, the Lua files, and the
-- scripts that one can choose there: the challenges, the steps of the tutorial, other solutions.

local challenges = require "sim.options.challenges"
local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local page = require "sim.report.page"
local probe = require "sim.program.probe"
local program = require "cli.program"
local system = require "sim.base.system"

local BUILT = "build/playground/"
local TITLE = "Hearsay: write a node, watch 25 of them gossip"
local FIRST = "broadcast_push_pull" -- rumours, as everybody knows them

local function read(path)
  return assert(system.read(path))
end

local function lines_of(command)
  return lists.matches(assert(system.run(command)), "[^\n]+")
end

-- The text of a script, without the lines that make it a program.
local function script(path)
  return (select(2, program.split_preamble(read(path))))
end

local function tasks(examples)
  for _, task in ipairs(challenges.tasks) do
    examples[#examples + 1] = { group = "Challenges", name = task.name, title = task.title,
      task = task.name,
      script = script("challenges/" .. task.script .. ".lua"), options = task.options,
      path = "challenges/" .. task.script .. ".lua",
      limits = task.limits, published = task.published }
  end
end

-- A step is a section with a script, and the first command that runs it.
local function tutorial(examples)
  local text = read("lua/docs/tutorial.md"):gsub("\\\n%s*", ""):gsub("\n## ", "\0")
  for section in text:gmatch("%z([^\0]+)") do
    local number, title = section:match("^(%d+)%. ([^\n]+)")
    local name, code = section:match("\n```lua (%S+)\n(.-)```")
    local command = name and "hearsay test " .. name:gsub("%p", "%%%0")
    local options = command and section:match(command .. " ([^\n]*)")
    if options then
      examples[#examples + 1] = { group = "Tutorial", name = "step-" .. number,
        title = ("Step %s. %s"):format(number, title),
        script = code, options = options }
    end
  end
  assert((examples[#examples] or {}).group == "Tutorial", "found no step in the tutorial")
end

local function variants(examples)
  for _, entry in ipairs(dofile("scripts/atlas_catalogue.lua")) do
    for _, row in ipairs(entry.rows) do
      local name = row[2]:match("^challenges/variants/([%w_]+)%.lua$")
      if name then
        local challenge = challenges[entry.name]
        local example = { group = "Other ways", name = name, script = script(row[2]), path = row[2],
          title = ("%s: %s"):format(challenge.title, row[1]), options = challenge.options,
          limits = challenge.limits and challenge.limits[2], published = challenge.published }
        example.task = example.limits and example.limits.name
        if name == FIRST then
          example.group, example.title = "Begin here", "Gossip between 25 nodes"
        end
        table.insert(examples, name == FIRST and 1 or #examples + 1, example)
      end
    end
  end
end

-- Whether an example's nodes handle the topology message. This loads its script.
local function has_topology(example)
  local path = BUILT .. example.name .. ".lua"
  assert(system.write(path, example.script))
  return lists.contains(assert(probe({ path }), path .. " does not load").types, "topology")
end

-- Reads the completions of the editor from lua/types: for each
-- module a list of `{sign, name, arguments, help}`; the sign is "." or ":".
local function completions()
  local modules = {}
  for _, path in ipairs(lines_of("find lua/types/hearsay* -type f | LC_ALL=C sort")) do
    local items, module, class, help = {}, nil, nil, nil
    for line in io.lines(path) do
      module = module or line:match("^%-%-%-@meta (%S+)")
      class = line:match("^%-%-%-@class (%S+)") or class
      local field, about = line:match("^%-%-%-@field ([%w_]+)%?? %S+ (.*)")
      local sign, name, arguments = line:match("^function [%w_]+([.:])([%w_]+)(%b()) end")
      if field and class == module then
        items[#items + 1] = { ".", field, "", about }
      elseif sign then
        items[#items + 1] = { sign, name, arguments, help }
      end
      help = line ~= "" and (help or line:match("^%-%-%-([^@].*)")) or nil
    end
    modules[module] = items
  end
  return modules
end

local examples, kinds = {}, {}
tasks(examples)
tutorial(examples)
variants(examples)
for _, example in ipairs(examples) do
  example.hasTopology = has_topology(example)
end

for i, name in ipairs(faults.names) do
  kinds[i] = { name = name, help = faults.get(name).help }
end

local data = {
  examples = examples, files = dofile("scripts/playground_files.lua")(),
  completions = completions(),
  faults = kinds,
  -- A web server compresses base64 badly, so the code is compressed first.
  wasm = lines_of("gzip -9nc " .. BUILT .. "core.wasm | base64 -w0")[1],
  worker = read(BUILT .. "core.js") .. read("lua/playground/bench.js"),
}
assert(system.write("build/playground.html",
  page.render(TITLE, { "../../../../" .. BUILT .. "panel" }, data)))
