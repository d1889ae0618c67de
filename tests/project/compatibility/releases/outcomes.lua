-- How the example commands ended in the last release. A release never changes, so they run once,
-- with `make test-compatibility UPDATE=1`, which writes outcomes.tsv. Its first line is the commit.
-- The columns of the others are the exit status, whether a script raised an error, the place of the
-- example, and the command.

local shell = dofile("tests/helpers/shell.lua")

local PATH = "tests/project/compatibility/releases/outcomes.tsv"
local IS_UPDATING = (os.getenv("UPDATE") or "") ~= ""

local Outcomes = {}
Outcomes.__index = Outcomes

local outcomes = {}

function outcomes.open(release)
  local self = setmetatable({ release = release, recorded = {}, lines = {} }, Outcomes)
  if IS_UPDATING then
    return self
  end
  local lines = shell.lines(shell.read(PATH))
  assert(table.remove(lines, 1) == release.commit, PATH .. " is of another release; use UPDATE=1")
  for _, line in ipairs(lines) do
    local status, errors, key = line:match("^(%d+)\t(%a+)\t(.+)")
    assert(key, PATH .. " has a malformed line: " .. line)
    self.recorded[key] = { status = tonumber(status), has_errors = errors == "yes" }
  end
  return self
end

--- Runs the last test that was only looked up, since the next command may read store/latest.
function Outcomes:catch_up()
  if self.last_test then
    self.release:run("old", self.last_test)
    self.last_test = nil
  end
end

--- The `status` and `has_errors` of a command; nil if the release cannot run it. A command that is
-- not recorded runs now.
function Outcomes:of(where, command)
  local key, is_test = where .. "\t" .. command, command:find("^%./sim test") ~= nil
  if self.recorded[key] and not command:find("^%./sim new") then -- others need its files
    self.last_test = is_test and command or self.last_test
    return self.recorded[key]
  end
  local status = self.release:run("old", command).status
  if status > 2 or status > 0 and command:find("^%./node") then
    return nil
  end
  local has_errors = is_test and self.release:script_errors("old") ~= ""
  table.insert(self.lines, ("%d\t%s\t%s\n"):format(status, has_errors and "yes" or "no", key))
  return { status = status, has_errors = has_errors }
end

function Outcomes:close()
  if IS_UPDATING then
    shell.write(PATH, self.release.commit .. "\n" .. table.concat(self.lines))
  end
end

return outcomes
