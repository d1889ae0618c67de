-- Programs in other people's styles behave as they did in the release that they were written for.
-- Where the changelog has an upgrade step for a program, the program has taken that step.
--
-- styles/programs has the programs, and styles/play.lua describes the steps in their headers. What
-- they did in that release is in styles/outcomes.txt. After you add a program, record it with the
-- last release. The other records stay:
--
--     make test-compatibility UPDATE=1 ONLY=styles

local shell = dofile("tests/helpers/shell.lua")

local OUTCOMES = "tests/project/compatibility/releases/styles/outcomes.txt"
local IS_UPDATING = (os.getenv("UPDATE") or "") ~= ""

-- Plays all programs on a side. Each line of the result begins with the name of its program.
local function play(release, side)
  local folder = shell.quote(release.root .. "/tests/project/compatibility/releases/styles")
  release:output(side, ("cp -R %s/programs/. ."):format(folder))
  return release:output(side, ("./node --lua %s/play.lua $(cd %s/programs && LC_ALL=C ls *.lua)")
    :format(folder, folder))
end

local function by_program(text)
  local names, lines = {}, {}
  for _, line in ipairs(shell.lines(text)) do
    local name, rest = line:match("^(%S+)\t(.*)")
    assert(name, "a line names no program: " .. line)
    if not lines[name] then
      table.insert(names, name)
      lines[name] = {}
    end
    table.insert(lines[name], rest)
  end
  return names, lines
end

local function record_new(release)
  local text = shell.read(OUTCOMES)
  local _, recorded = by_program(text)
  for _, line in ipairs(shell.lines(play(release, "old"))) do
    if not recorded[line:match("^%S+")] then
      text = text .. line .. "\n"
    end
  end
  shell.write(OUTCOMES, text)
end

return function(release)
  if IS_UPDATING then
    record_new(release)
  end
  local names, old = by_program(shell.read(OUTCOMES))
  local played, new = by_program(play(release, "new"))
  for _, name in ipairs(played) do
    release:expect(old[name], "%s has no recorded outcome", name)
  end
  local count = 0
  for _, name in ipairs(names) do
    local was, is = old[name], new[name] or {}
    release:expect(not was[#was]:find("^raised"), "%s did not work in its release", name)
    for i = 1, math.max(#was, #is) do
      if not release:expect(was[i] == is[i], "%s\nwas: %s\nis:  %s", name, was[i], is[i]) then
        break
      end
      count = count + 1
    end
  end
  return ("%d programs give %d replies, stored states and marks as in their releases")
    :format(#names, count)
end
