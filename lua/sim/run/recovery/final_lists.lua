--- Implements --converge for kafka: asks each node for its committed offsets, before the final
--- polls commit them all again. The requests are sent within the quiet time, and are left out of
--- the history and the message counts, so that the figures match Maelstrom's. With --recovery this
--- module is not used, because the history then has such requests.

local commits = require "sim.checkers.kafka.commits"
local ending = require "sim.diagnosis.ending"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"
local requests = require "sim.run.requests"
local warnings = require "sim.base.warnings"

local final_lists = {
  SECONDS = 1, -- the requests begin this long before the end of the quiet time
}

local LIMIT = 10 -- no request begins after this many seconds

---@param run sim.Driver
---@return boolean?
function final_lists.applies(run)
  local opts = run.opts
  return run.workload == "kafka" and opts.converge and not opts.recovery
    and opts.engine.is_simulated and not run.cluster.servers
end

---@param run sim.Driver
---@return sim.Operation[] asked # the requests that were sent
---@return string? gap # the reason why some offsets were not compared
local function ask_nodes(run)
  local generate, observe = run.rules.before_final(run.workload_opts, run.history)
  local asked, limit_us, gap = {}, run:time_us() + LIMIT * 1e6, nil
  local function ask(node, client, finish, last)
    local f, value = generate({ index = node })
    if not f or run:time_us() >= limit_us then
      if f or (last and last.outcome ~= "ok") then
        gap = node .. " did not list them all"
      end
      return finish()
    end
    local op = { f = f, value = value, node = node, worker = node, final = true,
      invoke_us = run:time_us() }
    table.insert(asked, op)
    requests.perform(run, client, op, {}, function(result, err)
      op.result, op.outcome = result, err and "fail" or "ok"
      observe(op)
      ask(node, client, finish, op)
    end)
  end
  run:await(LIMIT + run:longest_operation(), function(done)
    requests.all(ending.live_nodes(run), function(node, finish)
      ask(node, run.cluster:client(), finish)
    end, done)
  end)
  return asked, not asked[1] and "the load committed none" or gap
end

---@param run sim.Driver
---@param seconds number the rest of the quiet time
function final_lists.check(run, seconds)
  local end_us, before = run:time_us() + seconds * 1e6, run.world:counts()
  local asked, gap = ask_nodes(run)
  run:uncount_since(before)
  local lost = commits.lost_in_the_end(lists.append(lists.append({}, run.history), asked))[1]
  if lost then
    incidents.add(run, { kind = "different commits", node = lost.op.node,
      summary = "a node lacks committed offsets in the end", text = commits.describe(lost) })
  elseif gap then
    warnings.add(run.warnings, "checks off", "the committed offsets", nil, gap)
  end
  run:wait(math.max(0, end_us - run:time_us()) / 1e6)
end

return final_lists
