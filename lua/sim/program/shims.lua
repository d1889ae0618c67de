--- Bypasses the shims of version managers such as pyenv, rbenv, nodenv and asdf. A shim is a script
--- that starts many processes to choose an interpreter, and it would do so at every start of a
--- node. This module runs the shim once, and records the interpreter and the environment it chose.
---
--- The runner uses it only in real time. In virtual time a shim is part of the simulated node and
--- takes virtual time, so bypassing it would change the run that a seed gives.

local caches = require "sim.base.caches"
local escape = require "sim.base.escape"
local launch = require "sim.program.launch"
local lists = require "sim.base.lists"
local system = require "sim.base.system"
local tree = require "sim.program.tree"

local shims = {}

-- For each interpreter, a script that prints the interpreter's path and then its environment
-- variables as NAME=VALUE. Each item ends with a zero byte.
local QUERIES = {
  python = [[import os, sys
for item in [sys.executable] + ["=".join(pair) for pair in os.environ.items()]:
    sys.stdout.write(item + "\0")]],
  ruby = [[[RbConfig.ruby, *ENV.map { |*pair| pair.join("=") }].each { |item| print item, "\0" }]],
  node = [[const variables = Object.entries(process.env).map((pair) => pair.join("="));
for (const item of [process.execPath, ...variables]) process.stdout.write(item + "\0");]],
}

-- Variables that the shell sets by itself. We ignore them when we work out what a shim has changed
-- in the environment.
local SET_BY_SHELL = { _ = true, SHLVL = true, PWD = true, OLDPWD = true }

-- Caches each command's equivalent without a shim, or false if the shim cannot be bypassed.
---@type table<string, string[]|false>
local resolved = {}

caches.register(function() resolved = {} end)

---@param words string[]
---@return string
local function quoted(words)
  return table.concat(lists.map(words, escape.shell), " ")
end

-- Splits a command into the program name that is looked up in PATH, and that program's arguments.
-- The name is python3 for `env python3 x.py`, and also for a script with `#!/usr/bin/env python3`.
---@param command string[]
---@return string? name
---@return string[] arguments
local function split(command)
  local first = command[1]
  if tree.name(first) == "env" then
    return command[2], { table.unpack(command, 3) }
  elseif first:find("/") then
    return launch.first_line(first):match("^#!%s*%S*/env%s+(%S+)%s*$"), command
  end
  return first, { table.unpack(command, 2) }
end

-- If the command `name` is a shim, returns the shell command of its version manager, such as pyenv.
---@param name string
---@return string?
local function manager_of(name)
  local path = system.run("command -v -- " .. escape.shell(name)) or ""
  return path:find("/shims/[^/]+$") and (system.read(path) or ""):match("\nexec ([^\n]-) exec ")
end

-- Returns the `env` command that turns our environment into the given environment.
---@param variables string[] each as NAME=VALUE
---@return string[]
local function env_command(variables)
  local words, assignments, is_kept = { "env" }, {}, {}
  for _, variable in ipairs(variables) do
    local name, value = variable:match("^([^=]*)=?(.*)$")
    is_kept[name] = true
    if not SET_BY_SHELL[name] and os.getenv(name) ~= value then
      table.insert(assignments, variable)
    end
  end
  for name in ("\n" .. (system.run("env") or "")):gmatch("\n([%a_][%w_]*)=") do
    if os.getenv(name) and not (is_kept[name] or SET_BY_SHELL[name]) then
      lists.append(words, { "-u", name })
    end
  end
  return lists.append(words, assignments)
end

-- Returns an equivalent command that starts the interpreter directly. Returns nil if the command
-- uses no shim, or if its shim cannot be bypassed.
---@param command string[]
---@return string[]?
local function resolve(command)
  local name, arguments = split(command)
  local query = name and QUERIES[name:match("^(%l+)[%d.]*$")]
  local manager = name and query and manager_of(name)
  if not (name and query and manager) then
    return nil
  end
  -- "-" makes the interpreter read the query from its input. The node's arguments follow, because
  -- rbenv and nodenv choose the version by the folder of the script.
  local answer = system.run(("printf %%s %s | %s - %s 2>/dev/null"):format(escape.shell(query),
    name, quoted(arguments)))
  local variables = lists.matches(answer or "", "([^\0]*)\0")
  local interpreter = table.remove(variables, 1)
  if not interpreter or interpreter:find("=") then -- `env` would read that path as an assignment
    return nil
  end
  -- The version manager may start a wrapper instead of the interpreter itself. The wrapper has to
  -- run, so in that case we keep the shim.
  local env = env_command(variables)
  local target = system.run(("%s %s which %s 2>/dev/null"):format(quoted(env), manager, name))
  if not (target and tree.is_same(target, interpreter)) then
    return nil
  end
  return lists.append(lists.append(env, { interpreter }), arguments)
end

--- Returns the command that starts a node's interpreter directly, with the environment that its
--- shim would give it. Returns `command` itself if it uses no shim that is safe to bypass.
---@param command string[] the program of a node and its arguments
---@param max_words integer the most words that a rewritten command may have
---@return string[]
function shims.bypass(command, max_words)
  local key = table.concat(command, "\0")
  if resolved[key] == nil then
    resolved[key] = resolve(command) or false
  end
  local direct = resolved[key]
  return direct and #direct <= max_words and direct or command
end

return shims
