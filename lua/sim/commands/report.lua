--- `./sim report`: writes the page of a run.
-- @module sim.commands.report

local maelstrom_run = require "sim.store.maelstrom_run"
local of_store = require "sim.report.of_store"

local report = {
  summary = "write the HTML report of a run: store/latest/report.html",
  usage = { "[DIR] [--open] [--edn]" },
  about = {
    "Writes DIR/report.html, a page that shows a run at a glance, and prints its path. DIR is "
      .. "the folder of a run, store/WORKLOAD/TIME. The page is one file and needs no network, so "
      .. "you can send it to somebody.",
    "Without DIR it shows the run that you saw last. If that was in watch, challenge, explore or "
      .. "shrink, it first repeats the run into store/repeated, and leaves store/latest alone. "
      .. "Runs of compare, and those in another --store, do not count.",
    "DIR may also be a run that Maelstrom stored. Its report shows the history, but no messages.",
  },
  examples = {
    { "the last run, in the browser", "report --open" },
    { "an older one", "report store/broadcast/20261121T150131" },
  },
  operand = { name = "DIR" },
  options = {
    { name = "open", help = "Open the report in the browser" },
    { name = "edn", help = "Also write history.edn and history.txt, as Maelstrom does" },
  },
  status = "0 written, 254 bad options, 255 could not run",
}

function report.why_unused(opts, name)
  if name == "edn" and maelstrom_run.is_in(opts.operand or "store/latest") then
    return "Maelstrom has written these files itself"
  end
end

function report.main(opts)
  io.stdout:write(of_store.write(opts), "\n")
  return 0
end

return report
