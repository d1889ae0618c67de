--- Records the uncaught errors that nodes have logged, as the incident "script error".

local crashes = require "sim.program.crashes"
local format = require "sim.base.format"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"

local script_errors = {}

local SOURCE_LINE = "[%w_.-]+%.%a+:%d+"

--- Splits an error such as "the topology function: mine.lua:3: oops" into the error itself and its
--- prefix. hearsay.gossip adds such a prefix to the errors of a graph function; other errors have
--- no prefix.
---@param text string
---@return string? located # the error as "file:line: message"; nil if the text has another form
---@return string? origin # the prefix, such as "the topology function"
function script_errors.split(text)
  if text:find("^%S+:%d+: ") then
    return text
  end
  local origin, located = text:match("^(.-): (%S+:%d+: .*)$")
  if origin and (origin:find("^the topology ") or origin:find("^topology ")) then
    return located, origin
  end
  return nil
end

-- Quotes the source line that an error message names. This is needed if the library has caught the
-- error and raised it again, because the traceback then lacks that line. Only files that the nodes
-- have loaded are read. They are matched by the end of their path, since Lua shortens a long path
-- with "...".
---@param run sim.Run
---@param text string
---@return string[]?
local function excerpt_of_text(run, text)
  local located = run.opts.engine.is_script and script_errors.split(text) or ""
  local name, rest = located:gsub("^%.%.%.", ""):match("^(%S+%.lua)(:%d+: .*)$")
  local path = name and lists.find(lists.append({ run.opts.program.words[1],
    run.cluster.opts.command[1] }, (run.world:modules())), function(file)
    return file:sub(-#name) == name
  end)
  local lines = path and lists.matches(require "hearsay.excerpt"(path .. rest), "\t> ([^\n]*)")
  return lines and lines[1] and lines or nil
end

-- Returns whether a node has logged an error from the same source line as `wanted`.
---@param run sim.Run
---@param id string
---@param first string the first error in the node's log
---@param wanted string
---@return boolean
local function has_error(run, id, first, wanted)
  local function is_same(text)
    return (text:match(SOURCE_LINE) or text) == (wanted:match(SOURCE_LINE) or wanted)
  end
  return is_same(first) or crashes.has(run.world:unexcused_log(id), is_same)
end

--- Whether the errors in a node's log are sure to be bugs, since a correct program may also log an
--- error that it has caught. For a script, the core knows. For another program, the proof is that
--- its runtime says so.
---@param run sim.Run a run whose world has not been closed yet
---@param id string
---@return boolean
function script_errors.is_proven(run, id)
  if run.layout:engine_of(id).is_script then
    return run.world:activity(id).uncaught > 0
  end
  return crashes.says_uncaught(run.world:unexcused_log(id))
end

--- Records the errors in the log of one node.
---@param run sim.Run a run whose world has not been closed yet
---@param id string
---@param first string the first error in that log
---@param count integer the number of errors in that log
function script_errors.add(run, id, first, count)
  local earlier = incidents.first(run, "script error")
  if earlier and has_error(run, id, first, earlier.text) then
    earlier.node_count = (earlier.node_count or 1) + 1
  end
  incidents.add(run, { kind = "script error", node = id, text = first, count = count,
    node_count = 1, excerpt = not earlier
      and (crashes.excerpt(run.world:unexcused_log(id)) or excerpt_of_text(run, first)) or nil })
end

--- Returns where and when the run's first script error was logged. The simulator notes the times
--- of log lines only while the journal is on, and only for the beginning of a very long log.
---@param run sim.Run a run whose world has not been closed yet
---@return sim.Anchor? # nil if the run has no script error, or if its time was not noted
function script_errors.moment(run)
  local raised = incidents.first(run, "script error")
  if not raised then
    return nil
  end
  local function is_raised(text)
    return format.clean(text) == raised.text
  end
  -- The report of an error may span several lines, which a node logs at the same instant.
  local lines, instant = run.world:timed_log(raised.node), {}
  for at, line in ipairs(lines) do
    table.insert(instant, line.text)
    if at == #lines or lines[at + 1].time_us > line.time_us then
      if crashes.has(table.concat(instant, "\n") .. "\n", is_raised) then
        return { node = raised.node, time_us = line.time_us - run.start_us }
      end
      instant = {}
    end
  end
  return nil
end

return script_errors
