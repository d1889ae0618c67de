--- Records what a series of runs has tried: which faults took effect, which faults were left out,
--- which checks were off, and why seeds were unknown. Without this record, a result that has no
--- failure says little.

local effects = require "sim.nemesis.effects"
local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"

--- A fault that was left out, or a check that was off.
---@class sim.Omission
---@field name string
---@field why string the reason, which may also say how to enable the fault or the check
---@field seeds integer? the number of seeds to which this applies; nil means all seeds

--- The seeds that were unknown for one kind of reason.
---@class sim.Unknowns
---@field kind string the code of the reason, such as "too little"
---@field seeds integer
---@field seed integer the lowest of these seeds
---@field headline string the headline of the lowest seed's verdict
---@field command string? the command that repeats the lowest seed
---@field invalid-in-test true? true if `command` reports INVALID instead of UNKNOWN, because `test`
---   keeps Maelstrom's verdict

---@class sim.Tried
---@field faults sim.Effects[]
---@field left-out sim.Omission[]
---@field checks-off sim.Omission[]
---@field unknown sim.Unknowns[]
---@field is-partial true? true if some merged seeds came without this record

local tried = {
  PARTIAL = "Some seeds ran with an earlier release, which did not record all this.",
}

local FEW = 2 -- with up to this many faults, the summary describes the effects of each
local QUOTED = 160 -- columns that a quoted headline may take

local integer, text = schema.integer, schema.text
local OMISSIONS = schema.list(schema.object({ name = text, why = text }, { seeds = integer }))

--- The schema of the record in a file.
tried.schema = schema.object({
  faults = schema.list(schema.object({ fault = text, windows = integer, seeds = integer },
    { effects = integer })),
  ["left-out"] = OMISSIONS, ["checks-off"] = OMISSIONS,
  unknown = schema.list(schema.object({ kind = text, seeds = integer, seed = integer,
    headline = text }, { command = text, ["invalid-in-test"] = schema.exactly(true) })),
}, nil, schema.any)

--- Returns an empty record, to which runs can be added.
---@param planned? {faults: string[]?, left_out: sim.Omission[]?, checks_off: sim.Omission[]?} the
---   plan before the first run; `faults` are the faults that a seed may choose
---@return sim.Tried
function tried.new(planned)
  planned = planned or {}
  local self = { faults = json.array(), unknown = json.array(),
    ["left-out"] = lists.append(json.array(), planned.left_out or {}),
    ["checks-off"] = lists.append(json.array(), planned.checks_off or {}) }
  effects.add(self.faults, effects.of(planned.faults or {}, {}))
  return self
end

---@param sum sim.Omission[]
---@param more sim.Omission[]
local function add_omissions(sum, more)
  for _, omission in ipairs(more) do
    local same = lists.filter(sum, function(other)
      return other.name == omission.name and other.why == omission.why
    end)[1]
    if not same then
      table.insert(sum, { name = omission.name, why = omission.why, seeds = omission.seeds })
    elseif same.seeds then
      same.seeds = omission.seeds and same.seeds + omission.seeds
    end
  end
end

---@param sum sim.Unknowns[]
---@param more sim.Unknowns[]
local function add_unknowns(sum, more)
  for _, of in ipairs(more) do
    local same = lists.filter(sum, function(other) return other.kind == of.kind end)[1]
    if not same then
      same = { kind = of.kind, seeds = 0, seed = of.seed, headline = of.headline,
        command = of.command, ["invalid-in-test"] = of["invalid-in-test"] }
      table.insert(sum, same)
    elseif of.seed < same.seed then
      same.seed, same.headline, same.command = of.seed, of.headline, of.command
      same["invalid-in-test"] = of["invalid-in-test"]
    end
    same.seeds = same.seeds + of.seeds
  end
  table.sort(sum, function(a, b) return a.seed < b.seed end)
end

--- Merges another record into `self`.
---@param self sim.Tried
---@param more sim.Tried
function tried.add(self, more)
  effects.add(self.faults, more.faults)
  add_omissions(self["left-out"], more["left-out"])
  add_omissions(self["checks-off"], more["checks-off"])
  add_unknowns(self.unknown, more.unknown)
  self["is-partial"] = self["is-partial"] or more["is-partial"]
end

--- Adds one run's fault effects and disabled checks to the record, and its reason if it was
--- unknown.
---@param self sim.Tried
---@param verdict sim.Verdict
---@param seed integer
---@param command string? the command that repeats the run, if its options were generated
---@param is_invalid_in_test true? true if `command` reports INVALID although this run is unknown
function tried.add_run(self, verdict, seed, command, is_invalid_in_test)
  effects.add(self.faults, verdict.faults)
  add_omissions(self["checks-off"], lists.map(verdict["checks-off"], function(off)
    return { name = off.name, why = off.why, seeds = 1 }
  end))
  if verdict.valid == "unknown" then
    add_unknowns(self.unknown, { { kind = verdict.kind, seeds = 1, seed = seed,
      headline = verdict.limit or verdict.headline, command = command,
      ["invalid-in-test"] = is_invalid_in_test } })
  end
end

--- Says which faults had an effect, and in how many seeds.
---@param self sim.Tried
---@return string[]
function tried.fault_lines(self)
  local effective = lists.filter(self.faults, effects.has_any)
  local idle = lists.map(self.faults, function(of)
    return not (effects.has_any(of) or effects.stop_only(of)) and of.fault or nil
  end)
  local stops = lists.map(self.faults, function(of)
    return effects.stop_only(of) and ("The fault %s %s."):format(of.fault, effects.stop_only(of))
  end)
  local texts = lists.map(effective, function(of)
    return ("%s in %s"):format(#effective <= FEW and effects.describe(of) or of.fault,
      (of == effective[1] or #effective <= FEW) and format.count(of.seeds, "seed")
        or format.whole(of.seeds))
  end)
  local lines = { effective[1] and "Faults with an effect: " .. table.concat(texts, ", ") .. "."
    or idle[1] and not stops[1] and "No fault had an effect." or nil }
  lists.append(lines, stops)
  if idle[1] then
    table.insert(lines, "Faults with no effect or not started: " .. table.concat(idle, ", ") .. ".")
  end
  return lines
end

--- Returns a phrase for each reason why faults were left out. A fault that was left out of some
--- seeds but is in `self.faults` is not listed.
---@param self sim.Tried
---@param names table<string, string>? names to show in place of those in the record
---@return string[]
function tried.left_out(self, names)
  local names_by_why, whys = {}, {}
  for _, omission in ipairs(self["left-out"]) do
    if not lists.filter(self.faults, function(of) return of.fault == omission.name end)[1] then
      if not names_by_why[omission.why] then
        table.insert(whys, omission.why)
      end
      lists.add(names_by_why, omission.why, names and names[omission.name] or omission.name)
    end
  end
  return lists.map(whys, function(why)
    return ("%s (%s)"):format(table.concat(names_by_why[why], ", "), why)
  end)
end

--- Returns the reason why some seeds were unknown, cut to a length that suits a summary.
---@param unknowns sim.Unknowns
---@return string
function tried.quoted(unknowns)
  return format.cut(unknowns.headline, QUOTED)
end

--- Says what was tried, in a few lines.
---@param self sim.Tried
---@return string[]
function tried.lines(self)
  local lines = tried.fault_lines(self)
  for _, phrase in ipairs(tried.left_out(self)) do
    table.insert(lines, ("Not tried: %s."):format(phrase))
  end
  for _, off in ipairs(self["checks-off"]) do
    table.insert(lines, ("Not checked%s: %s, since %s."):format(
      off.seeds and " in " .. format.count(off.seeds, "seed") or "", off.name, off.why))
  end
  for _, of in ipairs(self.unknown) do
    table.insert(lines, ("Unknown in %s, first in seed %d: %s."):format(
      format.count(of.seeds, "seed"), of.seed, tried.quoted(of)))
  end
  if self["is-partial"] then
    table.insert(lines, tried.PARTIAL)
  end
  return lists.map(lines, format.clean)
end

return tried
