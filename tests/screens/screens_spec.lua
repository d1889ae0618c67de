-- Runs the commands of each file in tests/screens/recorded, and compares their whole output with
-- the file. UPDATE=1 rewrites the files.

local recording = dofile("tests/screens/recording.lua")
local shell = dofile("tests/cli/shell.lua")

local FOLDER = "tests/screens/recorded/"
local QUICK = { echo_passes = true, echo_wrong = true, read_raises = true, long_error = true,
  counter_lost_update = true }

local has_terminal = recording.has_terminal()

for _, file in ipairs(shell.lines(shell.output("ls " .. FOLDER) .. "\n")) do
  local name = file:match("^(.*)%.txt$")
  local parsed = recording.parse(shell.read(FOLDER .. file))

  describe(name .. (QUICK[name] and "" or " #slow"), function()
    for _, kind in ipairs({ "terminal", "pipe" }) do
      it("in a " .. kind, function()
        if kind == "terminal" and not has_terminal then
          return pending("needs the program script of util-linux, for a terminal")
        end
        local folder <close> = recording.open(parsed)
        for _, section in ipairs(parsed.sections) do
          if section.kind == kind then
            local screen, status = recording.run(folder, section)
            local text = ("%s\n[status %d]"):format(screen, status)
            if os.getenv("UPDATE") == "1" then
              section.text = text
              shell.write(FOLDER .. file, recording.format(parsed))
            end
            assert(section.text == text, ("%s%s: %s now prints this. If that is right, run the "
              .. "spec with UPDATE=1.\n%s"):format(FOLDER, file, section.words, text))
          end
        end
      end)
    end
  end)
end
