--- `./sim check`: judges a stored run again, from its history; or a history alone.
-- @module sim.commands.check

local accounts = require "sim.show.account"
local clone = require "sim.program.clone"
local description = require "sim.options.description"
local failure = require "sim.base.failure"
local header = require "sim.show.header"
local history_hint = require "sim.store.history_hints"
local json = require "hearsay.json"
local keys = require "sim.store.keys"
local lists = require "sim.base.lists"
local lone_history = require "sim.store.lone_history"
local maelstrom_mistake = require "sim.store.maelstrom_mistake"
local maelstrom_run = require "sim.store.maelstrom_run"
local marks = require "sim.verdict.marks"
local models = require "sim.checkers.txn.models"
local pages = require "sim.show.page"
local result = require "sim.show.result"
local results = require "sim.run.results"
local store = require "sim.store"
local system = require "sim.base.system"
local terminal = require "cli.terminal"
local unused = require "sim.options.unused"
local verdicts = require "sim.show.verdict"
local workloads = require "sim.workloads"

local check = {
  summary = "check a stored run again, or a Maelstrom or Jepsen history",
  usage = { "[DIR]", "FILE [OPTIONS]" },
  about = {
    "Checks a run again from its files in DIR (default: store/latest), and compares the "
      .. "verdict with results.json. It also takes histories that you have edited, that another "
      .. "program wrote, or that an older version checked.",
    "FILE holds only a history: Maelstrom's or Jepsen's, in EDN or JSON, or Hearsay's "
      .. "history.jsonl. DIR may also be the folder of a Maelstrom or Jepsen run.",
  },
  examples = {
    { "the last run", "check" },
    { "an older one", "check store/broadcast/20261121T150131" },
    { "a Jepsen history", "check history.edn --consistency-models serializable" },
  },
  operand = { name = "DIR" },
  options = {
    { name = "workload", short = "w", takes = "NAME", values = workloads.names,
      load = workloads.load, shown = "inferred from the operations",
      help = "The workload of the history in FILE" },
    { name = "consistency-models", takes = "LIST", values = models.names, many = true,
      shown = "those of the run, or strict-serializable", help = "Consistency of transactions" },
    { name = "initial-value", takes = "JSON", shown = "none",
      help = "What each register of the history in FILE starts as" },
    { name = "no-strict", help = "Only warn of bugs that Maelstrom's checker overlooks" },
    { name = "strict", help = "Let those bugs make valid? false, as explore does" },
    { name = "verbose", help = "Print all findings, with all their examples" },
    { name = "json", help = "Print the results as JSON and nothing else" },
  },
  status = "0 valid, 1 invalid, 2 unknown (no verdict), 254 bad options, 255 could not read it",
}

-- Whether the stored results have only values that the new ones have too. The new results may
-- have more keys.
local function agrees(stored, judged)
  if type(stored) ~= "table" or type(judged) ~= "table" or stored[1] ~= nil and #stored ~= #judged
    or next(stored) == nil then
    return judged ~= nil and results.encode(stored) == results.encode(judged)
  end
  for key, part in pairs(stored) do
    if not agrees(part, judged[key]) then
      return false
    end
  end
  return true
end

local function compare(stored, judged)
  stored[verdicts.KEY] = nil -- its wording is not part of the result
  if stored["valid?"] ~= judged["valid?"] then
    return "differs: it has " .. (marks.word(stored["valid?"]) or "no verdict")
  elseif judged.defects and not stored.defects then
    return "has the same verdict, but does not list the bugs above"
  end
  return agrees(stored, json.decode(results.encode(judged), true, true))
    and "has the same results" or "differs in details, but has the same verdict"
end

local function open(opts)
  local path = opts.operand or "store/latest"
  local file = lone_history.find(path)
  local folder = file and file ~= path and file:match("^(.*)/")
  if file and not (folder and (system.exists(folder .. "/run.json")
    or system.exists(folder .. "/results.json"))) then
    local run, note = lone_history.open(file, opts.given)
    io.stderr:write("hearsay: ", note, "\n")
    return run
  end
  local run = failure.need(store.open(folder or path))
  failure.need(not opts.given["initial-value"],
    ("--initial-value: %s is a run of Hearsay, whose keys start without a value"):format(path),
    failure.BAD_OPTIONS)
  failure.need(not opts.workload or opts.workload == run.workload,
    ("-w: %s is a run of %s"):format(path, run.workload), failure.BAD_OPTIONS)
  run.opts = description.vary(run.opts, { ["consistency-models"] = opts.consistency_models,
    strict = opts.strict or nil, ["no-strict"] = opts.no_strict or run.opts.no_strict
      and not opts.strict })
  return run
end

-- `comparison` says how results.json compares with the new results; nil without that file.
local function render(run, comparison, opts)
  local page = pages.new(terminal.style(opts))
  if run.script then
    header.add_title(page,
      { workload = run.workload, program = run.script, remark = "checked again" })
    page:rule()
  end
  local words = run.command and results.command_words(run, run.opts, run.decision)
  local hint = not run.store and history_hint(run)
  result.add(page, accounts.with_rerun(accounts.of(run), words),
    { store = run.store, reserved = hint and 2 or 1 })
  page:paragraph(comparison and "results.json " .. comparison or hint or "")
  return page:text()
end

function check.main(opts)
  local folder = opts.operand or "store/latest"
  failure.need(opts.operand or system.exists(folder), maelstrom_mistake.no_run(folder))
  local is_maelstroms = maelstrom_run.is_in(folder)
  local mistake = is_maelstroms and maelstrom_mistake.find(folder) or nil
  local logged = lists.append({ mistake },
    is_maelstroms and maelstrom_run.logged_problems(folder) or {})
  local run, why, status = failure.catch(open, opts)
  if not run and mistake then
    return nil, maelstrom_mistake.message(mistake), status
  elseif not run then -- a node that crashes at its start leaves no history
    local cause = is_maelstroms and not lone_history.find(folder)
      and (logged[1] and logged[1].text or maelstrom_run.why_aborted(folder))
    return nil, cause and ("%s has no history: %s"):format(folder, cause) or why, status
  end
  local why_unused = opts.consistency_models
    and unused.in_workload("consistency-models", run.workload)
  if why_unused then
    io.stderr:write("hearsay: ", unused.warning({ "--consistency-models" }, why_unused), "\n")
  end
  local before = run.results
  run.logged_problems = logged
  run.results, run.details = results.build(run)
  run.command = run.store and results.command(run, run.opts, run.decision)
  local comparison = before and compare(before, keys.results(run))
  if opts.json then
    clone.print_note()
    local printed = keys.printed(run)
    printed["stored-results"] = comparison
    io.stdout:write(results.encode(printed), "\n")
  else
    io.stdout:write(render(run, comparison, opts))
  end
  return marks.status(run.decision.valid)
end

return check
