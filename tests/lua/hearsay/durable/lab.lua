-- Runs short scripts that use hearsay.durable on one simulated node, and moves their files.

local testing = require "hearsay.testing"

local PRELUDE = [[
local crdt, dict = require "hearsay.crdt", require "hearsay.dict"
local json, node, seen = require "hearsay.json", require "hearsay", require "hearsay.seen"
local durable, registers = require "hearsay.durable", require "hearsay.registers"
local function on(name, fn)
  node.on(name, function(msg) return { type = "ok", value = fn(msg.body) } end)
end
]]

return function(teardown)
  local sh, count = dofile("tests/helpers/shell.lua").open(teardown), 0
  local lab = { STORE = "hearsay.store" }

  function lab.script(text)
    count = count + 1
    return sh:write(("script%d.lua"):format(count), PRELUDE .. text)
  end

  function lab.start(text, options)
    options = options or {}
    options.disk, options.strict = options.disk ~= false, false
    return testing.start(lab.script(text), options)
  end

  -- The value of a reply. Raises if it is an error.
  function lab.ask(nodes, name, body)
    body = body or {}
    body.type = name
    local reply, err = nodes:ask("n0", body)
    return assert(reply, err and err.text).value
  end

  -- The node's files as they are now, synced or not.
  function lab.files(nodes)
    local files = {}
    for _, name in ipairs(nodes:files("n0")) do
      files[name] = nodes:file("n0", name)
    end
    return files
  end

  -- Restarts the node on exactly these files. Returns why it serves nothing, if it does not.
  function lab.boot(nodes, files)
    nodes:kill("n0")
    nodes.world:disk_rule("n0", "sync", "works")
    for _, name in ipairs(nodes:files("n0")) do
      nodes:file("n0", name, false)
    end
    for name, bytes in pairs(files) do
      nodes:file("n0", name, bytes)
    end
    pcall(nodes.start, nodes, "n0")
    local _, err = nodes:ask("n0", { type = "unknown" })
    return err.code ~= 10 and err.text or nil
  end

  -- Starts another script on the files of a node. Returns the new cluster, and as `boot`.
  function lab.deploy(nodes, text, options)
    local later = lab.start(text, options)
    return later, lab.boot(later, lab.files(nodes))
  end

  -- The position at which each record of a log ends: see core/store/wal_format.c.
  function lab.record_ends(bytes)
    local ends, at = {}, 40
    while at + 8 <= #bytes do
      at = at + string.unpack("<I4", bytes, at + 5)
      table.insert(ends, at)
    end
    return ends
  end

  -- Each form in which a power failure can leave a file whose first `synced` bytes are safe.
  function lab.crashes(bytes, synced)
    local files = { bytes:sub(1, synced) }
    for _, at in ipairs(lab.record_ends(bytes)) do
      if at > synced then
        table.insert(files, bytes:sub(1, at - 1))
        table.insert(files, bytes:sub(1, at))
      end
    end
    return files
  end

  return lab
end
