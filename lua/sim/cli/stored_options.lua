--- Lets a stored run or a finding stand for the options of a command. The options and parameters
--- that the user types beside it replace the stored ones.

local lists = require "sim.base.lists"
local option_table = require "sim.options.table"
local recorded_runs = require "sim.store.recorded"

local stored_options = {}

local PARAMETER = "^[%a_][%w_]*="
local NODE_OPTIONS = { "nodes", "node-count", "node", "nodes-file" }

---@param options table[]
---@param word string such as --seed or -w
---@return table?
local function option_named(options, word)
  return lists.find(options, function(one)
    return one.name and word == "--" .. one.name or one.short and word == "-" .. one.short
  end)
end

-- The place of the first word that is neither an option nor the value of one.
---@param args string[]
---@param command sim.Command
---@return integer?
local function place_of_operand(args, command)
  local all, at = option_table.of(command), 1
  while args[at] and args[at] ~= "--" and not args[at]:find("^%-%-bin%f[=\0]") do
    if not args[at]:find("^%-") then
      return at
    end
    local option = option_named(all, args[at])
    at = at + (option and option.takes and 2 or 1)
  end
  return nil
end

---@param words string[] see printer.words
---@return table<string, string|true> texts by the name of each option, except --bin
---@return string[] rest --bin, and any word that the parser must refuse
---@return string[] args of the node
local function take_apart(words)
  local texts, rest, at = {}, {}, 1
  while words[at] and words[at] ~= "--" do
    local option = option_named(option_table.of_run, words[at])
    local last = option and option.takes and at + 1 or at
    if option and option.name ~= "bin" and words[last] then
      texts[option.name] = not option.takes or words[last]
    else
      table.move(words, at, last, #rest + 1, rest)
    end
    at = last + 1
  end
  return texts, rest, { table.unpack(words, at + 1) }
end

---@param stored string[]
---@param typed string[]
---@return string[]
local function joined_args(stored, typed)
  local kept = lists.filter(stored, function(word)
    local name = word:match(PARAMETER)
    return not (name and lists.find(typed, function(own) return own:match(PARAMETER) == name end))
  end)
  return lists.append(kept, typed)
end

-- The user's words that make this run another one than the stored run.
---@param opts sim.CommandLine as the parser has it before the presets
---@param texts table<string, string|true> of the stored options
---@param recorded sim.Recorded
---@return string[]
local function changes_of(opts, texts, recorded)
  local changes = lists.map(option_table.of_run, function(option)
    local text = opts.given[option.name]
    local is_stored = option.name == "bin" and lists.contains(recorded.arguments, text)
      or text == texts[option.name]
    return text and not is_stored and "--" .. option.name or nil
  end)
  return lists.append(changes, lists.filter(opts.args, function(word)
    return not lists.contains(recorded.arguments, word)
  end))
end

--- Returns nil unless the arguments name a stored run or a finding.
---@param args string[]
---@param command sim.Command
---@return sim.Recorded? recorded parsing fills in its `changes`
---@return string[] args the words to parse
---@return sim.Command command which has the stored options as presets
function stored_options.find(args, command)
  local at = command.takes_recorded and place_of_operand(args, command)
  local recorded = at and recorded_runs.read(args[at])
  if not recorded then
    return nil, args, command
  end
  local texts, words, stored_args = take_apart(recorded.arguments)
  lists.append(words, { table.unpack(args, 1, at - 1) })
  lists.append(words, { table.unpack(args, at + 1) })
  local function presets(opts)
    recorded.changes = changes_of(opts, texts, recorded)
    opts.args = joined_args(stored_args, opts.args)
    local all = command.presets and command.presets(opts) or {}
    local has_own_nodes = lists.find(NODE_OPTIONS, function(name) return opts.given[name] end)
    if texts.nodes or has_own_nodes then
      all["node-count"] = nil
    end
    for name, text in pairs(texts) do
      if not (has_own_nodes and lists.contains(NODE_OPTIONS, name)) then
        all[name] = text
      end
    end
    return all
  end
  return recorded, words, setmetatable({ presets = presets }, { __index = command })
end

return stored_options
