--- Runs a node's `prepare` commands once, and keeps the resulting disk image. They run in a
--- separate world with a fixed seed, so every run gets the same disk, whether it is cached or not.
--- The threads of a command share the image through hearsay.images, and later commands reuse it
--- through sim.server.image_cache.

local caches = require "sim.base.caches"
local failure = require "sim.base.failure"
local image_cache = require "sim.server.image_cache"
local images = require "hearsay.images"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local system = require "sim.base.system"
local worlds = require "hearsay.world"

local prepared = {}

caches.register(images.forget)

-- The time limit of the `prepare` commands, in seconds. Their clock is set back by this much, so
-- that no prepared file has a timestamp in the future.
local LIMIT = 600
local WORLD = { seed = 1, native = true, server = true, lenient = true, sync_time = 0 }

--- Tells a node's supervisor the path of the node's disk image.
---@param world table
---@param id string
---@param path string
function prepared.attach(world, id, path)
  world:instruct(id, json.encode({ type = "image", path = path }))
end

---@param init table
---@param words string[]
---@param file file* the file that receives the disk image
---@return string[]? inputs # the real files that the image depends on, each with a stamp that
---   reveals changes
---@return {reason: string, log: string}? failed # why `prepare` failed
local function run(init, words, file)
  local id = init.node_id
  local world <close> = worlds.new(WORLD)
  failure.need(world:add_node(id, words))
  world:add("c0", "client", function() end)
  world:skew(id, -LIMIT)
  prepared.attach(world, id, images.path(file))
  world:send("c0", id, init)
  world:run(LIMIT)
  local _, is_interrupted, ending = world:ending()
  failure.need(not is_interrupted, "interrupted", failure.INTERRUPTED)
  if ending.code ~= "exited" or file:seek("end") == 0 then
    return nil, { reason = ending.reason or ("did not end within %d s"):format(LIMIT),
      log = world:log(id) }
  end
  return lists.map(world:notes(id, "input"), function(note) return note.text end)
end

-- Returns the cache key, which covers everything that an image depends on except the input files.
---@param init table
---@param supervisor string the path of the supervisor
---@return string
local function cache_key(init, supervisor)
  return json.encode({ init, WORLD, LIMIT, machine.stamp(supervisor),
    machine.stamp("/proc/self/exe"), system.run("uname -a; id") or "" }, true)
end

---@return file*
local function temporary_file()
  return (failure.need(io.tmpfile(), "prepare: cannot make a temporary file"))
end

--- Returns the path of a node's prepared disk image, and creates the image if it is not cached.
--- Raises a failure if the image cannot be stored.
---@param init table the body of the init message that runs `prepare`; see sim.server.launch
---@param words string[] the command that starts a supervisor
---@return string? path
---@return {reason: string, log: string}? failed
function prepared.image(init, words)
  local key = json.encode(init, true)
  if images.find(key) then
    return images.find(key)
  end
  local cache, lasting_key = image_cache.open(), cache_key(init, words[1])
  local cached <close> = temporary_file()
  if cache and cache:load(lasting_key, cached) then
    failure.need(images.keep(key, cached))
    return images.find(key)
  end
  local file <close> = temporary_file()
  local inputs, failed = run(init, words, file)
  if not inputs then
    return nil, failed
  end
  failure.need(images.keep(key, file))
  if cache then
    cache:save(lasting_key, file, inputs)
  end
  return images.find(key)
end

return prepared
