-- Plants a bug of bugs.lua in a copy of the project.

local shell = dofile("tests/helpers/shell.lua")

local plant = {}

local NODE = "lua/hearsay/init.lua"
local NO_FACTS = [[
local function ignore() end
node.claim, node.always, node.sometimes, node.is_checked = ignore, ignore, ignore, false
return node
]]

-- A pattern for a piece of code, whatever its spaces and line breaks.
local function pattern_of(code)
  return (code:gsub("%p", "%%%0"):gsub("%s+", "%%s+"))
end

-- Returns the new content of each file that a bug changes. Raises if an edit does not fit.
function plant.contents(bug)
  local contents = {}
  for _, edit in ipairs(bug.edits) do
    local path, old, new = table.unpack(edit)
    local content, count = (contents[path] or shell.read(path)):gsub(pattern_of(old), function()
      return new
    end)
    if count ~= 1 then
      error(("%s: %s has this %d times, not once: %s"):format(bug.name, path, count, old), 0)
    end
    contents[path] = content
  end
  return contents
end

-- Copies what the simulator needs into the folder of a shell.
function plant.copy(sh)
  assert(sh:run(('to=%s && cp -R node sim lua challenges "$to" '
    .. '&& ln -s "$PWD/tests" "$PWD/build" "$to"'):format(shell.quote(sh.folder))).status == 0)
end

-- Calls a function while the copy has a bug, and returns its result.
function plant.with(sh, bug, fn, is_without_facts)
  local contents = plant.contents(bug)
  if is_without_facts then
    contents[NODE] = assert((contents[NODE] or shell.read(NODE)):match("^(.*)return node\n$"))
      .. NO_FACTS
  end
  for path, content in pairs(contents) do
    sh:write(path, content)
  end
  local result = fn()
  for path in pairs(contents) do
    sh:write(path, shell.read(path))
  end
  return result
end

-- Whether the run with these arguments of `test` stays the same while its lines are recorded.
function plant.is_recordable(sh, bug, arguments, is_without_facts)
  local ran = plant.with(sh, bug, function()
    return sh:run("./node --lua tests/sim/findings/planted/record.lua " .. arguments,
      { cwd = sh.folder })
  end, is_without_facts)
  return ran.status == 0, ran.err
end

return plant
