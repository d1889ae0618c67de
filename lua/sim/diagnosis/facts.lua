--- Reports a violation of an invariant that a node has stated with node.claim or node.always. The
--- violation is recorded as an incident of the run. Under --strict it ends the run, and so is
--- recorded as a problem.

local format = require "sim.base.format"
local incidents = require "sim.record.incidents"
local replicas = require "sim.diagnosis.replicas"
local warnings = require "sim.base.warnings"

---@class sim.Statement something that a node has told the simulator, for example with node.claim
---@field kind string a word such as "claim" or "always"; core/node/statement.h lists the kinds
---@field subject string
---@field value string
---@field file string the source file that made the statement; "" if it is unknown
---@field line integer
---@field node string
---@field time_us integer when it was made, by the clock of the world
---@field count integer the number of statements about the same subject
---@field has_held boolean

local facts = {}

local QUOTED = 60 -- columns that a value may take in a summary
local DESCRIBED = 200 -- columns that a value may take in a full sentence

--- The source line of a statement, as in "mine.lua:12"; nil if it is not known.
---@param statement sim.Statement
---@return string?
function facts.place(statement)
  if statement.file ~= "" then
    local library = statement.file:match("lua/hearsay/.*")
    return format.clean(("%s:%d"):format(library or statement.file, statement.line))
  end
end

--- Returns whether a statement comes from our library, and not from the user's script.
---@param statement sim.Statement
---@return boolean
function facts.is_librarys(statement)
  return statement.file:find("lua/hearsay/", 1, true) ~= nil
end

-- Returns the details of a failed node.always in parentheses, or "" if it has none. The details
-- follow the word "false" in the statement's value.
local function details_of(statement)
  local details = statement.value:match("^%S+%s+(.+)")
  return details and " (" .. details .. ")" or ""
end

---@param statement sim.Statement a statement of the kind "counted"
---@return string
local function describe_count(statement)
  local number, id = statement.value:match("^(%d+) (.*)")
  return ("counts %s toward a majority for %s up to %s, but %s did not have that on disk")
    :format(id, statement.subject, number, id)
end

--- Describes a statement, without naming its node and time.
---@param statement sim.Statement
---@param conflicting sim.Statement? the claim that the statement contradicts
---@return string
function facts.describe(statement, conflicting)
  if statement.kind == "replica" then
    return format.clean(replicas.describe(statement, conflicting))
  elseif statement.kind == "counted" then
    return format.clean(describe_count(statement))
  end
  local place = facts.place(statement)
  local text = statement.kind == "claim"
    and ("claims that %s is %s"):format(statement.subject,
      format.excerpt(statement.value, conflicting and conflicting.value,
        conflicting and QUOTED or DESCRIBED))
    or ('breaks the rule "%s"%s'):format(statement.subject,
      format.cut(details_of(statement), DESCRIBED))
  return format.clean(text) .. (place and ", at " .. place or "")
end

--- Describes the first violation of an invariant in a run. The caller adds the node and the time.
---@param broken table the result of world:broken. `first` is the violating statement, and `earlier`
---   is the claim that it contradicts, if any
---@param start_us integer the start of the load, by the clock of the world
---@return string
function facts.describe_broken(broken, start_us)
  local first, earlier = broken.first, broken.earlier
  if not earlier then
    return facts.describe(first)
  elseif first.kind == "replica" then
    return replicas.explain(first, earlier)
  end
  return ("%s; but %s at %s %s"):format(facts.describe(first, earlier), earlier.node,
    format.seconds((earlier.time_us - start_us) * 1000), facts.describe(earlier, first))
end

local function summarize(first, earlier)
  if first.kind == "replica" then
    return replicas.summarize(first)
  elseif first.kind == "counted" then
    return ("%s counts an entry that is not on a disk"):format(first.node)
  elseif not earlier then
    return ('%s breaks the rule "%s"'):format(first.node, first.subject)
  -- the two values differ, but look equal here because only their beginnings were kept
  elseif first.value == earlier.value then
    return ("%s differs for %s and %s, after its first %s"):format(first.subject, earlier.node,
      first.node, format.count(#first.value, "byte"))
  end
  return ("%s is %s for %s, but %s for %s"):format(first.subject,
    format.excerpt(earlier.value, first.value, QUOTED), earlier.node,
    format.excerpt(first.value, earlier.value, QUOTED), first.node)
end

local function collect_broken(run, broken)
  local first, summary = broken.first, format.clean(summarize(broken.first, broken.earlier))
  local time_us, text = first.time_us - run.start_us, facts.describe_broken(broken, run.start_us)
  local rule = "fact " .. (facts.place(first) or format.clean(first.subject):gsub("%d+", ""))
  if run.opts.strict then -- under --strict, the violation has ended the run
    table.insert(run.problems, { node = first.node, time = time_us * 1000, text = text,
      summary = summary, code = "broken fact", rule = rule })
  else
    incidents.add(run, { kind = "broken fact", node = first.node, time = time_us * 1000,
      text = text, count = broken.count, summary = summary, rule = rule })
  end
end

--- Records the first violation of an invariant, after the run has ended. The violation becomes an
--- incident, or a problem if --strict is set.
---@param run table see sim.run.runner
function facts.collect(run)
  local broken = run.world:broken()
  run.broken = broken
  if broken.first then
    collect_broken(run, broken)
  end
  if broken.full_us then
    warnings.add(run.warnings, "facts", "the cluster", broken.full_us - run.start_us,
      "node.claim has reached its limit of 128 MiB; claims about new subjects are not checked")
  end
end

return facts
