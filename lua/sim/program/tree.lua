-- Helpers for working with paths, and for listing the files in a user's folders.

local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local system = require "sim.base.system"

local DEPTH = 6 -- how many folder levels a search goes down or up
local AT_ONCE = 200 -- the most paths in one shell command

-- Folders that searches skip, because they usually hold dependencies, build output or tests.
local SKIPPED = { ".?*", "node_modules", "vendor", "target", "testdata", "test", "tests",
  "examples", "benches", "__pycache__", "venv", "CMakeFiles" }

-- A `find` action that prints only regular files. Reading a pipe, or a link to a device such as
-- /dev/stdout, could block for ever.
local PRINT_REGULAR = [[-exec sh -c 'for f do [ -f "$f" ] && printf "%s\0" "$f"; done' sh {} +]]

local tree = {}

---@param path string
---@return string # the folder that contains the path; "." for a bare name
function tree.parent(path)
  return path:match("^(.*[^/])/+[^/]*$") or path:match("^/") or "."
end

---@param path string
---@return string # the last component of the path
function tree.name(path)
  return path:match("([^/]*)/*$")
end

---@param path string
---@return string? # the file's extension, without the dot
function tree.extension(path)
  return path:match("[^/]%.(%w+)$")
end

---@param path string
---@return string # the path without its extension
function tree.stem(path)
  return (path:gsub("([^/])%.%w+$", "%1"))
end

--- Removes the working folder from the start of each path, for display.
---@param paths string[]
---@return string[]
function tree.shortened(paths)
  local here = (system.run("pwd -P") or ".") .. "/"
  return lists.map(paths, function(path)
    return path:sub(1, #here) == here and path:sub(#here + 1) or (path:gsub("^%./", ""))
  end)
end

--- Whether two paths lead to the same file.
---@param a string
---@param b string
---@return boolean
function tree.is_same(a, b)
  return system.run(("test %s -ef %s"):format(kinds.quote(a), kinds.quote(b))) ~= nil
end

--- Whether a command is on the PATH, or a path leads to an executable file.
---@param name string
---@return boolean
function tree.has_command(name)
  return system.run(('test -x "$(command -v -- %s)"'):format(kinds.quote(name))) ~= nil
end

--- Lists the regular files below a folder, sorted. Each path begins with the folder. Leaves out
--- dependencies, tests, stored runs and the demos of an unpacked Maelstrom.
---@param folder string
---@param depth integer? how many levels to search; 1 excludes all subfolders
---@param tests string? extra tests for `find`, such as "-perm -100"
---@param follows_links boolean? also look into linked folders, which may list a file twice
---@return string[]
function tree.files(folder, depth, tests, follows_links)
  local skipped = lists.map(SKIPPED, function(name) return "-name " .. kinds.quote(name) end)
  local text = system.run(("cd -- %s && find %s . -maxdepth %d -type d \\( %s -o -path ./store "
    .. "-o -path '*/maelstrom/demo' \\) -prune -o ! -type d %s %s 2>/dev/null; true"):format(
    kinds.quote(folder), follows_links and "-L" or "", depth or DEPTH,
    table.concat(skipped, " -o "), tests or "", PRINT_REGULAR))
  local prefix = folder:gsub("/+$", "")
  local files = lists.map(lists.matches(text or "", "%.(/[^\0]+)\0"), function(path)
    return prefix .. path
  end)
  table.sort(files)
  return files
end

--- Lists the files below a folder that match shell globs. Unlike tree.files, it skips no folders.
---@param folder string
---@param patterns string[]
---@return string[]
function tree.glob(folder, patterns)
  local text = system.run(("cd -- %s && for f in %s; do [ -f \"$f\" ] && printf '/%%s\\0' \"$f\"; "
    .. "done; true"):format(kinds.quote(folder), table.concat(patterns, " ")))
  return lists.map(lists.matches(text or "", "(/[^\0]+)\0"), function(path)
    return folder:gsub("/+$", "") .. path
  end)
end

--- Returns whether a path equals a folder or lies below it. This compares only the strings.
---@param path string
---@param folder string
---@return boolean
function tree.is_below(path, folder)
  return (path .. "/"):sub(1, #folder + 1) == folder .. "/"
end

--- Returns whether file `a` was modified after file `b`.
---@param a string
---@param b string
---@return boolean
function tree.is_newer(a, b)
  return system.run(("test %s -nt %s"):format(kinds.quote(a), kinds.quote(b))) ~= nil
end

--- Returns the first of `files` that was modified after `other`.
---@param files string[]
---@param other string
---@return string?
function tree.first_newer(files, other)
  for from = 1, #files, AT_ONCE do
    local words = lists.map(table.move(files, from, from + AT_ONCE - 1, 1, {}), kinds.quote)
    local found = system.run(('for f in %s; do [ "$f" -nt %s ] && printf %%s "$f" && exit; done')
      :format(table.concat(words, " "), kinds.quote(other)))
    if found then
      return found
    end
  end
  return nil
end

--- Returns whether an absolute path lies below a folder. Unlike tree.is_below, it asks the file
--- system, so the folder may be relative or a link.
---@param path string
---@param folder string
---@return boolean
function tree.is_inside(path, folder)
  local parent = tree.parent(path)
  return parent ~= path and (tree.is_same(parent, folder) or tree.is_inside(parent, folder))
end

--- Looks for a file in a folder and in those above it.
---@param folder string
---@param name string
---@return string? path
function tree.find_above(folder, name)
  for _ = 0, DEPTH do
    if system.is_file(folder .. "/" .. name) then
      return folder .. "/" .. name
    end
    local is_plain = folder:find("/") and not tree.name(folder):find("^%.*$")
    folder = is_plain and tree.parent(folder) or folder .. "/.."
  end
end

--- Splits files into those whose content matches a pattern, and the others. Callers use it to find
--- the files that define `main`, for example.
---@param files string[]
---@param pattern string
---@return string[] matching
---@return string[] others
function tree.split(files, pattern)
  local matching, others = {}, {}
  for _, file in ipairs(files) do
    table.insert(("\n" .. (system.read(file) or "")):find(pattern) and matching or others, file)
  end
  return matching, others
end

--- Returns the path that identifies the program of each file that defines `main`. This is the
--- file's folder, or the file itself if the folder has several such files.
---@param mains string[]
---@return string[] paths
function tree.programs(mains)
  local by_folder = {}
  for _, file in ipairs(mains) do
    lists.add(by_folder, tree.parent(file), file)
  end
  return lists.map(mains, function(file)
    return #by_folder[tree.parent(file)] == 1 and tree.parent(file) or file
  end)
end

--- Turns paths below a folder into quoted shell arguments that are relative to that folder.
---@param folder string
---@param paths string[]
---@return string
function tree.words(folder, paths)
  local length = #folder:gsub("/+$", "")
  return table.concat(lists.map(paths, function(path)
    return kinds.quote("." .. path:sub(length + 1))
  end), " ")
end

return tree
