--- Lays out the lists of the command `new`.

local examples = require "sim.new.examples"
local layout = require "cli.layout"
local lists = require "sim.base.lists"
local policies = require "hearsay.gossip.policies"
local program = require "cli.program"
local usage = require "cli.usage"

local listing = {}

local LEFT = 42 -- columns for the first half of the challenges
local LABEL = 17 -- columns for the label of a list of names
local COMMAND = 31 -- columns for a command

local COMMANDS = {
  { "3b", "writes a starter; add --solution for ours" },
  { "policy", "writes a gossip policy of your own" },
  { "workload SCRIPT", "writes a workload for your script" },
  { "nats", "writes the configuration of a NATS server" },
  { "variants", "lists other solutions, and our policies" },
}

---@param entry {name: string}
---@return string
local function name_of(entry)
  return entry.name
end

---@param task {name: string, title: string}?
---@return string
local function cell(task)
  return task and ("  %-4s%s"):format(task.name, task.title) or ""
end

--- Returns the list that `new` prints without arguments, which fits on a screen of 80 by 24.
---@param tasks {name: string, title: string}[] the challenges, and Maelstrom's other workloads
---@param servers string[]
---@return string
function listing.starters(tasks, servers)
  local numbered, others = {}, {}
  for _, task in ipairs(tasks) do
    table.insert(task.name:find("^%d") and numbered or others, task)
  end
  local out, half = { "Challenges:" }, (#numbered + 1) // 2
  for i = 1, half do
    table.insert(out, layout.pad(cell(numbered[i]), LEFT) .. cell(numbered[half + i]))
  end
  table.insert(out, "")
  usage.row(out, "Other workloads:", table.concat(lists.map(others, name_of), ", "), LABEL)
  usage.row(out, "Examples:", table.concat(lists.map(examples.all, name_of), ", "), LABEL)
  usage.row(out, "Real servers:", table.concat(servers, ", "), LABEL)
  table.insert(out, "")
  for _, command in ipairs(COMMANDS) do
    usage.row(out, ("%s new %s"):format(program.sim, command[1]), command[2], COMMAND)
  end
  return table.concat(out, "\n") .. "\n"
end

--- Returns the list that `new variants` prints.
---@param variants string[]
---@return string
function listing.variants(variants)
  return ("Variants:\n  %s\n\nGossip policies:\n  policy\n  policy %s\n\nTo write one: %s new %s\n")
    :format(table.concat(variants, "\n  "), table.concat(policies.names, "\n  policy "),
      program.sim, variants[1])
end

return listing
