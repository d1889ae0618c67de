--- Says what ran: the program, the cluster, the load, the network and the faults.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local pages = require "sim.show.page"
local roles = require "sim.server.roles"
local sources = require "sim.nemesis.sources"
local spread = require "sim.show.spread"
local workloads = require "sim.workloads"

local header = {}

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

--- Returns the conditions of a run, each as a short phrase. The faults come last.
---@param opts sim.Description
---@param workload string
---@param figures table? the `spread` of the run's results, which names the graph that was used
---@return string[]
function header.facts(opts, workload, figures)
  local facts, graph = { format.count(opts.node_count, "node") }, graph_of(opts, figures)
  if workloads.get(workload).has_topology and opts.node_count > 1 then
    table.insert(facts, graph == "total" and "fully connected" or graph)
  end
  table.insert(facts, load_fact(opts))
  table.insert(facts, spread.network(opts, figures) or latency_fact(opts))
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

--- Explains why the nodes do not use the gossip policy or the options that the script names.
--- Returns nil if they do use them. It also returns nil if the run had no operations, because the
--- nodes may not have had their graph yet.
---@param run sim.Run
---@return string?
function header.policy(run)
  local figures = run.results.spread
  local policy, sentences = run.history[1] and figures and figures.policy or {}, {}
  if policy.asked then
    local graph = graph_of(run.opts, figures)
    table.insert(sentences, ("%s has no hub, so the nodes use the %s policy."):format(
      lists.contains(SHAPES, graph) and "A " .. graph or "This graph", policy.name))
  end
  if policy.unused then
    table.insert(sentences, ("The %s policy does not use %s."):format(policy.name,
      format.join(policy.unused, " or ")))
  end
  return sentences[1] and format.clean(table.concat(sentences, " "))
end

-- Joins the phrases that describe a run into lines, breaking lines between phrases. If that takes
-- more than `max_rows` rows, it breaks at any space and cuts the rest.
---@param facts string[]
---@param page sim.ScreenPage
---@param max_rows integer?
---@return string[]
local function fact_lines(facts, page, max_rows)
  local lines, width, dot = {}, page.width - 2, page.signs.dot
  for _, fact in ipairs(facts) do
    if lines[1] and format.columns(lines[#lines] .. dot .. fact) <= width then
      lines[#lines] = lines[#lines] .. dot .. fact
    else
      lists.append(lines, pages.wrap(fact, width))
    end
  end
  return #lines <= (max_rows or #lines) and lines
    or pages.wrap(table.concat(facts, dot), width, max_rows)
end

--- Adds the header to a page, with a horizontal line below it.
---@param page sim.ScreenPage
---@param run sim.Run
---@param max_rows integer? the maximum number of rows for the conditions; the rest is cut
function header.add(page, run, max_rows)
  local seed = ("seed %d"):format(run.results.seed)
  local workload = format.cut(run.workload, page.width // 2)
  local script = format.cut(run.script, page.width - 4 - format.columns(workload))
  local gap = page.width - 4 - format.columns(workload .. script .. seed)
  page:line(page:paint("bold", workload) .. "  " .. script
    .. (gap > 1 and (" "):rep(gap) .. page:paint("dim", seed) or ""))
  local facts = header.facts(run.opts, run.workload, run.results.spread)
  if lists.contains(SHAPES, facts[2]) then
    facts[1] = ("%s in a %s"):format(facts[1], table.remove(facts, 2))
  end
  if gap <= 1 then
    table.insert(facts, seed)
  end
  page:add(lists.map(fact_lines(facts, page, max_rows), function(line)
    return page:paint("dim", line)
  end))
  page:paragraph(header.policy(run) or "", "dim", max_rows)
  page:rule()
end

return header
