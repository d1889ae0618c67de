--- Lets a command take its options from a stored run, or from a finding that `explore` saved.
--- Options and parameters that the user also types override the stored values.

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

-- Returns the index of the first word that is neither an option nor an option's value.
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

---@param words string[] the arguments of `test` that repeat a stored run
---@return table<string, string|true> texts # the text of each option except --bin, by name
---@return string[] rest # --bin with its value, and any unknown word, which the parser will refuse
---@return string[] args # the arguments of the node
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

-- Returns the options and arguments that the user typed and that differ from the stored run.
---@param opts sim.CommandLine the parsed command line, before the presets are applied
---@param texts table<string, string|true> the texts of the stored options, by name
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

--- Looks for the path of a stored run or a saved finding among the arguments. If there is one, its
--- options become the command's defaults. Otherwise this returns nil and the unchanged arguments
--- and command.
---@param args string[]
---@param command sim.Command
---@return sim.Recorded? recorded # the stored run. Parsing later sets its `changes` to the options
---   that the user overrides
---@return string[] args # the words to parse
---@return sim.Command command # the same command, with the stored options as its presets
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
