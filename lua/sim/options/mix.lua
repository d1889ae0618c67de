--- Implements --mix, which gives groups of nodes another program, or the same program with other
--- parameters.
---
---     20%:freerider.lua        n1+n2:window=2        "tokyo:./old -v;10%:slow.lua"

local failure = require "sim.base.failure"
local format = require "sim.base.format"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local randoms = require "hearsay.random"

--- One part of --mix, such as `20%:freerider.lua`.
---@class sim.Mixed
---@field who string the text before the colon, which selects the nodes
---@field share number? the fraction of all nodes, from 0 to 1
---@field names string[]? node ids and regions, if the part has no share
---@field words string[] a program with its arguments, or only parameters

local mix = {
  MAX_GROUPS = 8, -- besides the group of the remaining nodes; see core/sim/member.h
  PARAMETER = "^[%a_][%w_]*=",
}

local EXPECTED = "expected nodes and what they run, as in 20%:freerider.lua or n1+n2:window=2"

--- Splits the text of --mix at the semicolons outside of quotes.
---@param text string
---@return string[]
function mix.split(text)
  local parts, from, at = {}, 1, 1
  while at <= #text + 1 do
    local sign = text:sub(at, at)
    if sign == ";" or sign == "" then
      parts[#parts + 1], from = text:sub(from, at - 1), at + 1
    elseif sign == '"' or sign == "'" then
      at = text:find(sign, at + 1, true) or at
    end
    at = at + 1
  end
  return parts
end

---@param text string
---@return sim.Mixed? part
---@return string? hint
local function parse_part(text)
  local who, command = text:match("^%s*([^:]-)%s*:(.*%S.*)$")
  if not who or who == "" then
    return nil, EXPECTED
  end
  local words, hint = kinds.command_words(command)
  local part = { who = who, words = words }
  if not words then
    return nil, hint
  elseif not who:find("%%") then
    part.names = lists.map(lists.matches(who, "[^+,]+"), function(name)
      return name:match("^%s*(.*%S)")
    end)
    return part.names[1] and part, EXPECTED
  end
  part.share = who:find("%%$") and kinds.share(who)
  return part.share and part,
    ("%s: expected one percentage from 0 to 100%%; only compare takes several"):format(who)
end

--- Parses the value of --mix. It reads no files, because a stored run must open even if its
--- programs are gone.
---@param text string
---@return sim.Mixed[]? parts
---@return string? hint
function mix.parse(text)
  local parts, total = {}, 0
  for i, part_text in ipairs(mix.split(text)) do
    local part, hint = parse_part(part_text)
    if not part then
      return nil, hint
    end
    parts[i], total = part, total + (part.share or 0)
  end
  if #parts > mix.MAX_GROUPS then
    return nil, ("expected at most %d groups"):format(mix.MAX_GROUPS)
  elseif total > 1 + 1e-9 then
    return nil, ("the percentages add up to %g%%"):format(total * 100)
  end
  return parts
end

--- Formats parts as the value of --mix, such as "20%:freerider.lua;n1:window=2".
---@param parts sim.Mixed[]
---@return string
function mix.format(parts)
  return table.concat(lists.map(parts, function(part)
    return part.who .. ":" .. kinds.command_text(part.words)
  end), ";")
end

--- Whether a part of --mix only sets parameters, as `n1:window=2` does, and so keeps the main
--- program.
---@param part sim.Mixed
---@return boolean
function mix.is_parameters(part)
  return #lists.filter(part.words, function(word) return word:find(mix.PARAMETER) end)
    == #part.words
end

---@param name string
---@param ids string[]
---@param net sim.network.Network?
---@return string[]
local function nodes_named(name, ids, net)
  local found = lists.filter(ids, function(id)
    return id == name or net and net.region_of[id] == name
  end)
  local words = lists.matches(name, "%S+")
  if not found[1] and net and lists.contains(net.regions, name) then
    failure.raise(("no node is in the region %s, since there are %s for %s"):format(name,
      format.count(#ids, "node"), format.count(#net.regions, "region")))
  elseif not found[1] and words[2] then -- spaces may also separate names
    for _, word in ipairs(words) do
      lists.append(found, nodes_named(word, ids, net))
    end
  elseif not found[1] then
    local hint = tonumber(name) and "a percentage needs a percent sign, as in 20%"
      or format.cut(kinds.suggest(name, lists.append(lists.append({}, ids),
        net and net.regions or {})), 80)
    failure.raise(("there is no node or region %s; %s"):format(name, hint))
  end
  return found
end

-- Assigns random nodes to the parts of --mix that give a percentage. The order of the nodes depends
-- only on the seed, so raising a lone part from 10% to 20% only adds nodes to it. Each percentage
-- above 0 gets at least one node. At least one node stays with the main program, unless the
-- percentages cover all unassigned nodes.
---@param opts sim.Description
---@param number_of table<string, integer>
local function assign_shares(opts, number_of)
  local free = lists.filter(randoms.stream(opts.seed, "mix"):shuffle(lists.append({}, opts.nodes)),
    function(id) return not number_of[id] end)
  local waiting, total = 0, 0
  for _, part in ipairs(opts.mix) do
    if part.share and part.share > 0 then
      waiting, total = waiting + 1, total + part.share
    end
  end
  local is_full = total * #opts.nodes >= #free - 1e-9
  local room, assigned, so_far = #free - (is_full and 0 or 1), 0, 0
  failure.need(room >= waiting and total * #opts.nodes < #free + 0.5,
    ("%s too few for these groups"):format(format.count(#opts.nodes, "node is", "nodes are")))
  for number, part in ipairs(opts.mix) do
    if part.share and part.share > 0 then
      waiting, so_far = waiting - 1, so_far + part.share
      local last = math.floor(so_far * #opts.nodes + 0.5 + 1e-9)
      last = math.min(math.max(last, assigned + 1), room - waiting)
      for i = assigned + 1, last do
        number_of[free[i]] = number
      end
      assigned = last
    end
  end
end

--- Assigns nodes to the parts of --mix. Raises a failure if that is not possible.
---@param opts sim.Description
---@param net sim.network.Network?
---@return table<string, integer> # the position in --mix of each node's part, by node id. Nodes
---   that run the main program have no entry
function mix.assign(opts, net)
  local number_of = {}
  for number, part in ipairs(opts.mix) do
    for _, name in ipairs(part.names or {}) do
      for _, id in ipairs(nodes_named(name, opts.nodes, net)) do
        failure.need((number_of[id] or number) == number, id .. " is in two groups")
        number_of[id] = number
      end
    end
  end
  assign_shares(opts, number_of)
  return number_of
end

return mix
