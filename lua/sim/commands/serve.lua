-- The command serve: writes and opens a page that lists the stored runs.

local failure = require "sim.base.failure"
local format = require "sim.base.format"
local list_runs = require "sim.store.list"
local page = require "sim.report.page"
local program = require "cli.program"
local report = require "sim.report"

local NO_SERVER = "the page needs no web server"

local serve = {
  summary = "list the stored runs on an HTML page, and open it",
  usage = { "[DIR] [--no-open]" },
  about = {
    "Writes DIR/index.html (default: store/index.html), which lists the stored runs with their "
      .. "verdicts and figures, and opens it in the browser. It takes the place of maelstrom "
      .. "serve, but starts no web server. Run it again to see later runs. It also writes the "
      .. "report of each run that Maelstrom has stored there.",
  },
  examples = { { "all runs, in the browser", "serve" } },
  operand = { name = "DIR" },
  options = {
    { name = "no-open", key = "open", default = true, help = "Only write the page" },
    { name = "port", short = "p", takes = "N", ignored = NO_SERVER, help = "Ignored" },
    { name = "host", short = "b", takes = "HOST", ignored = NO_SERVER, help = "Ignored" },
  },
  status = "0 written, 254 bad options, 255 there are no runs, or it could not write",
}

-- Writes the missing report of a run that Maelstrom has finished. That takes seconds for a long
-- history.
---@param root string
---@param run sim.ListedRun
local function add_page(root, run)
  local folder = root .. "/" .. run.place
  local path, why = failure.catch(report.make_for_maelstrom, folder)
  run.has_report = path ~= nil
  io.stderr:write("hearsay: ", format.clean(path and "wrote " .. path or why), "\n")
end

---@param opts table the parsed command line
---@return integer status
function serve.main(opts)
  local root = opts.operand or "store"
  local runs = list_runs(root)
  failure.need(runs[1], ("there are no runs in %s; %s test makes one"):format(root, program.sim))
  for _, run in ipairs(runs) do
    if run.is_of_maelstrom and run.verdict and not run.has_report then
      add_page(root, run)
    end
  end
  local path = root .. "/index.html"
  report.write(path, page.render("Stored runs", { "runs" }, { runs = runs }), opts.open)
  io.stdout:write(path, " lists ", format.count(#runs, "run"), "\n")
  return 0
end

return serve
