--- The command `new`: writes a script to start from, and the settings for editors.

local assets = require "sim.base.assets"
local busted = require "sim.program.busted"
local challenges = require "sim.options.challenges"
local escape = require "sim.base.escape"
local examples = require "sim.new.examples"
local failure = require "sim.base.failure"
local foreign = require "sim.new.foreign"
local kinds = require "sim.base.kinds"
local listing = require "sim.new.listing"
local lists = require "sim.base.lists"
local nats = require "sim.new.nats"
local policies = require "hearsay.gossip.policies"
local policy_starters = require "sim.new.policies"
local program = require "cli.program"
local sorted = require "hearsay.sorted"
local starters = require "sim.new"
local system = require "sim.base.system"
local workload_starter = require "sim.new.workload"

local BAD_OPTIONS = failure.BAD_OPTIONS
local TYPES, SERVERS = ".hearsay/types", "challenges/servers"
local BUSTED_TYPES = ".hearsay/busted.lua"

local LUARC = ([[
{
  "runtime": { "version": "Lua 5.4" },
  "workspace": { "library": ["%s", "%s"], "ignoreDir": ["store"], "checkThirdParty": false }
}
]]):format(TYPES, BUSTED_TYPES)

-- The workload of each script whose message types do not identify one, so that the suggested
-- command needs -w. A key is a script's whole name or its first word.
local WORKLOADS = {
  counter = "g-counter", g_counter_4 = "g-counter", g_set = "g-set", pn_counter = "pn-counter",
  txn = "txn-rw-register", txn_list_append = "txn-list-append",
  txn_root_pointer = "txn-list-append",
}

local tasks = lists.append({ table.unpack(challenges.tasks) }, challenges.others)
table.insert(tasks, starters.MEMBERSHIP)
local task_names = lists.map(tasks, function(task) return task.name end)

--- Returns the challenge that a word such as 3b names. For the name of a workload, it returns that
--- workload's first challenge.
---@param word string
---@return table?
---@return string others # a line that names the workload's other challenges, or ""
local function task_of(word)
  local found = lists.filter(tasks, function(task)
    return task.name == word or task.options:match("%-w (%S+)") == word
  end)
  local names = lists.map(found, function(task) return task.name end)
  return found[1], found[2] and ("This is challenge %s; the others for %s are %s.\n")
    :format(names[1], word, table.concat(names, ", ", 2)) or ""
end

--- Returns the shell command that grades the program at `path` on a challenge or a workload.
---@param task table
---@param path string
---@return string
local function next_command(task, path)
  local word = escape.command({ path:find("^%-") and "./" .. path or path })
  if challenges.tasks[task.name] then
    return ("%s challenge %s %s"):format(program.sim, task.name, word)
  end
  return ("%s test %s %s"):format(program.sim, word, task.options)
end

local new = {
  summary = "write a starter script for a challenge, or our solution",
  usage = { "CHALLENGE [--solution] [FILE.lua]", "CHALLENGE --lang LANGUAGE [PATH]",
    "VARIANT [FILE.lua]", "policy [NAME] [FILE.lua]", "SERVER [FILE.lua]", "EXAMPLE [PATH]",
    "workload SCRIPT [FILE.lua]", "nats [ADDRESS]", "variants" },
  about = {
    "Writes a script for a Gossip Glomers challenge, with the task, the messages and the next "
      .. "command in its header. Without arguments it lists the challenges, examples and servers. "
      .. "The word variants lists other ways to solve the challenges, and the built-in policies.",
    "With the word policy, it writes a gossip policy and a node that runs it, or copies the "
      .. "built-in policy NAME. With workload, it writes a workload from the handlers and fields "
      .. "that your script declares. With nats, it writes the configuration of a NATS server. For "
      .. "a server such as etcd, it writes a file that says how to start and call that server.",
    "It never overwrites a file. If the script's folder has no .luarc.json, the command adds that "
      .. "file and the types "
      .. "in " .. TYPES .. ", for completion in editors with the Lua language server. It also adds "
      .. "a .busted file, so that plain busted runs your specs.",
  },
  examples = {
    { "start on 3b", "new 3b" },
    { "the same in Go", "new 3b --lang go" },
    { "our solution of 3e, as mine.lua", "new 3e --solution mine.lua" },
    { "broadcast with Plumtree", "new plumtree" },
    { "a gossip policy of your own", "new policy" },
    { "a workload for your own service", "new workload queue.lua" },
    { "test a real etcd", "new etcd" },
  },
  operand = { name = "CHALLENGE", values = task_names },
  takes_words = true,
  options = {
    { name = "solution", help = "Write our solution in place of a starter" },
    { name = "lang", takes = "LANGUAGE", values = { "lua", table.unpack(foreign.names) },
      default = "lua", help = "Write the starter in lua, " .. table.concat(foreign.names, ", ")
        .. ". The starter needs no library. For Go and Rust it is a folder" },
  },
  status = "0 written, 254 bad options, 255 the file exists or cannot be written",
}

--- Finds the node scripts in a folder and its subfolders.
---@param folder string
---@return string[] names # the scripts' names, such as broadcast_plumtree
---@return table<string, string> paths # the path of each script, by name
local function scripts_in(folder)
  local names, paths = {}, {}
  for _, path in ipairs(assets.list(folder)) do
    local name = path:match("([%w_]+)%.lua$")
    if name and not name:find("workload$") then -- a workload is not a node
      names[#names + 1], paths[name] = name, path
    end
  end
  return names, paths
end

--- Finds one of our solutions by its name or by the end of its name, so that plumtree finds
--- broadcast_plumtree. Raises a failure unless exactly one matches.
---@param word string
---@return string name
---@return string path
local function find_variant(word)
  local names, paths = scripts_in("challenges")
  local wanted = word:gsub("%-", "_"):gsub("^.*/", ""):gsub("%.lua$", "")
  local found = paths[wanted] and { wanted }
    or lists.filter(names, function(name) return name:sub(-#wanted - 1) == "_" .. wanted end)
  local parts = lists.filter(task_names, function(name) return name:match("^%d+") == word end)
  local choices = found[1] and found or parts
  failure.need(choices[1], ("there is no challenge or variant %q; see %s new, and %s new variants")
    :format(word, program.sim, program.sim), BAD_OPTIONS)
  failure.need(#found == 1,
    ("%s is ambiguous; it can be %s"):format(word, table.concat(choices, ", ")), BAD_OPTIONS)
  return found[1], paths[found[1]]
end

--- Writes a new file. Raises a failure if the file already exists.
---@param path string
---@param content string
---@param is_private? boolean whether only the owner may read the file
local function create(path, content, is_private)
  failure.need(not system.exists(path),
    ("%s already exists; give another name, such as other.lua"):format(path))
  -- `set -C` makes this fail if another process has created the file since the check above.
  local is_made, why = system.run((is_private and "umask 077; " or "") .. "set -C; : >"
    .. escape.path(path))
  failure.need(is_made, ("cannot write %s: %s"):format(path, (why or ""):match("[^:]*$"):sub(2)))
  local is_written, message = system.write(path, content)
  if not is_written then
    os.remove(path)
    failure.raise(message)
  end
end

---@param path string
---@return boolean # true also for a dangling symbolic link
local function is_taken(path)
  return system.run(("[ -e %s ] || [ -L %s ]"):format(escape.path(path), escape.path(path))) ~= nil
end

--- Writes .luarc.json and the type definitions for the Lua language server, unless the folder
--- already has a .luarc.json.
---@param folder string either empty, or a path that ends with a slash
---@return boolean has_written
local function set_up_editors(folder)
  if is_taken(folder .. ".luarc.json") then
    return false
  end
  for _, name in ipairs(assets.list("lua/types")) do
    local path = folder .. TYPES .. name:sub(#"lua/types" + 1)
    if not system.exists(path) then
      failure.need(system.run("mkdir -p " .. escape.path(path:match("^(.*)/"))))
      create(path, assert(assets.read(name)))
    end
  end
  if not system.exists(folder .. BUSTED_TYPES) then
    create(folder .. BUSTED_TYPES, assert(assets.read("lua/sim/new/templates/busted.txt")))
  end
  create(folder .. ".luarc.json", LUARC)
  return true
end

---@param path string the path of a file or a folder
---@return string # the parent folder: either empty, or a path that ends with a slash
local function folder_of(path)
  return path:match("^(.*/)[^/]") or ""
end

--- Writes a .busted file into the folder that contains `path`, unless there is one already.
---@param path string
---@return string # the text to append to the "Wrote .." message, or ""
local function set_up_busted(path)
  local settings = folder_of(path) .. ".busted"
  if is_taken(settings) then
    return ""
  end
  create(settings, busted.settings())
  return ", .busted for specs"
end

--- Writes .busted and .luarc.json into a script's folder, unless they exist.
---@param file string
---@return string # the text to append to the "Wrote .." message, or ""
local function set_up_folder(file)
  local more = set_up_busted(file)
  return more .. (set_up_editors(folder_of(file)) and ", and .luarc.json for editors" or "")
end

--- Classifies the words of the command line as a challenge, a variant and a file name.
---@param opts table
---@return table? task
---@return string? variant
---@return string? file
local function read_words(opts)
  local task = task_of(opts.operand)
  local variant, file = not task and opts.operand or nil, nil
  for _, word in ipairs(opts.args) do
    if word:find("%.lua$") and not file then
      file = word
    else
      failure.need(not variant and not word:find("%.lua$"),
        ("unexpected word %q; the name of a file ends with .lua"):format(word), BAD_OPTIONS)
      variant = word
    end
  end
  return task, variant, file
end

--- Writes a new file or folder. Raises a failure if the path already exists.
---@param path string
---@param files table<string, string> the contents of each file, by the suffix to append to `path`,
---   such as "/main.go", or "" for a single file
local function create_all(path, files)
  failure.need(not system.exists(path),
    ("%s already exists; give another name"):format(path))
  for _, rest in ipairs(sorted.keys(files)) do
    if rest ~= "" then
      failure.need(system.run("mkdir -p " .. escape.path((path .. rest):match("^(.*)/"))))
    end
    create(path .. rest, files[rest])
  end
end

---@param example sim.Example
---@param words string[]
---@return integer status
local function write_example(example, words)
  failure.need(not words[2], ("unexpected word %q"):format(words[2]), BAD_OPTIONS)
  local path, files = words[1] or examples.path(example), examples.files(example)
  create_all(path, files)
  local more = files[""] and set_up_folder(path) or "/" .. set_up_busted(path)
  io.stdout:write("Wrote ", path, more, ". Next:\n  ", program.sim, " help ", example.topic, "\n")
  return 0
end

--- Writes a starter in another language.
---@param opts table
---@return integer status
local function write_foreign(opts)
  local extension = foreign.extension(opts.lang)
  local task, others = task_of(opts.operand)
  failure.need(task and not opts.solution,
    ("--lang %s: expected a challenge, such as 3b; our solutions and variants are in Lua")
      :format(opts.lang), BAD_OPTIONS)
  failure.need(not opts.args[2], ("unexpected word %q"):format(opts.args[2]), BAD_OPTIONS)
  ---@cast task -?
  local path = opts.args[1] or ("mine_%s%s"):format(task.name:gsub("%-", "_"), extension or "")
  local command = next_command(task, path)
  create_all(path, foreign.files(opts.lang, task, command))
  if extension then
    failure.need(system.run("chmod +x " .. escape.path(path)))
  end
  io.stdout:write(others, "Wrote ", path, extension and "" or "/", set_up_busted(path),
    ". Next:\n  ", command, "\n")
  return 0
end

--- Copies a server file, and its Python application if it has one. It writes no settings for
--- editors, since we have no types for server files.
---@param source string
---@param file string
---@return integer status
local function write_server(source, file)
  local application = source:gsub("%.lua$", ".py")
  local code, written = assets.read(application), file
  local code_path = folder_of(file) .. application:match("[^/]*$")
  failure.need(not code or not system.exists(code_path), code_path .. " already exists")
  create(file, assert(assets.read(source)))
  if code then
    create(code_path, code)
    written = file .. " and " .. code_path
  end
  io.stdout:write("Wrote ", written, set_up_busted(file), ". Next:\n  ", program.sim, " explore ",
    escape.command({ file:find("^%-") and "./" .. file or file }), "\n")
  return 0
end

--- Writes a gossip policy, and a node that runs it.
---@param words string[] the name of a built-in policy and the name of the file, both optional
---@return integer status
local function write_policy(words)
  local name, file
  for _, word in ipairs(words) do
    if word:find("%.lua$") and not file then
      file = word
    else
      failure.need(not name, ("unexpected word %q"):format(word), BAD_OPTIONS)
      name = word:lower():gsub("%-", "_")
      failure.need(lists.contains(policies.names, name), ("there is no policy %q; %s")
        :format(word, kinds.suggest(name, policies.names)), BAD_OPTIONS)
    end
  end
  file = file or ("my_%s.lua"):format(name or "policy")
  local script = file:gsub("%.lua$", "_node.lua")
  for _, path in ipairs({ file, script }) do
    failure.need(not system.exists(path),
      ("%s already exists; give another name, such as other.lua"):format(path))
  end
  create(file, policy_starters.policy(name))
  create(script, program.preamble() .. policy_starters.node(name, file:match("[^/]*$")))
  failure.need(system.run("chmod +x " .. escape.path(script)))
  local more = set_up_folder(file)
  io.stdout:write("Wrote ", file, " and ", script, more, ". Next:\n  ",
    next_command(challenges.tasks[policy_starters.challenge(name)], script), "\n")
  return 0
end

--- Writes a workload for a script.
---@param words string[] the script, its parameters such as size=3, and the name of the file
---@return integer status
local function write_workload(words)
  local command, file = { words[1] }, nil
  failure.need(words[1], ("expected a script, as in: %s new workload queue.lua")
    :format(program.sim), BAD_OPTIONS)
  for _, word in ipairs({ table.unpack(words, 2) }) do
    if word:find("^[%w_-]+=") then
      table.insert(command, word)
    else
      failure.need(word:find("%.lua$") and not file,
        ("unexpected word %q; the name of a file ends with .lua"):format(word), BAD_OPTIONS)
      file = word
    end
  end
  file = file or words[1]:gsub("%.lua$", "") .. "_workload.lua"
  local search = ("%s explore %s -w %s"):format(program.sim, escape.command(command),
    escape.path(file))
  create(file, workload_starter(command, search))
  io.stdout:write("Wrote ", file, set_up_folder(file), ". Next:\n  ", search, "\n")
  return 0
end

--- Writes the configuration of a NATS server, and a file with the URL for each of its users.
---@param words string[] the address on which the server listens; by default only this machine's
---@return integer status
local function write_nats(words)
  local address = words[1] or "127.0.0.1"
  failure.need(not words[2], ("unexpected word %q"):format(words[2]), BAD_OPTIONS)
  failure.need(nats.is_address(address),
    "expected the server's address without a port, such as 192.0.2.1", BAD_OPTIONS)
  local files = nats.files(address)
  for _, name in ipairs(sorted.keys(files)) do
    failure.need(not system.exists(name), name .. " already exists")
  end
  for _, name in ipairs(sorted.keys(files)) do
    create(name, files[name], true)
  end
  io.stdout:write("Wrote nats.conf, and the logins in node.env and client.env. Next, with NATS "
    .. "2.10 or later:\n  nats-server -c nats.conf\n")
  return 0
end

function new.why_unused(opts, name)
  if not opts.operand then
    return "without a name, new only lists what it can write"
  elseif name == "solution" and not task_of(opts.operand) then
    return opts.operand .. " is not a challenge"
  end
end

function new.main(opts)
  if not opts.operand then
    io.stdout:write(listing.starters(tasks, (scripts_in(SERVERS))))
    return 0
  elseif opts.lang ~= "lua" then
    return write_foreign(opts)
  elseif opts.operand == "variants" then
    failure.need(not opts.args[1], ("unexpected word %q"):format(opts.args[1]), BAD_OPTIONS)
    io.stdout:write(listing.variants((scripts_in("challenges/variants"))))
    return 0
  elseif opts.operand == "policy" then
    return write_policy(opts.args)
  elseif opts.operand == "workload" then
    return write_workload(opts.args)
  elseif opts.operand == "nats" then
    return write_nats(opts.args)
  end
  local example = examples.find(opts.operand)
  if example then
    return write_example(example, opts.args)
  end
  local task, variant, file = read_words(opts)
  local name, source = "mine_" .. opts.operand:gsub("%-", "_"), nil
  if variant then
    name, source = find_variant(variant)
  elseif task and opts.solution then
    name, source = task.script:match("[^/]*$"), "challenges/" .. task.script .. ".lua"
  end
  file = file or name .. ".lua"
  if source and source:find(SERVERS, 1, true) == 1 then
    return write_server(source, file)
  end
  local workload = WORKLOADS[name] or WORKLOADS[name:match("^%l*")]
  local test = workload and " test -w " .. workload or " test"
  local command = task and next_command(task, file) or program.sim .. test .. " "
    .. escape.command({ file:find("^%-") and "./" .. file or file })
  local script = source and select(2, program.split_preamble(assert(assets.read(source))))
    or starters.script(assert(task), command, file)
  create(file, program.preamble() .. script)
  failure.need(system.run("chmod +x " .. escape.path(file))) -- for Maelstrom's --bin
  local more = set_up_folder(file)
  local _, others = task_of(opts.operand)
  io.stdout:write(others, "Wrote ", file, more, ". Next:\n  ", command, "\n")
  return 0
end

return new
