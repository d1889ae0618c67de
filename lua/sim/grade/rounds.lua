--- Runs the challenges in rounds, on all processors: one seed of each first, and then more seeds
--- while time remains.

local description = require "sim.options.description"
local failure = require "sim.base.failure"
local grade = require "sim.grade"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local printer = require "sim.options.printer"
local progress = require "sim.base.progress"
local sweep = require "sim.batch.sweep"

local MINUTE = 60 -- seconds, without --for and --seeds

---@class sim.Wanted
---@field seed integer the first
---@field seeds integer? by default as many as take a few seconds
---@field duration number? seconds after which no more seeds run
---@field json boolean it has no use for our solution

---@class sim.Listener
---@field note fun(text: string) gets what the user should know about a program
---@field first fun(sheet: sim.Sheet) the first seed has run, or the program cannot run
---@field more fun(seconds: number?) more seeds begin
---@field done fun() a sheet has become final

---@class sim.RunJob a run, and who waits for its outcome
---@field opts sim.Description
---@field take fun(outcome: table)
---@field place integer? among the first seeds

local rounds = {}

-- Runs steps. Equal ones run once, as do those of 3d and 3e with one program. Runs in real time
-- take turns, since they would slow each other down.
---@param steps sim.RunJob[]
---@param deadline number?
local function run(steps, deadline)
  for _, is_virtual in ipairs({ true, false }) do
    local runs, takers, places = {}, {}, {}
    for _, step in ipairs(steps) do
      local key = table.concat(printer.words(step.opts), "\0")
      if step.opts.engine.is_virtual == is_virtual then
        places[key] = places[key] or #runs + 1
        runs[places[key]] = step.opts
        lists.add(takers, places[key], step.take)
      end
    end
    if runs[1] and machine.wait(0) then
      local shown <close> = progress.new("runs", #runs)
      local range = { first = 1, count = #runs, threads = not is_virtual and 1 or nil,
        deadline = deadline, is_eager = true }
      sweep.run({ task = "sim.grade.task", runs = runs, seeds = 1 }, range, function(place, outcome)
        shown:clear()
        for _, take in ipairs(takers[place]) do
          take(outcome)
        end
      end, function(done) shown:step(done) end)
    end
  end
end

-- Builds the program of a sheet, and describes its run. Returns whether it can run.
---@param sheet sim.Sheet
---@param wanted sim.Wanted
---@param listener sim.Listener
---@param earlier sim.Sheet[] a program that has failed to build for one of these is not tried again
---@return boolean
local function prepare(sheet, wanted, listener, earlier)
  local same = lists.filter(earlier, function(other)
    return other.entry.bin == sheet.entry.bin and other.problem and not other.opts
  end)[1]
  local notes, problem, status
  if same then
    problem, status = same.problem, same.status
  else
    notes, problem, status = failure.catch(grade.prepare, sheet, wanted)
  end
  for _, note in ipairs(notes or {}) do
    listener.note(note)
  end
  if problem and machine.wait(0) then
    sheet.problem, sheet.status, sheet.is_final = problem, status, true
    listener.first(sheet)
  end
  return notes ~= nil
end

-- Light runs go first, so that their verdicts do not wait for the heavy ones.
---@param a sim.RunJob
---@param b sim.RunJob
---@return boolean
local function is_lighter(a, b)
  local function weight(opts)
    return opts.rate * opts.time_limit * opts.node_count
  end
  return weight(a.opts) < weight(b.opts) or weight(a.opts) == weight(b.opts) and a.place < b.place
end

-- Runs the first seed of some sheets. Returns those that a limit of virtual time has ended.
---@param sheets sim.Sheet[]
---@param wanted sim.Wanted
---@param listener sim.Listener
---@return sim.Sheet[]
local function run_first(sheets, wanted, listener)
  local steps, our_steps, limited = {}, {}, {}
  for _, sheet in ipairs(sheets) do
    local function take(outcome)
      local is_limited = outcome.verdict and outcome.verdict.limit
      if is_limited and grade.may_fall_back(sheet.entry, sheet.opts) then
        listener.note(grade.fall_back(sheet.entry, outcome))
        table.insert(limited, sheet)
        return
      end
      sheet.problem, sheet.attempts = outcome.problem, { not outcome.problem and outcome or nil }
      sheet.seeds = sheet.problem and 0 or wanted.seeds
        or grade.seeds(sheet, wanted.duration ~= nil)
      sheet.is_final = #sheet.attempts >= sheet.seeds and not sheet.awaits_ours
      listener.first(sheet)
    end
    local function take_ours(outcome)
      sheet.ours, sheet.awaits_ours = not outcome.problem and outcome or nil, false
      sheet.is_final = sheet.seeds ~= nil and #sheet.attempts >= sheet.seeds
      listener.done()
    end
    if machine.wait(0) and prepare(sheet, wanted, listener, sheets) then
      table.insert(steps, { opts = sheet.opts, take = take, place = #steps })
      sheet.awaits_ours = sheet.our_opts ~= nil
      our_steps[#our_steps + 1] = sheet.our_opts and { opts = sheet.our_opts, take = take_ours }
    end
  end
  table.sort(steps, is_lighter)
  run(lists.append(steps, our_steps))
  return limited
end

-- The later seeds: the second of each sheet, then the third, and so on.
---@param sheets sim.Sheet[]
---@param listener sim.Listener
---@return sim.RunJob[]
local function later_steps(sheets, listener)
  local steps, offset = {}, 1
  repeat
    local before = #steps
    for _, sheet in ipairs(sheets) do
      local function take(outcome)
        failure.need(not outcome.problem, outcome.problem)
        table.insert(sheet.attempts, outcome)
        sheet.is_final = #sheet.attempts == sheet.seeds
        listener.done()
      end
      if offset < (sheet.seeds or 0) then
        table.insert(steps,
          { opts = description.vary(sheet.opts, { seed = sheet.opts.seed + offset }), take = take })
      end
    end
    offset = offset + 1
  until #steps == before
  return steps
end

--- Fills sheets. After an interrupt, some may have no attempt.
---@param sheets sim.Sheet[]
---@param wanted sim.Wanted
---@param listener sim.Listener
function rounds.run(sheets, wanted, listener)
  local seconds = wanted.duration or not wanted.seeds and MINUTE or nil
  local deadline = seconds and machine.now() + seconds
  -- The first verdict does not wait until the other programs are built.
  local limited = run_first({ sheets[1] }, wanted, listener)
  lists.append(limited, run_first({ table.unpack(sheets, 2) }, wanted, listener))
  run_first(limited, wanted, listener)
  local steps, left = later_steps(sheets, listener), deadline and deadline - machine.now()
  if steps[1] and machine.wait(0) and (not left or left > 0) then
    listener.more(left)
    run(steps, deadline)
  end
end

return rounds
