--- Writes the page of a stored run. If the run that the user saw last was not stored, this module
--- first repeats and stores that run.

local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local interrupts = require "sim.base.interrupts"
local jepsen_history = require "sim.store.jepsen_history"
local last_run = require "sim.store.last_run"
local lists = require "sim.base.lists"
local maelstrom_mistake = require "sim.store.maelstrom_mistake"
local maelstrom_run = require "sim.store.maelstrom_run"
local marks = require "sim.verdict.marks"
local program = require "cli.program"
local results = require "sim.run.results"
local store = require "sim.store"
local system = require "sim.base.system"

-- Repeated runs go into this subfolder of the store. It has its own `latest` link, so that
-- store/latest still points to the run of the last `test`.
local REPEATS = "repeated"

local of_store = {}

-- Returns the folder of the run that `operand` names; the default is store/latest. If `operand` is
-- a whole store, or a workload's folder in a store, the result is its latest run.
local function find_folder(operand)
  local folder = operand or "store/latest"
  failure.need(system.exists(folder), maelstrom_mistake.no_run(folder))
  return system.is_folder(folder .. "/latest") and folder .. "/latest" or folder
end

-- Returns a warning if the page may not show the run that the user expects: files have changed
-- since the last run, or the repeated run differs from it.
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
  run.results, run.details = results.build(run) -- recomputes the details, which are not stored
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

-- Repeats and stores the last run by calling `test`. Returns an error message, or nil on success.
local function store_again(last, root)
  if last.program ~= program.sim then
    return ("%s made it, and has its own library; use %s report"):format(last.program, last.program)
  end
  io.stderr:write(("Repeating the last run of %s\n"):format(last.by))
  local words = lists.append(program.words("sim"), { "test", "--no-report", "--store", root })
  local _, why = system.run(("%s >/dev/null; test $? -le %d"):format(
    escape.command(lists.append(words, last.arguments or {})), marks.status("unknown")))
  interrupts.raise_if_pending()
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

--- Writes the page of the run in `operand`, or else of the last run. Returns the page's path.
---@param opts {operand: string?, open: boolean?, edn: boolean?}
---@return string
function of_store.write(opts)
  local last = not opts.operand and last_run.read() or nil
  return last and not last.is_stored and show_remembered(last, opts)
    or show_stored(find_folder(opts.operand), opts, last)
end

return of_store
