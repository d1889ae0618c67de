--- `./sim topology`: prints the figures of a graph, or writes it for Graphviz.
-- @module sim.commands.topology

local checks = require "hearsay.internal.graph.checks"
local disagreement = require "sim.graph.disagreement"
local dot = require "sim.graph.dot"
local failure = require "sim.base.failure"
local figures = require "sim.graph.figures"
local footprint = require "sim.program.footprint"
local format = require "sim.base.format"
local graph = require "sim.graph"
local graphs = require "hearsay.internal.graph"
local interrupts = require "sim.base.interrupts"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local maelstrom_run = require "sim.store.maelstrom_run"
local network = require "sim.network"
local node_ids = require "sim.options.node_ids"
local pages = require "sim.show.page"
local program = require "cli.program"
local progress = require "sim.base.progress"
local rehearse = require "sim.graph.rehearsal"
local results = require "sim.run.results"
local system = require "sim.base.system"
local terminal = require "cli.terminal"

local DEFAULT_NODES, LABEL = 25, 26
local NOT_CONNECTED = 1
local STEPS = 2000000 -- Lua instructions between two checks for Ctrl-C

local topology = {
  summary = "print a graph's degree and diameter, or export it for Graphviz",
  usage = { "NAME [OPTIONS]", "FILE [OPTIONS]", "DIR [OPTIONS]" },
  about = {
    "Prints a graph's degree, diameter, mean path and clustering, and its single points of "
      .. "failure. NAME and FILE are as for --topology. For DIR, the folder of a run, it uses the "
      .. "links over which values really travelled.",
    "Above 10,000 connected nodes, it follows the paths from a sample. The mean path is then an "
      .. "estimate, and the diameter a lower bound. In JSON, path-sources is the sample's size.",
  },
  examples = {
    { "a random graph", "topology random:4 --node-count 1000" },
    { "a drawing, for Graphviz", "topology clusters:3 --dot" },
    { "the links that the last run used", "topology store/latest" },
  },
  operand = { name = "NAME" },
  options = {
    { name = "node-count", takes = "N", parse = kinds.integer(1, kinds.MAX_NODES),
      shown = "25, or those of a graph file", help = "Number of nodes, called n0, n1, .." },
    { name = "nodes", takes = "LIST", parse = node_ids.kind, shown = "n0, n1, ..",
      help = "Node ids" },
    { name = "seed", takes = "N", parse = kinds.integer(0, math.maxinteger), default = 1,
      help = "The seed of a random graph, as in a run" },
    { name = "network", takes = "NAME", parse = network.kind, shown = "none",
      help = "Take regions from this network, for a Lua graph file and for the drawing" },
    { name = "dot", help = "Print the graph in the DOT language and nothing else" },
    { name = "json", help = "Print the figures as JSON and nothing else" },
  },
  status = "0 connected, 1 not connected, 2 interrupted, 254 bad options, "
    .. "255 could not read the run",
}

--- Returns why the graph cannot fit in memory, or nil if it may fit. sim.cli.memory calls it.
---@param opts table
---@param bytes integer the available memory
---@return string?
function topology.memory(opts, bytes)
  local count = opts.node_count or opts.nodes and #opts.nodes or DEFAULT_NODES
  return opts.operand and footprint.why_graph_too_large(opts.operand, count, bytes, "--node-count")
end

---@param operand string?
---@return boolean
local function is_run(operand)
  return operand ~= nil and graph.is_file(operand) and system.exists(operand .. "/run.json")
end

---@param opts table
---@param name string
---@return string?
function topology.why_unused(opts, name)
  if is_run(opts.operand) and name ~= "dot" and name ~= "json" then
    return "a stored run has its own graph"
  elseif name == "nodes" and opts.node_count then
    return "--node-count takes precedence"
  elseif name == "json" and opts.dot then
    return "--dot prints only the graph"
  end
  return nil
end

local function stop_if_interrupted()
  interrupts.raise_if_pending()
end

-- Calls a function that goes through all nodes, and shows its progress.
---@param what string
---@param fn fun(rows: sim.graph.Rows, tick: fun(done: integer)): any, any
---@param rows sim.graph.Rows
---@return any, any
local function with_progress(what, fn, rows)
  local shown <close> = progress.eager("nodes", #rows)
  return fn(rows, function(done)
    stop_if_interrupted()
    if done > 0 then
      shown:step(done, what)
    end
  end)
end

-- Calls a function that cannot report its progress, such as the user's graph file. Meanwhile it
-- shows the elapsed seconds, and lets Ctrl-C interrupt the function.
---@param fn fun(opts: table): sim.graph.Drawing
---@param opts table
---@return sim.graph.Drawing
local function while_building(fn, opts)
  local shown <close> = progress.eager("building the graph, second")
  local began = machine.now()
  debug.sethook(function()
    stop_if_interrupted()
    if machine.now() - began >= 1 then
      shown:step(math.floor(machine.now() - began))
    end
  end, "", STEPS)
  local drawing, why, status = failure.catch(fn, opts)
  debug.sethook()
  stop_if_interrupted()
  return failure.need(drawing, why, status)
end

---@param opts table
---@return string[]
local function ids_of(opts)
  if opts.node_count then
    return node_ids.numbered(opts.node_count)
  end
  return opts.nodes or node_ids.of_graphs(opts.operand) or node_ids.numbered(DEFAULT_NODES)
end

-- Builds a graph. A Lua graph file has two uses: --topology runs it once, whereas a script that
-- loads it runs it on every node. So this also tries the second use, and adds a warning if the
-- nodes would not all build the same graph. Raises a failure if neither use works.
---@param name string
---@param ids string[]
---@param seed integer
---@param regions table<string, string>
---@return sim.graph.Graph
local function build(name, ids, seed, regions)
  local built, why = failure.catch(graph.build, name, ids, seed, regions)
  if not graphs.is_script(name) then
    return failure.need(built, why)
  end
  stop_if_interrupted()
  local found = rehearse({ path = name, command = { graph.path(name) }, ids = ids,
    regions = regions }, built and (checks.both_ways(built.neighbours, ids)))
  built = built or { neighbours = failure.need(found.builds, why)[1].neighbours, latencies = {},
    notes = { "works only as a script's topology, and not with --topology" } }
  local what = found.error and "a real node cannot build it: " .. found.error.text
    or found.disagreement
    and "the nodes build different graphs: " .. disagreement.describe(found.disagreement)
  built.warning = what and ("as a script's topology, %s. %s"):format(what, disagreement.ADVICE)
  return built
end

---@param opts table
---@return sim.graph.Drawing
local function of_name(opts)
  local function reading(name, fn, ...)
    local result, why = failure.catch(fn, ...)
    return failure.need(result, ("%s: %s"):format(name, why), failure.BAD_OPTIONS)
  end
  local name = opts.operand
  reading(name, function() return failure.need(graph.kind(name)) end)
  local ids = ids_of(opts)
  local net = opts.network and reading(opts.network, network.build, opts.network, ids)
    or { regions = {}, region_of = {} }
  local built = reading(name, build, name, ids, opts.seed, net.region_of)
  local notes = built.notes
  if graphs.is_script(name) then -- the links of other graphs have both directions
    local _, one_way = checks.both_ways(built.neighbours, ids)
    if one_way then
      local is_refused = graph.why_apart(built.neighbours, ids) ~= nil
      notes = lists.append({}, notes or {})
      table.insert(notes, "their reverse links are added here, as they are for a script. "
        .. "--topology adds none" .. (is_refused and ", and refuses the graph" or ""))
    end
  end
  return { name = name, ids = ids, rows = graph.rows(built.neighbours, ids),
    latencies = built.latencies, regions = net.regions, region_of = net.region_of,
    notes = notes, warning = built.warning }
end

---@param folder string
---@return sim.graph.Drawing
local function of_run(folder)
  local text = failure.need(system.read_text(folder .. "/run.json"))
  local found, why = require("sim.store").meta(text, folder)
  local run = failure.need(found, ("%s: %s"):format(folder, why))
  local picture, ids, region_of = run.picture or {}, run.opts.nodes, {}
  failure.need(picture.links, folder .. ": this run has no record of its links; runs of broadcast "
    .. "and sets have one, up to 200,000 links")
  local listed = lists.map(ids, function() return {} end)
  for i = 1, #picture.links - 1, 2 do
    table.insert(listed[picture.links[i]], picture.links[i + 1])
  end
  for place, region in ipairs(picture.region_of or {}) do
    region_of[ids[place]] = picture.regions[region]
  end
  return { name = run.spread and run.spread.graph and run.spread.graph.name or "no links",
    ids = ids, rows = figures.rows(listed), latencies = {}, regions = picture.regions or {},
    region_of = region_of }
end

---@param drawing sim.graph.Drawing
---@return table
local function measure(drawing)
  local rows = drawing.rows
  local diameter, mean = with_progress("measuring paths", figures.distances, rows)
  local parts = figures.part_count(rows)
  return {
    name = drawing.name, nodes = #rows, links = figures.link_count(rows), parts = parts,
    degree = figures.degree(rows), diameter = diameter, ["mean-path"] = mean,
    ["path-sources"] = figures.source_count(rows),
    clustering = with_progress("measuring the clustering", figures.clustering, rows),
    ["cut-nodes"] = lists.map(figures.cut_nodes(rows), function(i) return drawing.ids[i] end),
  }
end

---@param drawing sim.graph.Drawing
---@return string
local function render(drawing)
  local found = measure(drawing)
  local degree, cut = found.degree, figures.cut_nodes(drawing.rows)
  local within = found.parts > 1 and ", within each connected part" or ""
  local is_sampled = found["path-sources"] < found.nodes
  local rows = {
    { "Degree", ("min %d, mean %.2f, max %d"):format(degree.min, degree.mean, degree.max) },
    { "Diameter", (is_sampled and "at least " or "") .. format.count(found.diameter, "hop")
      .. within },
    { "Mean path", ("%s%.2f hops%s"):format(is_sampled and "about " or "", found["mean-path"],
      within) },
    { "Clustering", ("%.4f"):format(found.clustering) },
    { "Single points of failure", cut[1] and graph.listed(cut, drawing.ids) or "none" },
  }
  local page = pages.new({ width = terminal.columns(1) }, { margin = 0 })
  page:line(("%s: %s, %s"):format(format.clean(found.name), format.count(found.nodes, "node"),
    format.count(found.links, "link")))
  for _, row in ipairs(rows) do
    page:line(format.pad(row[1], LABEL) .. format.clean(row[2]))
  end
  if is_sampled then
    page:row("Estimates", ("The diameter and the mean path come from a sample of %s.")
      :format(format.count(found["path-sources"], "node")), { indent = LABEL })
  end
  for i, note in ipairs(drawing.notes or {}) do
    page:row(i == 1 and "The file" or "", note, { indent = LABEL })
  end
  return page:text()
end

---@param opts table
---@return integer status
function topology.main(opts)
  failure.need(opts.operand, ("expected a graph, as in %s topology random:4"):format(program.sim),
    failure.BAD_OPTIONS)
  failure.need(not (graph.is_file(opts.operand) and maelstrom_run.is_in(opts.operand)),
    ("%s is a run of Maelstrom, whose history has no links; make the run with %s test"):format(
      opts.operand, program.sim))
  local is_stored = is_run(opts.operand)
  local drawing = is_stored and of_run(opts.operand) or while_building(of_name, opts)
  if opts.dot then
    io.stdout:write(dot.write(drawing))
  elseif opts.json then
    io.stdout:write(results.encode(measure(drawing)), "\n")
  else
    io.stdout:write(render(drawing))
  end
  for _, note in ipairs((opts.dot or opts.json) and drawing.notes or {}) do
    io.stderr:write("hearsay: ", drawing.name, ": ", note, "\n")
  end
  if drawing.warning then
    pages.complain("hearsay: warning: " .. drawing.warning)
  end
  local why = graph.why_parted(drawing.rows, drawing.ids)
  if why then
    io.stderr:write("hearsay: ", format.clean(why), "\n")
  end
  return why and NOT_CONNECTED or 0
end

return topology
