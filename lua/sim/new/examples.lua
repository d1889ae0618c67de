--- Lists the example programs that the manual's guides use. The command `new` writes them.

local assets = require "sim.base.assets"

---@class sim.Example
---@field name string
---@field source string the path of the example's Lua file or folder in the repository
---@field topic string the page or section of the manual that explains the example

local examples = {}

---@type sim.Example[]
examples.all = {
  { name = "go-bug", source = "challenges/examples/go-bug",
    topic = "exploring#a-bug-in-a-go-node" },
  { name = "caspaxos", source = "challenges/examples/caspaxos.lua",
    topic = "testing#keep-a-finding-as-a-test" },
  { name = "cart-workload", source = "challenges/examples/cart_workload.lua", topic = "cart" },
  { name = "cart", source = "challenges/examples/cart.lua", topic = "cart" },
  { name = "registry", source = "challenges/examples/registry.lua", topic = "hearsay.crdt.map" },
  { name = "registry-workload", source = "challenges/examples/registry_workload.lua",
    topic = "extending#a-workload" },
  { name = "lock", source = "challenges/examples/lock.lua", topic = "hearsay.raft" },
  { name = "lock-workload", source = "challenges/examples/lock_workload.lua",
    topic = "extending#a-workload" },
  { name = "adapters", source = "challenges/examples/adapters",
    topic = "extending#a-consensus-library" },
}

local IS_SOURCE = { go = true, mod = true, c = true, h = true }

---@param name string
---@return sim.Example?
function examples.find(name)
  for _, example in ipairs(examples.all) do
    if example.name == name then
      return example
    end
  end
end

--- The path that an example gets unless the user names one.
---@param example sim.Example
---@return string
function examples.path(example)
  return example.name .. (example.source:match("%.lua$") or "")
end

--- Returns the contents of an example's files, by the suffix to append to the example's path, such
--- as "/main.go". The suffix of a single file is "".
---@param example sim.Example
---@return table<string, string>
function examples.files(example)
  if example.source:find("%.lua$") then
    return { [""] = assert(assets.read(example.source)) }
  end
  local files = {}
  for _, path in ipairs(assets.list(example.source)) do
    if IS_SOURCE[path:match("%.(%l+)$") or ""] then
      files[path:sub(#example.source + 1)] = assert(assets.read(path))
    end
  end
  return files
end

return examples
