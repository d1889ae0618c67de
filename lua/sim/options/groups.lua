--- The groups of a mixed cluster: the program, the engine and the nodes of each.

local description = require "sim.options.description"
local engines = require "sim.engines"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local from = require "sim.options.from"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local locate = require "sim.options.locate"
local mix = require "sim.options.mix"
local program = require "cli.program"

---@class sim.Group
---@field number integer the position of the group's part in --mix; 0 for the remaining nodes
---@field name string the program or parameters of its nodes, for display
---@field nodes string[]
---@field opts sim.Description the run as it would be if every node ran this group's program

local groups = {}

local TIME_FLAGS = { "real-time", "virtual-time", "native", "wasm" }

-- Locates the main program and each program of --mix, and chooses the engine that each would get if
-- it ran alone.
---@param opts sim.Description
---@param command sim.Command
---@return sim.Description[] all # a description for each group number, where 0 is the main program.
---   A group that only changes parameters has none
---@return string[] notes
---@return boolean has_one_time # whether all programs run in virtual time, or all in real time
local function locate_all(opts, command)
  local notes, has_one_time = {}, true
  local all = { [0] = locate(opts, command, notes) }
  for number, part in ipairs(opts.mix) do
    if not mix.is_parameters(part) then
      local own_notes = {}
      local found, why = failure.catch(locate,
        description.vary(all[0], { bin = part.words, args = {} }), command, own_notes)
      all[number] = failure.need(found, why and "--mix: " .. why:gsub("^%-%-bin ", ""))
      failure.need(not (all[number].program.limits or {})[1],
        ("--mix: the limits of %s are the same for all nodes; give them with --bin")
          :format(program.node))
      has_one_time = has_one_time and all[number].engine.is_virtual == all[0].engine.is_virtual
      lists.append(notes, lists.filter(own_notes, function(note)
        return not note:find("^taking %-w") and not lists.contains(notes, note)
      end))
    end
  end
  return all, notes, has_one_time
end

--- Locates the programs of a run with --mix, and chooses their engines. All nodes must run in
--- virtual time, or all in real time. If the programs would differ, all get virtual time. If a
--- native program cannot run in virtual time on this machine, all get real time.
---@param opts sim.Description
---@param command sim.Command
---@param notes string[]
---@return sim.Description
function groups.locate(opts, command, notes)
  failure.need(not opts.live, "--mix: the machines of --live run what they were started with")
  local all, own_notes, has_one_time = locate_all(opts, command)
  if not has_one_time then
    all, own_notes, has_one_time = locate_all(opts,
      setmetatable({ prefers_virtual_time = true }, { __index = command }))
  end
  if not has_one_time then
    all = locate_all(description.vary(opts,
      { ["real-time"] = true, ["virtual-time"] = false, native = false }), command)
  end
  lists.append(notes, own_notes)
  local changes, used = {}, {}
  for number = 0, #opts.mix do
    local one = all[number] or all[0]
    used[number + 1] = one.engine
    for _, flag in ipairs(TIME_FLAGS) do
      changes[flag] = changes[flag] or one.given[flag]
    end
  end
  changes.engine, changes.program = engines.together(used),
    setmetatable({ mixed = all }, { __index = all[0].program })
  return description.vary(all[0], changes)
end

-- Returns the run as it would be if every node had the program and the parameters of one group of
-- --mix.
---@param opts sim.Description
---@param number integer
---@return sim.Description
local function alone(opts, number)
  local located, part = assert(opts.program.mixed), opts.mix[number]
  if part and located[number] then
    return located[number]
  end
  return description.vary(opts, { engine = located[0].engine,
    args = lists.append(lists.append({}, opts.args), part and part.words or {}) })
end

--- Returns the groups of a run, without the empty ones. Raises a failure if the nodes cannot be
--- divided as --mix asks.
---@param opts sim.Description a run with --mix
---@param net sim.network.Network?
---@return sim.Group[]
function groups.of(opts, net)
  local number_of, list = mix.assign(opts, net), {}
  for number = 0, #opts.mix do
    local nodes = lists.filter(opts.nodes, function(id) return (number_of[id] or 0) == number end)
    local own = alone(opts, number)
    failure.need(#nodes <= own.engine.max_nodes, ("%s has %s; the limit is %s for programs"):format(
      own.program.name, format.count(#nodes, "node"), format.whole(own.engine.max_nodes)))
    if nodes[1] then
      list[#list + 1] = { number = number, nodes = nodes, opts = own, name = number == 0
        and description.title(opts) or kinds.command_text(opts.mix[number].words) }
    end
  end
  return list
end

--- Returns the run as it would be if every node ran the main program, and then the same for each
--- part of --mix.
---@param opts sim.Description
---@return sim.Description[]
function groups.all(opts)
  local list = { opts.mix and alone(opts, 0) or opts }
  for number in ipairs(opts.mix or {}) do
    list[number + 1] = alone(opts, number)
  end
  return list
end

--- Returns a description for the main program, for each program of --mix and for the script of
--- --from, each as if that program ran alone.
---@param opts sim.Description
---@return sim.Description[]
function groups.programs(opts)
  local list = { opts.mix and alone(opts, 0) or opts }
  for number in ipairs(opts.mix or {}) do
    list[#list + 1] = opts.program.mixed[number]
  end
  list[#list + 1] = opts.from and from.old_alone(opts) or nil
  return list
end

return groups
