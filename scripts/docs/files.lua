--- The reference and the editor's types, made from the doc comments: `make docs` writes
-- lua/docs/api.md, lua/docs/api, lua/types and core/sim/bind/signatures.c.
-- tests/project/docs/reference_spec.lua checks that they are up to date.
-- @module docs.files

local comments = require "docs.comments"
local definitions = require "docs.definitions"
local lists = require "sim.base.lists"
local page = require "docs.page"
local signatures = require "docs.signatures"
local types = require "docs.types"

local files = {}

-- In the order in which a script meets them.
local GROUPS = {
  { title = "A node", "", "errors", "json", "seen", "ids", "dict", "durable", "log" },
  { title = "Testing", "testing" },
  { title = "Spreading values", "gossip", "gossip.flood", "gossip.push", "gossip.batch",
    "gossip.hub", "gossip.direct", "gossip.push_pull", "gossip.anti_entropy", "gossip.plumtree",
    "gossip.rumor", "gossip.gossipsub", "gossip.link", "outbox", "topology", "membership", "swim" },
  { title = "Replicated data", "crdt", "crdt.g_set", "crdt.g_counter", "crdt.pn_counter",
    "crdt.lww_register", "crdt.or_set", "crdt.map", "crdt.gossip", "registers", "clock.lamport",
    "clock.hybrid", "clock.version_vector", "synced_log" },
  { title = "Services and requests", "quorum", "kv", "tso", "kafka", "txn", "raft" },
  { title = "Retries, locks and order", "retry", "tasks", "scope", "sorted" },
  { title = "For the simulator", "sim.workloads", "sim.base.schema", "random" },
  { title = "Rarely needed", "flow", "nesting", "kafka.recovery", "world" },
}

--- The modules of the simulator have more functions. Users' files may rely on these.
files.public = {
  ["sim.workloads"] = { once = true, deck = true, one_read = true, service = true,
    from_fields = true },
  ["sim.base.schema"] = { any = true, boolean = true, integer = true, number = true, text = true,
    exactly = true, list = true, tuple = true, object = true, map = true, either = true },
}

-- The simulator itself uses all of hearsay.world, so the editor's types have every method. The
-- reference has those for a fault or a spec of one's own.
local WORLD_METHODS = {}
for name in ([[after cancel now_us cut mend heal kill power_off is_running pause resume skew drift
  hold release sync_time file files log]]):gmatch("%S+") do
  WORLD_METHODS[name] = true
end

-- This module serves only the durable variant of 5c. It has types, but no page.
local WITHOUT_PAGE = "hearsay.kafka.recovery"

-- These folders of lua/hearsay have only internal modules.
local PRIVATE_FOLDERS = {
  "crdt/map", "crdt/or_set", "durable", "flow", "gossip/hub", "gossip/link", "internal", "outbox",
  "topology", "raft/fingerprint", "raft/guards", "raft/machine", "raft/protocol",
}

function files.is_in_private_folder(path)
  for _, folder in ipairs(PRIVATE_FOLDERS) do
    if path:find("^lua/hearsay/" .. folder .. "/") then
      return true
    end
  end
  return false
end

--- The other internal modules. A C file is internal unless its first comment has @module.
files.internal = {
  "brief", "codes", "digest", "dispatch", "kafka.gaps", "malformed", "take_options",
  "raft.fingerprint", "raft.guards", "raft.machine", "raft.progress", "raft.server", "raft.status",
  "raft.watchers",
  "crdt.changes", "crdt.delta", "crdt.elements", "crdt.names", "crdt.replica", "crdt.states",
  "crdt.arguments", "crdt.storage", "crdt.write_time",
  "gossip.graph", "gossip.mismatch", "gossip.policies", "gossip.reconcile",
  "gossip.live_graph", "gossip.own_graph", "gossip.start", "gossip.storage",
}

local function exists(path)
  return os.rename(path, path) ~= nil
end

-- The files that a module is made of.
local function files_of(name)
  if name == "" then
    return { "lua/hearsay/init.lua", "core/bind/core.c", "core/bind/statements.c" }
  elseif name == "log" then
    return { "core/bind/log.c", "core/bind/log_open.c" }
  elseif name == "sim.workloads" then
    return { "lua/sim/workloads/fields.lua", "lua/sim/workloads/init.lua" }
  elseif name == "sim.base.schema" then
    return { "lua/sim/base/schema.lua" }
  elseif name == "world" then
    return { "core/sim/bind/world.c", "core/sim/bind/world_control.c",
      "core/sim/bind/world_evidence.c",
      "core/sim/bind/world_measures.c", "core/sim/bind/world_network.c",
      "core/sim/bind/world_traffic.c",
      "core/sim/bind/world_search.c", "core/sim/bind/world_servers.c",
      "core/sim/bind/world_disks.c", "core/sim/bind/world_dump.c",
      "core/sim/bind/world_stop.c" }
  end
  local path = name:gsub("%.", "/")
  for _, candidate in ipairs({ "lua/hearsay/" .. path .. ".lua",
    "lua/hearsay/" .. path .. "/init.lua", "core/bind/" .. path .. ".c" }) do
    if exists(candidate) then
      return { candidate }
    end
  end
  error("docs: there is no module hearsay." .. name, 0)
end

-- Fields come first, then functions, then methods.
local function rank(item)
  return item.kind == "fields" and 1 or item.kind == "table" and 2 or item.class and 4 or 3
end

local function read_module(name)
  local public = files.public[name]
  local module = { name = public and name or name == "" and "hearsay" or "hearsay." .. name,
    items = {} }
  for _, path in ipairs(files_of(name)) do
    local file = comments.read(path)
    module.text = module.text or file.text
    for _, item in ipairs(file.items) do
      if not public or item.kind == "table" or public[item.name] then
        item.path = path
        table.insert(module.items, item)
      end
    end
  end
  for i, item in ipairs(module.items) do
    item.place = i -- of two of the same rank the first one stays the first
  end
  table.sort(module.items, function(a, b)
    local left, right = rank(a), rank(b)
    return left < right or left == right and a.place < b.place
  end)
  return module
end

--- All modules that scripts require, with their doc comments.
-- @treturn {table,...} groups {title, modules}; a module has `name`, `text` and `items`, see
--   docs.comments
-- @treturn {table,...} the modules, in the same order
function files.modules()
  local groups, all = {}, {}
  for i, group in ipairs(GROUPS) do
    groups[i] = { title = group.title, modules = {} }
    for j, name in ipairs(group) do
      local module = read_module(name)
      groups[i].modules[j] = module
      all[#all + 1] = module
    end
  end
  return groups, all
end

-- Whether an item is meant for users.
local function is_public(module, item)
  return module.name ~= "hearsay.world" or WORLD_METHODS[item.name]
end

-- Only Hearsay itself calls these functions, and only its own workloads need these fields. So they
-- are in the editor's types and in their source files, but not in the reference.
local FOR_HEARSAY = {}
for name in ([[hub.times hub.start_without_star mesh:change testing.load
  workload.new_work workload.checks_probes workload.before_final workload.is_about workload.words
  workload.defects workload.has_too_little workload.excuse workload.symptoms workload.has_topology
  workload.is_generated workload.is_vague workload.is_patient workload.at_random
  workload.is_fallback operation_type.misfit operation_type.marks operation_type.message
  operation_type.is_local op.planned]]):gmatch("%S+") do
  FOR_HEARSAY[name] = true
end

-- The page of hearsay.gossip describes `spread:add` for all policies.
local function is_shown(module, item)
  return is_public(module, item)
    and not (module.name:find("^hearsay%.gossip%.") and item.name == "add" and #item.params == 1)
    and not (item.kind == "function" and FOR_HEARSAY[page.name_of(module, item)])
end

-- Returns an item with only the fields that the reference shows.
local function with_shown_fields(item)
  local fields = lists.filter(item.fields, function(field)
    return not FOR_HEARSAY[("%s.%s"):format(item.name, field.name)]
  end)
  return setmetatable({ fields = fields }, { __index = item })
end

-- Returns the groups with only the modules and the items that the reference shows.
local function for_reference(groups)
  return lists.map(groups, function(group)
    local shown = lists.filter(group.modules, function(one) return one.name ~= WITHOUT_PAGE end)
    return { title = group.title, modules = lists.map(shown, function(module)
      local items = lists.filter(module.items, function(item) return is_shown(module, item) end)
      return { name = module.name, text = module.text, items = lists.map(items, with_shown_fields) }
    end) }
  end)
end

--- The modules as the reference shows them, in its order.
-- @treturn {table,...}
function files.reference()
  local shown = {}
  for _, group in ipairs(for_reference((files.modules()))) do
    lists.append(shown, group.modules)
  end
  return shown
end

-- Help texts and doc comments show the commands of a clone. The manual is for the one executable.
local function as_installed(text)
  local words = { sim = "hearsay", node = "hearsay node", live = "hearsay live" }
  return (text:gsub("%f[%w_./]%./(%l+)%f[^%w_/]", words))
end

--- The files that are made.
-- @treturn {table,...} {path, text}
function files.texts()
  local groups, all = files.modules()
  local index = types.index(all)
  local texts = page.texts(for_reference(groups))
  for _, module in ipairs(all) do
    texts[#texts + 1] = {
      path = "lua/types/" .. module.name:gsub("%.", "/") .. ".lua",
      text = definitions.render(module, index),
    }
  end
  texts[#texts + 1] = signatures.file(all, is_public)
  for _, made in ipairs(require("docs.manual").texts()) do
    texts[#texts + 1] = made
  end
  for _, file in ipairs(texts) do
    file.text = as_installed(file.text)
  end
  return texts
end

--- Writes them.
function files.write()
  os.execute("mkdir -p lua/docs/api lua/types/hearsay/gossip lua/types/hearsay/crdt "
    .. "lua/types/hearsay/clock lua/types/sim/base")
  for _, file in ipairs(files.texts()) do
    local out = assert(io.open(file.path, "w"))
    assert(out:write(file.text))
    assert(out:close())
  end
end

return files
