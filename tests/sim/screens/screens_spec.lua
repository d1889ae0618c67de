-- Runs the commands of each file in tests/sim/screens/recorded, and compares their whole output
-- with the file. UPDATE=1 rewrites the files. Each screen in a terminal must also follow the rules
-- of rules.lua, both as it is recorded and at another width.
--
-- #split slow 4
-- #split full 3

local recording = dofile("tests/sim/screens/recording.lua")
local rules = dofile("tests/sim/screens/rules.lua")
local shell = dofile("tests/helpers/shell.lua")
local lists = require "sim.base.lists"
local workloads = require "sim.workloads"

local FOLDER = "tests/sim/screens/recorded/"
local QUICK = { echo_passes = true, read_raises = true }

local WIDTHS = { 40, 52, 64, 72, 120 } -- each file is also tried at one of these widths

-- The screens share their layout code, so the landing check tries only these files at another
-- width. Together they have every command and every width. The full tier tries all other files.
local SAMPLES = { "broadcast_no_handler", "compare_choices", "echo_wrong", "long_error",
  "broadcast_error_loses", "echo_passes", "kafka_apart", "counter_partition", "syntax_error",
  "broadcast_too_slow", "counter_error_and_wrong", "register_apart", "txn_apart" }

local has_terminal = recording.has_terminal()
local NO_TERMINAL = "needs the program script of util-linux, for a terminal"

local function check_rules(folder, section, screen, columns)
  for _, found in ipairs({ rules.too_wide(screen, columns),
    rules.too_long(section.words, screen, columns),
    rules.test_too_long(section.words, screen, columns),
    rules.broken_paths(screen, folder.sh.folder), rules.broken_commands(screen, section.text),
    rules.silent_omissions(screen, section.text) }) do
    assert(not found[1], ("%s, at %d columns: %s\n%s"):format(section.words, columns,
      table.concat(found, "\n"), screen))
  end
end

local function kinds_of(parsed)
  return lists.distinct(lists.map(lists.filter(parsed.sections, recording.is_command),
    function(section) return section.kind end))
end

for _, file in ipairs(shell.lines(shell.output("ls " .. FOLDER) .. "\n")) do
  local name = file:match("^(.*)%.txt$")
  local parsed = recording.parse(shell.read(FOLDER .. file))

  describe(name .. (QUICK[name] and "" or " #slow"), function()
    for _, kind in ipairs(kinds_of(parsed)) do
      it("as recorded under " .. kind, function()
        if kind == "terminal" and not has_terminal then
          return pending(NO_TERMINAL)
        end
        local folder <close> = recording.open(parsed)
        for _, section in ipairs(parsed.sections) do
          if section.kind == kind then
            local screen, status = recording.run(folder, section)
            local text = ("%s\n[status %d]"):format(screen, status)
            if os.getenv("UPDATE") == "1" and section.text ~= text then
              section.text = text
              shell.write(FOLDER .. file, recording.format(parsed))
            end
            assert(section.text == text, ("%s%s: %s now prints this. If that is right, run the "
              .. "spec with UPDATE=1.\n%s"):format(FOLDER, file, section.words, text))
            if kind == "terminal" then
              check_rules(folder, section, screen, 80)
            end
          end
        end
      end)
    end

    local columns = WIDTHS[#name % #WIDTHS + 1]
    local tier = lists.contains(SAMPLES, name) and "#slow" or "#full"
    it(("in a terminal of %d columns, with colours %s"):format(columns, tier), function()
      if not has_terminal then
        return pending(NO_TERMINAL)
      end
      local folder <close> = recording.open(parsed)
      for _, section in ipairs(parsed.sections) do
        if section.kind == "terminal" then
          check_rules(folder, section,
            recording.run(folder, section, { columns = columns, has_color = true }), columns)
        end
      end
    end)
  end)
end

describe("a pipe", function()
  for _, name in ipairs({ "echo_wrong", "broadcast_late", "broadcast_edited" }) do
    it("gets the screens of a terminal for " .. name .. (QUICK[name] and "" or " #slow"), function()
      local parsed = recording.parse(shell.read(FOLDER .. name .. ".txt"))
      local folder <close> = recording.open(parsed)
      for _, section in ipairs(parsed.sections) do
        if section.kind == "terminal" then
          local screen, status = recording.run(folder, { kind = "export", words = section.words })
          assert.equal(section.text, ("%s\n[status %d]"):format(screen, status))
        end
      end
    end)
  end
end)

describe("the recordings", function()
  it("have a passing and a failing test of each workload", function()
    local has = {}
    for _, file in ipairs(shell.lines(shell.output("ls " .. FOLDER) .. "\n")) do
      for _, section in ipairs(recording.parse(shell.read(FOLDER .. file)).sections) do
        local workload, status = section.text:match("^ (%S+) .*%[status (%d+)%]$")
        if workload and section.kind == "terminal" and section.words:find("^%./sim test ") then
          has[workload .. " " .. status] = true
        end
      end
    end
    for _, name in ipairs(workloads.names) do
      assert(has[name .. " 0"] and has[name .. " 1"], name)
    end
  end)
end)
