--- Brings the parts of merge files into today's form when sim.store.parts reads them. No other
--- module knows what earlier releases wrote.
---
--- Two gaps cannot be filled. A part in format 1 stays without `script-hash` and `options`, and a
--- row from an early release has only its worst figures. The user gets a warning for each.

local challenges = require "sim.options.challenges"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local sources = require "sim.nemesis.sources"
local tried = require "sim.verdict.tried"
local verdicts = require "sim.show.verdict"

local migration = {}

---@param word string an entry of a label's options, such as "--rate 20"
---@return string? # the option's name; nil if the entry is not an option
local function option_of(word)
  return word:match("^%-%-([%l-]+)")
end

---@param message string
local function warn(message)
  io.stderr:write(format.clean("hearsay: warning: " .. message), "\n")
end

-- Format 1 has no label, but a part of explore has its seeds. Labels of early releases also list
-- options that do not affect a run.
---@param data table
---@param is_neutral table<string, boolean>
local function upgrade_label(data, is_neutral)
  if data.format then
    data.options = lists.filter(data.options, function(word)
      return not is_neutral[option_of(word)]
    end)
    return
  end
  data["script-hash"], data.options, data["seed-ranges"] = nil, nil, nil
  if data.seed and data.seeds then
    data["seed-ranges"] = { data.seeds > 0 and { data.seed, data.seed + data.seeds - 1 } or nil }
  end
end

-- Releases up to 0.4.0 did not record which faults they tried, and wrote a failure's verdict only
-- as a line such as "INVALID: 3 values lost".
---@param data table a part of explore
local function upgrade_search(data)
  if not data.tried then
    data.tried = tried.new()
    data.tried["is-partial"] = true
  end
  for _, failed in ipairs(data.failures) do
    for _, result in ipairs({ failed, failed.shrunk }) do
      local record = result[verdicts.KEY]
      if type(record) ~= "table" or not (record.mark and record.headline) then
        local headline = result.verdict:gsub("^INVALID: ", "")
        result[verdicts.KEY] = verdicts.plain(verdicts.new("INVALID", "failure", headline))
      end
    end
  end
end

-- Separates a row's choice from its condition. The row's name ends with the swept options, and
-- --mix comes last.
---@param data table a part of compare
local function separate_condition(data)
  data.choice, data.condition = data.unmixed or data.script, {}
  for name, value in pairs(data.setting or {}) do
    if name:find("^%-%-[%l-]+$") and name ~= "--mix" then
      data.choice = data.choice:gsub(" " .. name:gsub("%-", "%%-") .. " %S+", "")
      data.condition[name] = value
    end
  end
  if data.unmixed then
    data.condition["--mix"] = data.script:sub(#data.unmixed + 1):match("^ %-%-mix (.+)") or "none"
  end
end

-- Builds a row's header from its options. If a challenge has put its own faults among them, the
-- user has not named those faults.
---@param options string[]
---@return sim.compare.Header
local function header_of(options)
  local has_own_faults = lists.find(options, function(word)
    local task = challenges.tasks[word:match("^%-%-challenge (.+)")]
    return task and challenges.describe(task).given.nemesis
  end)
  local facts, faults = {}, {}
  for _, word in ipairs(options) do
    local is_named_fault = not has_own_faults and lists.contains(sources.options, option_of(word))
    table.insert(is_named_fault and faults or facts, word)
  end
  return { facts = facts, faults = faults[1] and table.concat(faults, " ") }
end

-- If no read showed a value, a run has no stable latency. Rows up to format 2 have the time of its
-- replies in that place.
---@param data table a part of compare
---@param prefix string the prefix of the keys, "" or "fault_"
local function drop_reply_times(data, prefix)
  if (data[prefix .. "spread"] or {}).shown == 0 then
    data[prefix .. "median"], data[prefix .. "most"] = nil, nil
    data.header.unit = "stable everywhere"
    for _, key in ipairs({ "stats", "by_seed" }) do
      local by_name = (data[prefix .. key] or {}).figures or {}
      by_name.median, by_name.max = nil, nil
    end
  end
end

-- Up to format 2, `topology` is the value of --topology, and `limits`, `overlaps` and `is_tied`
-- rank the rows of all conditions together. Rows of releases up to 0.16.0 have no choice, condition
-- or header.
---@param data table a part of compare
local function upgrade_row(data)
  if not (data.choice and data.condition) then
    separate_condition(data)
  end
  data.header = data.header or header_of(data.options or {})
  if not data.given_topology then
    data.format, data.given_topology = data.format and 3, data.topology
    data.missed = data.limits and {} -- this key shows that limits applied
    data.limits, data.overlaps, data.is_tied = nil, nil, nil
    drop_reply_times(data, "")
    drop_reply_times(data, "fault_")
  end
  if not data.asked then -- releases up to 0.18.0 stored the cost, but not the limits
    data.asked, data.has_lost_limits = { cost = data.cost }, data.missed and true
  end
  data.program = data.program or data.choice
end

local UPGRADES = { explore = upgrade_search, compare = upgrade_row }

--- Upgrades a part in place.
---@param data table a part that the command's schema has accepted
---@param command "explore"|"compare"
---@param is_neutral table<string, boolean> the command's options that do not affect a run, by name
function migration.upgrade(data, command, is_neutral)
  upgrade_label(data, is_neutral)
  UPGRADES[command](data)
end

--- Warns about what the parts lack, if that changes their sum.
---@param list sim.Part[]
---@param file_count integer
function migration.warn_of_gaps(list, file_count)
  local unlabelled, without_stats = {}, {}
  for _, part in ipairs(list) do
    if not (part.data.format or lists.contains(unlabelled, part.path)) then
      table.insert(unlabelled, part.path)
    end
    if not part.data.stats then
      table.insert(without_stats, part.path)
    end
  end
  if unlabelled[1] and file_count > 1 then
    warn(("%s: format 1 does not record the script and the options, so they are not compared")
      :format(format.list(unlabelled, 3, tostring)))
  end
  if without_stats[1] and #without_stats < #list then -- the means of only some seeds would mislead
    warn(("%s is from an earlier release and has only the worst figures, so its rows have no "
      .. "means and no metrics"):format(without_stats[1]))
  end
end

--- Makes the few checks that are possible for parts in format 1, which do not record what ran.
--- Raises a failure if a part repeats a fingerprint or a file name, or if the failures of the parts
--- name different scripts.
---@param list sim.Part[] the parts that are to be added up
function migration.check_unlabelled(list)
  local seen, named = {}, nil
  for _, part in ipairs(list) do
    local key = not part.data["seed-ranges"] and (part.data.fingerprint or part.path)
    if seen[key] then
      failure.raise(format.clean(("%s and %s are the same part; it would count twice")
        :format(seen[key], part.path)))
    elseif key then
      seen[key] = part.path
    end
    local failed = part.data.failures and part.data.failures[1]
    local script = failed and failed.command:match("([^%s/\"']+%.lua)")
    if script and named and named.script ~= script and not (named.format and part.data.format) then
      failure.raise(format.clean(("%s and %s ran different scripts"):format(named.path, part.path)))
    end
    named = named or script and { script = script, path = part.path, format = part.data.format }
  end
end

return migration
