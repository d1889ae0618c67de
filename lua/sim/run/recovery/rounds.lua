--- Sends rounds of probes. Two runs with the same plan get the same kinds of operations from the
--- same clients at the same times, as far as their replies allow.

local answers = require "sim.record.answers"
local continued = require "sim.run.load.continued"
local extension = require "sim.base.extension"
local lists = require "sim.base.lists"
local probing = require "sim.run.recovery.probing"
local randoms = require "hearsay.random"
local requests = require "sim.run.requests"
local workloads = require "sim.workloads"

---@class sim.RoundPlan
---@field nodes string[]
---@field samples sim.Operation[] one example of each kind of operation
---@field is_together boolean true if all clients send at the same moment, which makes a server use
---   all the connections of its pool

---@class sim.Reply
---@field node string the node in the plan, even if another node had to be asked
---@field f string
---@field error table?
---@field is_success boolean
---@field duration_us integer

local rounds = {}

local CLIENTS = 4 -- clients per node
local PROBES, MIN_EACH = 40, 5 -- the probes in a round, and the minimum per client
local GAP_US = 400000 -- between two probes of a client
local LIMIT = 1e6 -- seconds; each request has a time-out of its own

--- Plans which probes to send to which nodes. The writes of a custom workload are left out, because
--- a repeated write may block by design, like taking a lock. If a node has declined an operation,
--- such as a conflicting cas, the clients send at different times to avoid conflicts.
---@param run sim.Driver
---@param serving string[] the nodes that have answered the first probes
---@return sim.RoundPlan
function rounds.plan(run, serving)
  local samples = lists.filter(probing.samples(run.history), function(op)
    return run.rules.operations[op.f].is_read or not extension.is_file(run.workload)
  end)
  local declined = lists.find(run.history, function(op)
    return op.error and answers.of(run, op.f, op.error) == "declined"
  end)
  return { nodes = serving, samples = samples,
    is_together = run.cluster.servers ~= nil and not declined }
end

--- Returns a function that sends one round and returns its replies. That function raises a failure
--- if the run ends meanwhile.
---@param run sim.Driver
---@param serving string[] its nodes that have answered the first probes
---@param plan sim.RoundPlan a plan with at least one node and one sample, perhaps of another run
---@return fun(): sim.Reply[]
function rounds.sender(run, serving, plan)
  local draw, senders = continued.generator(run), {}
  local next_sample = workloads.deck(plan.samples, randoms.stream(run.opts.seed, "probes"))
  local count = CLIENTS * #plan.nodes
  for at = 0, count - 1 do
    local node = plan.nodes[at % #plan.nodes + 1]
    senders[at + 1] = { node = node, offset_us = plan.is_together and 0 or GAP_US * at // count,
      -- the plan may come from a run with another leader, so its node may not serve here
      target = lists.contains(serving, node) and node or serving[1] }
  end
  return function()
    local replies, began_us = {}, run:time_us()
    local function send_all(sender, finish)
      local client, samples = run.cluster:client(), {}
      for number = 1, math.max(MIN_EACH, PROBES // count) do
        samples[number] = next_sample()
      end
      local function send(number)
        local sample = samples[number]
        local steps = sample and draw(sample, run:worker_at(sender.target).index + 1)
        if not steps then
          client:close()
          return finish()
        end
        local due_us = math.max(began_us + sender.offset_us + (number - 1) * GAP_US, run:time_us())
        run.world:after((due_us - run:time_us()) / 1e6, function()
          probing.perform(run, client, sender.target, steps, function(err)
            table.insert(replies, { node = sender.node, f = sample.f, error = err,
              is_success = answers.of(run, sample.f, err) == "done",
              duration_us = run:time_us() - due_us })
            send(number + 1)
          end)
        end)
      end
      send(1)
    end
    run:await(LIMIT, function(done) requests.all(senders, send_all, done) end)
    return replies
  end
end

return rounds
