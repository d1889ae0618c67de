--- Says what ran: the program, the cluster, the load, the network and the faults.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local roles = require "sim.server.roles"
local shape = require "sim.spread.shape"
local sources = require "sim.nemesis.sources"
local spread = require "sim.show.spread"
local workloads = require "sim.workloads"

---@class (exact) sim.Title the first line of a header
---@field workload string
---@field program string
---@field remark string the text at the right edge, such as "seed 1"

local header = {
  --- The fact of a run in which a graph file sets the latencies of links.
  BY_LINK = "latencies by link",
}

local SHAPES = { "ring", "star", "line", "grid" } -- graphs whose names are ordinary nouns

-- Returns the name of the graph over which the values travelled. If that is unknown, returns the
-- name of the graph that was chosen for the nodes.
---@param opts sim.Description
---@param figures table?
---@return string
local function graph_of(opts, figures)
  return figures and (figures.graph and figures.graph.name or figures["chosen-graph"])
    or opts.topology
end

---@param opts sim.Description
---@return string
local function load_fact(opts)
  if opts.load then
    return ("%s in %s s"):format(format.count(#opts.load, "operation"), opts.time_limit)
  elseif opts.rate == 0 then
    return "no load"
  end
  return ("%s operations/s for %s s"):format(format.milliseconds(opts.rate), opts.time_limit)
end

---@param opts sim.Description
---@return string
local function latency_fact(opts)
  if opts.latency == 0 then
    return "no latency"
  end
  return ("%s ms %slatency"):format(format.milliseconds(opts.latency),
    opts.latency_dist == "constant" and "" or opts.latency_dist .. " ")
end

--- Whether a graph file has set the latencies of a run's links. Runs that releases up to 0.18.0
--- have stored say so only in their `spread`.
---@param results table the run's results, or their figures
---@return boolean
function header.has_link_latencies(results)
  return (results["has-link-latencies"] or (results.spread or {})["has-link-latencies"]) == true
end

--- Returns the conditions of a run, each as a short phrase. The faults come last.
---@param opts sim.Description
---@param workload string
---@param results table the run's results or their figures, whose `spread` names the graph in use
---@return string[]
function header.facts(opts, workload, results)
  local facts, graph = { format.count(opts.node_count, "node") }, graph_of(opts, results.spread)
  if workloads.get(workload).has_topology and opts.node_count > 1 then
    table.insert(facts, graph == "total" and "fully connected" or graph)
  end
  table.insert(facts, load_fact(opts))
  local is_by_link = header.has_link_latencies(results)
  if opts.network or not is_by_link then
    table.insert(facts, opts.network and "network " .. opts.network or latency_fact(opts))
  end
  if is_by_link then
    table.insert(facts, header.BY_LINK)
  end
  if opts.payload then
    table.insert(facts, "values of " .. spread.bytes(opts.payload))
  end
  lists.append(facts, roles.describe(opts.roles))
  for _, part in ipairs(opts.mix or {}) do
    table.insert(facts, format.clean(part.who .. " with " .. table.concat(part.words, " ")))
  end
  if opts.loss then
    table.insert(facts, ("%g%% loss"):format(opts.loss * 100))
  end
  if opts.quiet_time then
    table.insert(facts, ("%g s before the final reads"):format(opts.quiet_time))
  end
  return lists.append(facts, sources.describe(opts))
end

--- Says that the nodes fell back to another gossip policy, because their graphs have no hub.
---@param graphs string[]
---@param policy string
---@return string
function header.without_hub(graphs, policy)
  local subject = ("The graphs %s have"):format(format.join(graphs, " and "))
  if graphs[1] == shape.OWN and not graphs[2] then
    subject = "This graph has"
  elseif not graphs[2] then
    subject = (lists.contains(SHAPES, graphs[1]) and "A %s has" or "The graph %s has")
      :format(graphs[1])
  end
  return ("%s no hub, so the nodes use the %s policy."):format(subject, policy)
end

--- Explains why the nodes do not use the gossip policy or the options that the script names.
--- Returns nil if they do use them. It also returns nil if the run had no operations, because the
--- nodes may not have had their graph yet.
---@param run sim.Run
---@return string?
function header.policy(run)
  local figures = run.results.spread
  local policy, sentences = run.history[1] and figures and figures.policy or {}, {}
  if policy.asked then
    table.insert(sentences, header.without_hub({ graph_of(run.opts, figures) }, policy.name))
  end
  if policy.unused then
    table.insert(sentences, ("The %s policy does not use %s."):format(policy.name,
      format.join(policy.unused, " or ")))
  end
  return sentences[1] and format.clean(table.concat(sentences, " "))
end

--- Adds the first line of a header: the workload, the program, and a remark at the right edge.
--- Returns false if the remark does not fit there.
---@param page sim.ScreenPage
---@param title sim.Title
---@return boolean
function header.add_title(page, title)
  local workload, remark = format.cut(format.clean(title.workload), page.width // 2), title.remark
  local program = format.cut(format.clean(title.program), page.room - 2 - format.columns(workload))
  local gap = page.room - 2 - format.columns(workload .. program .. remark)
  page:line(page:paint("bold", workload) .. "  " .. program
    .. (gap > 1 and (" "):rep(gap) .. page:paint("dim", remark) or ""))
  return gap > 1
end

--- Adds the title and the conditions. A remark that does not fit beside the title follows them.
---@param page sim.ScreenPage
---@param title sim.Title
---@param facts string[] the conditions, see header.facts
---@param max_rows integer? the maximum number of rows for the conditions; the rest is cut
function header.add_facts(page, title, facts, max_rows)
  local phrases = lists.append({}, facts)
  if lists.contains(SHAPES, phrases[2]) then
    phrases[1] = ("%s in a %s"):format(phrases[1], table.remove(phrases, 2))
  end
  if not header.add_title(page, title) then
    table.insert(phrases, title.remark)
  end
  page:phrases(phrases, "dim", max_rows)
end

--- Adds the header to a page, with a horizontal line below it.
---@param page sim.ScreenPage
---@param run sim.Run
---@param max_rows integer? the maximum number of rows for the conditions; the rest is cut
function header.add(page, run, max_rows)
  local seed = ("seed %d"):format(run.results.seed)
  header.add_facts(page, { workload = run.workload, program = run.script, remark = seed },
    header.facts(run.opts, run.workload, run.results), max_rows)
  page:paragraph(header.policy(run) or "", { color = "dim", max_rows = max_rows })
  page:rule()
end

return header
