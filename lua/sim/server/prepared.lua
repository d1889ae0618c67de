--- Runs the `prepare` commands of a node once, and keeps the disk that they leave. They run in a
--- world of their own with a fixed seed, so every run gets the same disk, kept or not.

local failure = require "sim.base.failure"
local images = require "hearsay.images"
local json = require "hearsay.json"
local worlds = require "hearsay.world"

local prepared = { forget = images.forget }

local LIMIT = 600 -- seconds; the clock starts so much earlier, so that no file is from the future

--- Tells a node's supervisor where its image is.
---@param world table
---@param id string
---@param path string
function prepared.attach(world, id, path)
  world:instruct(id, json.encode({ type = "image", path = path }))
end

---@param init table
---@param words string[]
---@param file file* gets the image
---@return {reason: string, log: string}? failed
local function run(init, words, file)
  local id = init.node_id
  local world <close> = worlds.new({ seed = 1, native = true, server = true, lenient = true,
    sync_time = 0 })
  failure.need(world:add_node(id, words))
  world:add("c0", "client", function() end)
  world:skew(id, -LIMIT)
  prepared.attach(world, id, images.path(file))
  world:send("c0", id, init)
  world:run(LIMIT)
  local _, is_interrupted, ending = world:ending()
  failure.need(not is_interrupted, "interrupted", failure.INTERRUPTED)
  if ending.code ~= "exited" or file:seek("end") == 0 then
    return { reason = ending.reason or ("did not end within %d s"):format(LIMIT),
      log = world:log(id) }
  end
end

--- Returns the path of the image that an init leaves. Raises a failure if it cannot be kept.
---@param init table its body, see sim.server.launch
---@param words string[] that start a supervisor
---@return string? path
---@return {reason: string, log: string}? failed
function prepared.image(init, words)
  local key = json.encode(init, true)
  if not images.find(key) then
    local file <close> = failure.need(io.tmpfile(), "prepare: cannot make a temporary file")
    local failed = run(init, words, file)
    if failed then
      return nil, failed
    end
    failure.need(images.keep(key, file))
  end
  return images.find(key)
end

return prepared
