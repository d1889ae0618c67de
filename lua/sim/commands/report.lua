--- `./sim report`: writes the page of a run.
-- @module sim.commands.report

local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local jepsen_history = require "sim.store.jepsen_history"
local last_run = require "sim.store.last_run"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local maelstrom_mistake = require "sim.store.maelstrom_mistake"
local maelstrom_run = require "sim.store.maelstrom_run"
local marks = require "sim.verdict.marks"
local program = require "cli.program"
local results = require "sim.run.results"
local store = require "sim.store"
local system = require "sim.base.system"

-- The store, inside the usual one, for the runs that this command repeats. It has its own `latest`,
-- so store/latest stays the run of the last `test`.
local REPEATS = "repeated"

local report = {
  summary = "write the page of a run: store/latest/report.html",
  usage = { "[DIR] [--open] [--edn]" },
  about = {
    "Writes DIR/report.html, a page that shows a run at a glance, and prints its path. DIR is "
      .. "the folder of a run, store/WORKLOAD/TIME. The page is one file and needs no network, so "
      .. "you can send it to somebody.",
    "Without DIR it shows the run that you saw last. If that was in watch, challenge, explore or "
      .. "shrink, it first repeats the run into store/repeated, and leaves store/latest alone. "
      .. "Runs of compare, and those in another --store, do not count.",
    "DIR may also be a run that Maelstrom stored. Its page shows the history, without messages.",
  },
  examples = {
    { "the last run, in the browser", "report --open" },
    { "an older one", "report store/broadcast/20261121T150131" },
  },
  operand = { name = "DIR" },
  options = {
    { name = "open", help = "Show the page in the browser" },
    { name = "edn", help = "Also write history.edn and history.txt, as Maelstrom does" },
  },
  status = "0 written, 254 bad options, 255 could not run",
}

-- The folder of the run. A store, or a workload's folder in it, stands for its latest run.
local function find_folder(operand)
  local folder = operand or "store/latest"
  failure.need(system.exists(folder), maelstrom_mistake.no_run(folder))
  return system.is_folder(folder .. "/latest") and folder .. "/latest" or folder
end

-- Says why a page may not show what the user expects.
local function difference(last, run)
  local changed = last_run.changed_files(last)
  if changed[1] then
    return ("%s changed after %s ran, so this is %s"):format(table.concat(changed, ", "), last.by,
      last.is_stored and "a run from before that edit" or "a new run of the files as they are now")
  elseif last.fingerprint and last.fingerprint ~= run.fingerprint then
    return ("the run of %s did not repeat exactly, so this is a new run"):format(last.by)
  end
end

local function write_page(folder, opts, last)
  if maelstrom_run.is_in(folder) then
    local path, built = require("sim.report").make_for_maelstrom(folder, opts.open)
    return path, built.run
  end
  local run = failure.need(store.open(folder))
  run.results, run.details = results.build(run) -- for the details, which are not stored
  for name, text in pairs(opts.edn and jepsen_history.texts(run) or {}) do
    failure.need(system.write(run.store .. "/" .. name, text))
  end
  local notes = last and lists.append({ difference(last, run) }, { last.note }) or {}
  for _, note in ipairs(notes) do
    io.stderr:write("hearsay: warning: ", note, "\n")
  end
  return require("sim.report").make(run, opts.open, notes), run
end

local function show_stored(folder, opts, last)
  local path, run = write_page(folder, opts, last)
  local real = system.run(("cd %s && pwd -P"):format(escape.path(folder))) or folder
  io.stderr:write(format.clean(("The page shows %s run %s%s"):format(
    maelstrom_run.is_in(folder) and "Maelstrom's" or "the", real:match("[^/]*/?[^/]*$"),
    run.script == "" and "" or " of " .. run.script)), "\n")
  return path
end

-- Stores a remembered run by way of `test`. Returns why that failed, or nil.
local function store_again(last, root)
  if last.program ~= program.sim then
    return ("%s made it, and has its own library; use %s report"):format(last.program, last.program)
  end
  io.stderr:write(("Repeating the last run of %s\n"):format(last.by))
  local words = lists.append(program.words("sim"), { "test", "--no-report", "--store", root })
  local _, why = system.run(("%s >/dev/null; test $? -le %d"):format(
    escape.command(lists.append(words, last.arguments or {})), marks.status("unknown")))
  failure.need(machine.wait(0), "interrupted", failure.INTERRUPTED)
  return why and (why:gsub("^hearsay: ", ""))
end

local function show_remembered(last, opts)
  local root = last_run.folder() or failure.need(system.run("mktemp -d"))
  local why = last.problem or store_again(last, root .. "/" .. REPEATS)
  if not why then
    return show_stored(("%s/%s/latest"):format(root, REPEATS), opts, last)
  end
  local title, lines = ("The last run of %s cannot be repeated"):format(last.by), { why }
  local changed = last_run.changed_files(last)
  if changed[1] then
    table.insert(lines, ("Changed since then: %s"):format(table.concat(changed, ", ")))
  end
  if last.arguments then
    table.insert(lines, ("For a new run: %s test --open %s"):format(program.sim,
      escape.command(last.arguments)))
  end
  if system.exists("store/latest") then
    table.insert(lines, ("For the last stored run: %s report store/latest"):format(program.sim))
  end
  local pages, text = require "sim.report", table.concat(lines, "\n")
  io.stderr:write(title, ": ", text, "\n")
  return pages.write(root .. "/last-run.html", pages.render_problem({ title = title, text = text }),
    opts.open)
end

--- Writes the page, and returns its path.
---@param opts {operand: string?, open: boolean?, edn: boolean?}
---@return string
function report.write(opts)
  local last = not opts.operand and last_run.read() or nil
  return last and not last.is_stored and show_remembered(last, opts)
    or show_stored(find_folder(opts.operand), opts, last)
end

function report.why_unused(opts, name)
  if name == "edn" and maelstrom_run.is_in(opts.operand or "store/latest") then
    return "Maelstrom has written these files itself"
  end
end

function report.main(opts)
  io.stdout:write(report.write(opts), "\n")
  return 0
end

return report
