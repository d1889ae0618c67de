-- A story shows the step that raised a script error, at the time when it did.

local bench = dofile("tests/helpers/bench.lua")
local list_steps = require "sim.show.story.script.listing"
local lists = require "sim.base.lists"
local recording = require "sim.run.recording"
local story = require "sim.show.story"

describe("the story of a script error", function()
  local ECHO = 'node.on("echo", function(msg) %s return { type = "echo_ok", echo = msg.body.echo } '
    .. 'end)\n'
  local OPTIONS = [=[--node-count 1 --time-limit 2 --load '[[1,0,"echo","a"]]' --strict --seed 1]=]

  -- Returns the story's events, and the steps that `replay --steps` lists.
  local function explain(text, options)
    return bench.with_script('local node, count = require "hearsay", 0\n' .. text, function(path)
      local first = bench.run(path, OPTIONS .. " " .. (options or ""))
      local _ <close> = first.world
      local run = assert(recording.repeat_run(first))
      local _ <close> = run.world
      return story.build(run, true), (list_steps(run, math.huge))
    end)
  end

  local function raising(events)
    return lists.find(events, function(event)
      return lists.find(event.lines or {}, function(line)
        return require("hearsay.json").encode(line):find("ends with an error")
      end)
    end)
  end

  local function assert_one_time(events)
    local broken = lists.filter(events, function(event) return event.kind == "broken" end)
    assert.matches("oops", broken[1].text)
    for _, event in ipairs(broken) do
      assert.equal(assert(raising(events), "no step raises").time, event.time)
    end
    return broken[1].time
  end

  it("has a step that raises during the checks of --recovery, and so has the replay", function()
    local events, steps = explain(ECHO:format(
      'count = count + 1 node.spawn(function() assert(count < 2, "oops") end)'), "--recovery 60")
    local time = assert_one_time(events)
    assert.is_true(time > 2e9)
    local listed = lists.find(steps, function(step)
      return table.concat(step.lines):find("ends with an error")
    end)
    assert.equal(time, listed.time_us * 1000)
  end)

  it("has a step that raises just after the history", function()
    local events = explain(ECHO:format('node.after(1.25, function() error("oops") end)'))
    assert.equal(2250, assert_one_time(events) // 1000000)
  end)

  it("gives an early error its own time, not that of the run's end", function()
    local events = explain(ECHO:format('node.after(0.25, function() error("oops") end)'))
    assert.equal(1250, assert_one_time(events) // 1000000)
  end)

  it("keeps the step that raises when only the last steps of a very long run fit", function()
    local function explain_error_at(seconds)
      return explain(('node.after(%g, function() error("oops") end)\n'):format(seconds)
        .. ECHO:format("") .. "node.spawn(function()\n"
        .. ("node.sleep(0.01) count = count + 1\n"):rep(150) .. "end)")
    end
    assert_one_time(explain_error_at(0.2))
    local events = explain_error_at(1.6)
    assert.matches("very long", events[#events].text)
    assert_one_time(events)
  end)
end)
