-- What the reader of a page has: an empty folder, and the one executable in the PATH. HEARSAY names
-- another executable than that of this build. The README and the pages for contributors are read
-- in a clone.

local isolation = dofile("tests/helpers/isolation.lua")
local manual = require "sim.cli.manual"
local shell = dofile("tests/helpers/shell.lua")

local reader = {}

local CONTRIBUTORS = "Working on Hearsay"

function reader.has_clone(path)
  if path == "README.md" then
    return true
  end
  for _, entry in ipairs(manual.pages()) do
    if entry.path == path then
      return entry.part == CONTRIBUTORS
    end
  end
  return false
end

-- The absolute path of the executable.
function reader.executable()
  local path = os.getenv("HEARSAY") or dofile("tests/helpers/built.lua").executable
  return path:find("^/") and path or shell.output("pwd") .. "/" .. path
end

-- Makes a folder ready for a page. Returns the words that go before each of its commands.
-- Raises outside scripts/isolated, where no command of a page may run.
function reader.move_in(path, folder)
  isolation.check()
  local quoted = shell.quote(folder)
  assert(os.execute(("mkdir -p %s/.bin && ln -s %s %s/.bin/hearsay")
    :format(quoted, shell.quote(reader.executable()), quoted)))
  if reader.has_clone(path) then
    assert(os.execute('for f in node sim lua challenges scripts tests; do ln -s "$PWD/$f" '
      .. quoted .. "; done"))
  end
  return ('cd %s && export PATH=%s/.bin:"$PATH" && '):format(quoted, quoted)
end

return reader
