--- Replaces the binaries found in a repository with their sources, where Hearsay can build those.

local age = require "sim.program.find.age"
local binaries = require "sim.program.binaries"
local build = require "sim.program.build"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local languages = require "sim.program.languages"
local lists = require "sim.base.lists"
local obstacles = require "sim.program.obstacles"
local tree = require "sim.program.tree"

local origins = {}

---@param a sim.Candidate
---@param b sim.Candidate
---@return boolean
local function names_agree(a, b)
  return not (a.workload and b.workload and a.workload ~= b.workload
    or a.challenge and b.challenge and a.challenge ~= b.challenge)
end

-- Tests for whether a binary was built from a source, the most reliable test first.
---@type (fun(binary: sim.Candidate, source: sim.Candidate): boolean)[]
local SIGNS = {
  function(binary, source) return tree.stem(binary.path) == tree.stem(source.path) end,
  function(binary, source) return tree.parent(binary.path) == source.path end,
  function(binary, source) return tree.is_below(binary.path, source.path) end,
  function(binary, source) return tree.name(binary.path) == tree.name(tree.stem(source.path)) end,
  function(binary, source)
    return binary.workload ~= nil and binary.workload == source.workload
      and binary.challenge == source.challenge
  end,
}

---@param binary sim.Candidate
---@param all sim.Candidate[]
---@return sim.Candidate?
local function source_of(binary, all)
  for _, file in ipairs(tree.files(tree.parent(binary.path), 1)) do
    if languages.built_by_hand(tree.extension(file)) then
      return nil
    end
  end
  for _, sign in ipairs(SIGNS) do
    local fitting = lists.filter(all, function(source)
      return source.language and names_agree(binary, source) and sign(binary, source)
    end)
    if #fitting == 1 then
      return fitting[1]
    end
  end
  return nil
end

---@param text string a format string
---@param ... string
local function print_note(text, ...)
  io.stderr:write("hearsay: ", format.clean(text:format(...)), "\n")
end

---@param binary string
---@param why string the error from building the binary's source
local function print_binary_note(binary, why)
  print_note("judging the binary %s, since %s", binary, why:match("^(.-):?%f[\n\0]"))
end

-- Returns whether to build a source instead of using its existing binary. A guessed build command,
-- as for C, may be wrong. So we use it only if the binary is for another platform, or if the binary
-- is outdated and the guessed build succeeds.
---@param binary sim.Candidate
---@param source sim.Candidate
---@return boolean
local function should_build(binary, source)
  local language = assert(source.language)
  if binaries.why_foreign(binary.path) then
    return true
  elseif binary.has_project or not languages.has_compiler(language) then
    return false
  elseif not language.is_guessed then
    return true
  elseif not age.caveat(binary.path) then
    return false
  end
  local _, why = failure.catch(build.program, source.path, "native")
  if why then
    print_binary_note(binary.path, why)
  else
    print_note("%s is out of date, so judging a plain build of %s", binary.path, source.path)
  end
  return not why
end

--- Removes from the candidates each binary whose source we will build. A source whose own name
--- suggests no workload inherits the binary's workload and challenge.
---@param all sim.Candidate[]
---@return sim.Candidate[]
function origins.prefer_sources(all)
  local kept = {}
  for _, found in ipairs(all) do
    local source = binaries.platform(found.path).system and source_of(found, all)
    if source and should_build(found, source) then
      table.insert(source.binaries, found.path)
      if not source.workload then
        source.readings, source.workload, source.challenge =
          found.readings, found.workload, found.challenge
      end
    else
      table.insert(kept, found)
    end
  end
  return kept
end

local chosen = {} ---@type table<string, string> the path to run, keyed by the source's path

--- Returns the path to run for a candidate: its source, or its binary if this machine lacks
--- something that the build needs.
---@param found sim.Candidate
---@return string path
function origins.runnable(found)
  local binary = lists.find(found.binaries, function(path)
    return not binaries.why_foreign(path)
  end)
  if binary and not chosen[found.path] then
    local _, why, status = failure.catch(build.program, found.path, "native")
    failure.need(status ~= failure.INTERRUPTED, why, status)
    chosen[found.path] = found.path
    if why and obstacles.has(found.path) then
      chosen[found.path] = binary
      print_binary_note(binary, why)
    end
  end
  return chosen[found.path] or found.path
end

return origins
