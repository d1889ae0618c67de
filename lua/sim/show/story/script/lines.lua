--- Builds the lines that a story prints below one step of a script. The lines of the script that
--- the story quotes appear with their source. Of all others, it shows only what they have changed
--- or sent.

local lists = require "sim.base.lists"
local words_of = require "sim.show.story.script.words"

local MAX_REPEATS = 4 -- how many rows one source line gets in a step, apart from its last iteration

-- Returns the assignments that a reader needs in order to follow the quoted lines: the latest ones
-- to the locals that those lines use, and to the enclosing loops' variables. Without them, a reader
-- would assume the values that an earlier step showed.
--
-- If the task waits while its node serves another client, the locals that it holds are included
-- too, since they may be stale when it resumes.
---@param chosen sim.ChosenStep
---@return table<sim.Action, true>
local function inputs_of(chosen)
  local is_input, latest, last = {}, {}, chosen.rows[#chosen.rows]
  for _, row in ipairs(chosen.rows) do
    if chosen.is_quoted[row] then
      local inputs = lists.append({}, row.inputs)
      for _, loop in ipairs(row.loops) do
        lists.append(inputs, loop.actions)
      end
      for _, action in ipairs(inputs) do
        is_input[action] = true
      end
    end
    for _, action in ipairs(row.actions) do
      if chosen.is_racing and row.siblings == last.siblings and action.path == "" then
        latest[action.name] = action
      end
    end
  end
  for _, action in pairs(latest) do
    is_input[action] = true
  end
  return is_input
end

---@alias sim.ShownRow {row: sim.StepRow, actions: sim.Action[], is_quoted: boolean?}

-- Returns the rows of a step that the story shows. A row whose source is not quoted keeps only its
-- visible effects, such as sends and changes of state, and the assignments that quoted rows depend
-- on. The sends of a broadcast are merged into one row.
---@param chosen sim.ChosenStep
---@param source sim.Source
---@param hides fun(message: sim.Message): boolean
---@return sim.ShownRow[]
---@return table<integer, sim.ShownRow[]> # the same rows, by line number
local function shown_rows(chosen, source, hides)
  local shown, by_line, is_input = {}, {}, chosen.is_brief and {} or inputs_of(chosen)
  for _, row in ipairs(chosen.rows) do
    local is_quoted = chosen.is_quoted[row]
    local actions = lists.filter(row.actions, function(action)
      if action.message then
        return not hides(action.message)
      elseif action.kind == "wait" and chosen.step.next then
        return is_quoted
      end
      return is_quoted or action.is_state or is_input[action]
        or not (action.name or action.kind == "return")
    end)
    local same = by_line[row.line] or {}
    local before = same[#same] and same[#same].actions or {}
    if not is_quoted and #actions == 1 and before[1]
      and words_of.are_one_broadcast(before[#before].message, actions[1].message) then
      table.insert(before, actions[1])
    elseif actions[1] or is_quoted and not source:at(row).is_empty then
      table.insert(shown, { row = row, actions = actions, is_quoted = is_quoted })
      lists.add(by_line, row.line or 0, shown[#shown])
    end
  end
  return shown, by_line
end

-- Condenses a long loop into one line, which shows the effects of the first and the last iteration.
---@param rounds sim.ShownRow[] the iterations of one source line
---@param step sim.ScriptStep
---@param words sim.StepWords
---@return sim.StoryLine
local function folded(rounds, step, words)
  local first, last = rounds[1], rounds[#rounds]
  local line = words:line(first.row, first.actions, step)
  line.text = ("%s (more iterations) %s"):format(line.text,
    words:line(last.row, last.actions, step).text)
  return line
end

--- Returns the lines of a step. A line that sends a request is not quoted here if the step that
--- gets the answer quotes it.
---@param chosen sim.ChosenStep
---@param words sim.StepWords
---@param hides fun(message: sim.Message): boolean
---@param is_answered boolean whether the step that gets the answer quotes the line
---@return sim.StoryLine[]
return function(chosen, words, hides, is_answered)
  local step, lines, counts = chosen.step, {}, {}
  local shown, by_line = shown_rows(chosen, words.source, hides)
  local is_folded = {}
  for line, same in pairs(by_line) do
    is_folded[same] = line > 0 and #same > MAX_REPEATS + 1
      and not lists.find(same, function(one) return one.is_quoted end)
  end
  for at, one in ipairs(shown) do
    local row, same = one.row, by_line[one.row.line or 0]
    local is_asking = is_answered and step.request and words.source:at(row).opens == 0
      and lists.find(one.actions, function(action) return action.message == step.request end)
    counts[same] = (counts[same] or 0) + 1
    if is_folded[same] then
      lines[#lines + 1] = one == same[1] and folded(same, step, words) or nil
    elseif one.is_quoted or counts[same] < MAX_REPEATS or #same <= MAX_REPEATS + 1
      or one == same[#same] then
      table.insert(lines, words:line(row, one.actions, step, one.is_quoted and not is_asking,
        not shown[at + 1] or shown[at + 1].row.line ~= row.to))
    elseif counts[same] == MAX_REPEATS then
      table.insert(lines, { line = row.line, file = words.source:name(row.file),
        text = "(more iterations)" })
    end
  end
  return lines
end
