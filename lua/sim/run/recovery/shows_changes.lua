--- Checks that a write which a node accepts after the faults becomes visible at that node. Replies
--- alone do not prove recovery: a queue whose worker never reconnects still answers every request.

local continued = require "sim.run.load.continued"
local culprits = require "sim.run.recovery.culprits"
local lists = require "sim.base.lists"
local probing = require "sim.run.recovery.probing"
local requests = require "sim.run.requests"

--- The field `new_work` of a workload.
---@class sim.NewWork
---@field f string the operation that changes something
---@field value any the value to write; by default the generator supplies a new one
---@field shows fun(value: any, before: any, after: any): boolean whether the write is visible,
---   given the results of a read before it and a read after it

local NOT_YET = { name = "not_visible" } -- makes sim.run.requests repeat a read

-- At one node: reads, writes, and then keeps reading until the write is visible. After each
-- successful read that follows the write, `on_read` is told whether the write was visible.
---@param run sim.Driver
---@param id string
---@param draw fun(): any returns the next value to write
---@param on_read fun(is_shown: boolean)
---@param done fun()
local function try_node(run, id, draw, on_read, done)
  local work, client = run.rules.new_work, run.cluster:client()
  local end_us, before, value = run:time_us() + run.opts.recovery * 1e6, nil, nil
  local function ask(f, argument, finish)
    requests.perform(run, client, { f = f, value = argument, node = id }, {}, finish)
  end
  ---@type sim.Question[]
  local steps = {
    function(finish)
      ask("read", nil, function(result, err)
        before = result
        finish("read", err)
      end)
    end,
    function(finish)
      value = draw()
      if value == nil then -- the generator has no more
        return done()
      end
      ask(work.f, value, function(_, err) finish(work.f, err) end)
    end,
    function(finish)
      ask("read", nil, function(result, err)
        local is_shown = not err and work.shows(value, before, result)
        if not err then
          on_read(is_shown)
        end
        finish("read", err or not is_shown and NOT_YET or nil)
      end)
    end,
  }
  local function take(at)
    if steps[at] then
      local retries = requests.until_deadline(run, (end_us - run:time_us()) / 1e6)
      requests.until_answered(run, retries, steps[at], function() take(at + 1) end)
    else
      done()
    end
  end
  take(1)
end

---@param run sim.Driver
---@param ids string[] the nodes that serve
return function(run, ids)
  local work, seconds, began_us = run.rules.new_work, assert(run.opts.recovery), run:time_us()
  local draw_steps, is_missing = continued.generator(run), {}
  local function draw()
    local steps = work.value == nil
      and draw_steps({ f = work.f, value = true }, 1)
    return steps and steps[1].value or work.value
  end
  run:await(seconds, function(done)
    requests.all(ids, function(id, finish)
      try_node(run, id, draw, function(is_shown) is_missing[id] = not is_shown end, finish)
    end, done)
  end)
  run:note_wait(began_us)
  local stuck_node = lists.find(ids, function(id) return is_missing[id] end)
  if stuck_node then
    local text = ("it accepts a new %s after the last fault, and does not show it in %g s"):format(
      work.f, seconds)
    probing.add_stuck(run, stuck_node, text, text, culprits.silent_worker(run, began_us))
  end
end
