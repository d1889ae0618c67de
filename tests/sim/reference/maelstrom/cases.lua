-- The rows of `make test-maelstrom`, in their order.

local catalogue = dofile("scripts/atlas_catalogue.lua")
local challenges = require "sim.options.challenges"
local shell = dofile("tests/helpers/shell.lua")

---@class maelstrom.Case
---@field name string for ONLY
---@field task table its challenge, see sim.options.challenges
---@field arguments string the command line after `maelstrom test`, for a shell
---@field valid boolean the verdict that it must get
---@field files table<string, string>? the texts of files that it needs, by name
---@field is_from_readme boolean? such a case runs only in scripts/isolated
---@field has_kills boolean? such a case runs only if Maelstrom has kills, and its nodes get --data

---@param name string
---@param task table
---@param command string a script and its arguments
---@return maelstrom.Case
local function new_case(name, task, command)
  return { name = name, task = task, valid = true,
    arguments = task.options .. " --bin " .. command:gsub(" ", " -- ", 1) }
end

---@return maelstrom.Case
local function readme_case()
  local arguments = assert(shell.read("README.md"):match("\nmaelstrom test ([^\n]+)"),
    "README.md has no line that begins with `maelstrom test`")
  for _, task in ipairs(challenges.all) do
    if arguments:find("/" .. task.script .. ".lua", 1, true) then
      return { name = "readme", task = task, arguments = arguments, valid = true,
        is_from_readme = true }
    end
  end
  error("the command in README.md runs none of the solutions")
end

-- The README's own script, saved as an editor would: without a run bit or a #! line.
---@return maelstrom.Case
local function own_script_case()
  local readme = shell.read("README.md")
  return { name = "readme-mine", task = challenges.tasks["3b"], valid = true,
    is_from_readme = true,
    arguments = assert(readme:match("\nmaelstrom test ([^\n]+ %-%- mine%.lua)\n")),
    files = { ["mine.lua"] = assert(readme:match("```lua mine%.lua\n(.-)```")) } }
end

local cases = { readme_case(), own_script_case() }

for _, task in ipairs(challenges.all) do
  table.insert(cases, new_case(task.name, task, "challenges/" .. task.script .. ".lua"))
end

for _, entry in ipairs(catalogue) do
  for _, row in ipairs(entry.rows) do
    local name = row[1]:match("^(%S+), plain form$")
    if name then
      table.insert(cases, new_case("plain-" .. name, challenges.tasks[name], row[2]))
    end
  end
end

-- The solutions that do not survive kills, each with the variant that does, if there is one.
local FOR_KILLS = { ["3b"] = false, ["5c"] = "variants/kafka_5c_durable" }

-- A case with kills and pauses, and with the challenge's partitions if it has any. Its limits do
-- not apply, and a node that is down cannot be totally available. The interval is short, since
-- Maelstrom ignores a node for good once it answers a client that has timed out.
---@param task table
---@param script string
---@return maelstrom.Case
local function kills_case(task, script)
  local options, partitions = task.options:gsub(" %-%-nemesis partition", "")
  options = options:gsub(" %-%-availability total", ""):gsub("%-%-rate 1000", "--rate 100")
    :gsub("%-%-time%-limit %d+", "--time-limit 15")
  local name = "kills-" .. task.name:gsub("^txn%-list%-", ""):gsub("^pn%-", "") -- to fit its column
  return { name = name, task = {}, valid = true, has_kills = true,
    arguments = ("%s --nemesis kill,pause%s --nemesis-interval 1 --bin ./node -- challenges/%s.lua")
      :format(options, partitions > 0 and ",partition" or "", script) }
end

for _, task in ipairs(challenges.all) do
  if FOR_KILLS[task.name] ~= false then
    table.insert(cases, kills_case(task, FOR_KILLS[task.name] or task.script))
  end
end

-- The solution of 3a never talks to other nodes, so a cluster loses values whatever the timing.
local control = new_case("control", challenges.tasks["3b"], "challenges/broadcast_3a.lua")
control.valid = false
table.insert(cases, control)

return cases
