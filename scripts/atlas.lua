-- Runs every way to solve every challenge, without and with faults, and writes their figures as
-- tables into build/variants.md: make variant-tables [SEEDS=n] [ONLY=text].
--
-- Each row is run with seeds 1..n without faults, as often under partitions, and for a timed
-- challenge on a busy machine; then with each other kind of fault, and with a long outage on a slow
-- link, a few seeds each. A row is *broken by* a fault when one of its runs was not valid. The runs
-- share all processors; what they measure is virtual time, so the tables are the same on any
-- machine. Published rows are other people's solutions, each from one run under Maelstrom.
-- build/atlas.html has the same as pictures: messages against latency, with the frontier.

local batch = require "sim.batch"
local challenges = require "sim.options.challenges"
local faults = require "sim.nemesis.faults"
local kinds = require "sim.base.kinds"
local options = require "sim.options"
local report = require "sim.report.page"
local system = require "sim.base.system"

local catalogue = dofile("scripts/atlas_catalogue.lua")
local PAGE = "build/variants.md"
local PICTURES = "build/atlas.html"

local seeds = tonumber(arg[1]) or 5
local only = arg[2] or ""
local FAULT_SEEDS = math.min(seeds, 3)

-- One fault of each kind. The others are narrower forms of these, or change the cluster's members.
local FAULTS = faults.where(function(fault)
  return not fault.variant_of and not fault.is_special
end)

-- The options of the conditions that are not one of the faults.
local CONDITIONS = {
  calm = "",
  busy = "--nemesis pause --nemesis-interval 0.03",
  outage = "--node-count 3 --network scripts/outage_network.lua --time-limit 90 "
    .. "--faults partition:n2@2-42",
}

local edited = {} -- temporary scripts

-- The words of a row's command: its script, with one place edited where the row says so, and
-- arguments.
local function command_of(row)
  local script, arguments = row[2]:match("^(%S+)(.*)$")
  if row.edit then
    local text, count = assert(system.read(script)):gsub(row.edit[1], row.edit[2])
    assert(count == 1, ("%s: %d places match %s"):format(script, count, row.edit[1]))
    local name = os.tmpname()
    script = name .. ".lua"
    edited[#edited + 1], edited[#edited + 2] = name, script
    assert(system.write(script, text))
  end
  return "./node " .. script .. arguments
end

-- All runs: a list of {row, condition, words}.
local function plan()
  local jobs = {}
  for _, challenge in ipairs(catalogue) do
    for _, row in ipairs(challenge.rows) do
      if (row[1] .. " " .. row[2]):find(only, 1, true) then
        local command = command_of(row)
        local conditions = { "calm", "outage", table.unpack(FAULTS) }
        if challenge.is_timed then
          table.insert(conditions, "busy")
        end
        for _, condition in ipairs(conditions) do
          local is_mild = condition == "calm" or condition == "partition"
          local extra = is_mild and challenge.strict or ""
          if condition == "outage" then
            extra = challenge.has_payload and "--rate 10 --payload 5kB" or "--rate 100"
          end
          for seed = 1, (is_mild or condition == "busy") and seeds or FAULT_SEEDS do
            local words = kinds.command_words(("%s %s %s --seed %d --bin '%s'"):format(
              challenge.options, extra, CONDITIONS[condition] or "--nemesis " .. condition, seed,
              command))
            jobs[#jobs + 1] = { row = row, condition = condition, words = words }
          end
        end
      end
    end
  end
  return jobs
end

local function run(jobs)
  local runs = {}
  for i, job in ipairs(jobs) do
    runs[i] = options.describe(job.words)
  end
  for i, outcome in ipairs(batch.run(runs)) do
    jobs[i].figures, jobs[i].longest_bytes = outcome.figures, outcome.longest_bytes
  end
end

-- Sums up the runs of a row under a condition: how many were valid, and their worst figures.
local function worst(jobs, row, condition)
  local all = { runs = 0, valid = 0, servers = 0, median = 0, most = 0, longest_bytes = 0 }
  for _, job in ipairs(jobs) do
    if job.row == row and job.condition == condition then
      all.runs = all.runs + 1
      all.valid = all.valid + (job.figures.valid == true and 1 or 0)
      all.wrong = all.wrong or job.figures.valid == false
      all.longest_bytes = math.max(all.longest_bytes, job.longest_bytes or 0)
      for _, name in ipairs({ "servers", "median", "most" }) do
        all[name] = math.max(all[name], job.figures[name])
      end
    end
  end
  return all.runs > 0 and all or nil
end

local function number(x)
  return not x and "" or x == 0 and "0" or (x < 0.1 and "%.4f" or "%.2f"):format(x)
end

local function milliseconds(x)
  return x and ("%.0f"):format(x) or ""
end

local function verdict(all)
  return all.valid == all.runs and "valid" or ("%d of %d valid"):format(all.valid, all.runs)
end

-- The verdict of the long outage, and its longest message between servers.
local function outage_of(jobs, row)
  local all = worst(jobs, row, "outage")
  return verdict(all) .. (all.longest_bytes > 0 and (", %.1f kB"):format(all.longest_bytes / 1000)
    or "")
end

-- The faults that break a row, as text.
local function broken_by(jobs, row)
  local broken = {}
  for _, name in ipairs(FAULTS) do
    broken[#broken + 1] = worst(jobs, row, name).wrong and name or nil
  end
  return table.concat(broken, ", ")
end

-- The path of a row's script, from the folder of the page.
local function link_to(row)
  return "../" .. row[2]:match("^%S+")
end

local function table_of(challenge, jobs)
  local function if_timed(cell)
    return challenge.is_timed and " " .. cell .. " |" or ""
  end
  local lines, count = {
    ("| %s | messages per operation | %s: median ms | max ms | no faults |%s partitions: "
      .. "messages | verdict | long outage | broken by |")
      :format(challenge.title, challenges.latency_name(challenge), if_timed("busy: max ms")),
    "| --- | --- | --- | --- | --- | --- | --- | --- | --- |" .. if_timed("---"),
  }, 0
  for _, row in ipairs(challenge.rows) do
    local calm, cut = worst(jobs, row, "calm"), worst(jobs, row, "partition")
    if calm then
      count = count + 1
      local broken, busy = broken_by(jobs, row), worst(jobs, row, "busy")
      lines[#lines + 1] = ("| [%s](%s) | %s | %s | %s | %s |%s %s | %s | %s | %s |"):format(row[1],
        link_to(row), number(calm.servers), milliseconds(calm.median),
        milliseconds(calm.most), verdict(calm), if_timed(milliseconds(busy and busy.most)),
        number(cut.servers), verdict(cut), outage_of(jobs, row),
        broken ~= "" and broken or "none of them")
    end
  end
  for _, row in ipairs(challenge.published or {}) do
    local who = ("[%s](%s)"):format(row.who, assert(challenges.links[row.who], row.who))
    lines[#lines + 1] = ("| *published: %s* (%s) | %s | %s | %s | | | | | |%s"):format(row.name,
      who, number(row.servers), milliseconds(row.median), milliseconds(row.most), if_timed(""))
  end
  return table.concat(lines, "\n"), count
end

local jobs = plan()
local ok, message = pcall(run, jobs)
for _, path in ipairs(edited) do
  os.remove(path)
end
if not ok then
  io.stderr:write("atlas: ", tostring(message), "\n")
  os.exit(1)
end

-- A challenge as the page of pictures takes it.
local function group_of(challenge)
  local points = {}
  for _, row in ipairs(challenge.rows) do
    local calm, cut = worst(jobs, row, "calm"), worst(jobs, row, "partition")
    if calm then
      points[#points + 1] = {
        kind = row[2]:find("variants/", 1, true) and "variant" or "ours", name = row[1],
        servers = calm.servers, median = calm.median, most = calm.most, verdict = verdict(calm),
        faults = { servers = cut.servers, verdict = verdict(cut) }, broken = broken_by(jobs, row),
      }
    end
  end
  return points[1] and { title = challenge.name .. ": " .. challenge.title, unit = challenge.unit,
    options = challenge.options, limits = challenge.limits, published = challenge.published,
    points = points }
end

local groups = {}
for _, challenge in ipairs(catalogue) do
  groups[#groups + 1] = group_of(challenge)
end
assert(system.write(PICTURES,
  report.render("The challenges: messages against latency", { "heading", "frontier" }, groups)))
io.stderr:write(PICTURES, "\n")

local tables = {}
for _, challenge in ipairs(catalogue) do
  local text, count = table_of(challenge, jobs)
  if count > 0 then
    table.insert(tables, ("## %s\n\n%s\n"):format(challenge.name, text))
  end
end
local page = table.concat(tables, "\n")
io.stdout:write(page)
assert(system.write(PAGE, page))
