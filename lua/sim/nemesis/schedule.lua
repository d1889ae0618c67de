--- Parses --faults, which gives the time of each fault and optionally its nodes:
--
--     ./sim test mine.lua --faults kill:n3@4-9,partition:n1+n2@12-15,loss@20-25
--
-- A fault of links has two groups, as in hold:n0/n1+n2@1-2. skew#3@1-2 strikes what the third
-- window of --nemesis skew would. delay=accept:n0/n1@1-2 strikes a message of that kind, and
-- disk-error=sync/wal:n0@1-2 the syncs of a file. A crash needs no end, as in crash:n0@5.
-- @module sim.nemesis.schedule

local faults = require "sim.nemesis.faults"
local files = require "sim.nemesis.files"
local format = require "sim.base.format"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"

--- An item of --faults.
---@class sim.Scheduled
---@field name string
---@field kind string? of the message or the call that it strikes
---@field nodes string[]? nil: it draws them
---@field others string[]?
---@field turn integer? it draws what it strikes as this window of --nemesis does
---@field from number seconds since the load began
---@field to number

local schedule = {}

local LATEST = 1000000000 -- seconds
local PERMANENT = 1 -- the seconds in the window of a fault whose nodes stay down in any case
local HINT = "expected faults such as kill:n3@4-9 or partition:n1+n2@12-15, in seconds"

--- Whether a text can be the kind of a message in --faults.
---@param text string
---@return boolean
function schedule.is_kind(text)
  return text:find("^[%w_.-]+$") ~= nil and not text:find("%.lua$")
end

-- Returns what is wrong with the text after the = of a fault, if anything.
local function check_kind(name, kind)
  local fault, call, pattern = faults.get(name), kind, nil
  if fault.takes_file and fault.calls then
    call, pattern = files.split(kind)
  elseif fault.takes_file then
    pattern = kind
  end
  if fault.calls and not lists.contains(fault.calls, call) then
    return ("%s=%s: expected one of %s"):format(name, kind, table.concat(fault.calls, ", "))
  elseif pattern and not files.is_pattern(pattern) then
    return ("%s=%s: expected a file such as wal/*.log; write * for any character except "
      .. "letters, digits and _.+-"):format(name, kind)
  elseif not (fault.calls or fault.takes_file or fault.takes_kind) then
    return ("%s cannot target one %s: leave out =%s"):format(name,
      fault.strikes == "disks" and "file" or "message", kind)
  end
end

local function seconds(time)
  return format.exact_seconds(math.floor(time * 1e6 + 0.5))
end

-- Parses one fault. Returns nil and a hint if it is wrong.
local function parse_fault(text)
  local what, from, to = text:match("^(.+)@([%d.]+)%-([%d.]+)$")
  local lacks_end = not what
  if lacks_end then
    what, from = text:match("^(.+)@([%d.]+)%-?$")
  end
  from = tonumber(from)
  to = lacks_end and from and from + PERMANENT or tonumber(to)
  if not from or not to or from >= to then
    return nil, HINT
  elseif to > LATEST then
    return nil, ("expected times up to %d seconds"):format(LATEST)
  end
  local drawn, turn = what:match("^([^:]+)#([1-9]%d?%d?%d?%d?%d?%d?)$")
  local name, list = what:match("^([^:]+):(.+)$")
  name = drawn or name or what
  local plain, kind = name:match("^(.+)=([^=]*)$")
  local takes_file = kind and lists.contains(faults.all, plain) and faults[plain].strikes == "disks"
  if not (takes_file or kind and schedule.is_kind(kind)) then -- a file may have = in its name
    plain, kind = name, nil
  end
  local found, hint = plain, nil
  if not lists.contains(faults.steps, plain) then
    found, hint = kinds.one_of(faults.all, faults.load)(plain)
  end
  if not found then
    return nil, hint
  elseif lacks_end and not faults.get(found).is_permanent then
    return nil, ("the end of the fault is missing; add it as in %s@%s-%s"):format(what,
      seconds(from), seconds(from + 5))
  end
  hint = kind and check_kind(found, kind)
  if hint then
    return nil, hint
  elseif list and not faults.get(found).takes_nodes then
    return nil, found .. " does not take nodes: leave them out"
  end
  local first, second = (list or ""):match("^([^/]*)/(.*)$")
  if second and not faults.get(found).takes_others then
    return nil, found .. " takes one group of nodes: leave out the second"
  end
  local nodes = list and lists.matches(first or list, "[^+]+")
  local others = second and lists.matches(second, "[^+]+")
  if nodes and not nodes[1] or others and not others[1] then
    return nil, HINT
  end
  return { name = found, kind = kind, nodes = nodes, others = others, turn = tonumber(turn),
    from = from, to = to }
end

--- Parses the value of --faults.
-- @tparam string text
-- @treturn[1] {table,...} `{name, nodes, others, turn, from, to}`: nodes, a list of ids, is nil for
--   random nodes; from and to are seconds since the load began
-- @treturn[2] nil
-- @treturn[2] string a hint
function schedule.parse(text)
  local list = {}
  for word in (text .. ","):gmatch("(.-),") do
    local fault, hint = parse_fault(word)
    if not fault then
      return nil, hint
    end
    list[#list + 1] = fault
  end
  return list
end

local function format_fault(fault)
  local where = fault.nodes and ":" .. table.concat(fault.nodes, "+")
    or fault.turn and "#" .. fault.turn or ""
  return ("%s%s%s@%s-%s"):format(fault.name .. (fault.kind and "=" .. fault.kind or ""), where,
    fault.others and "/" .. table.concat(fault.others, "+") or "", seconds(fault.from),
    seconds(fault.to))
end

--- The text of --faults for a list such as schedule.parse returns.
function schedule.format(list)
  return table.concat(lists.map(list, format_fault), ",")
end

return schedule
