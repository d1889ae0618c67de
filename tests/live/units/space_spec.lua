-- How the releases of NATS count replicas against an account's limits.

describe("the space of a bucket with three replicas", function()
  local machine = package.loaded["hearsay.machine"]
  package.loaded["hearsay.machine"] = { now = function() return 0 end }
  local spaces = dofile("lua/live/space.lua")
  package.loaded["hearsay.machine"] = machine

  local function has_room(account, bytes, version)
    local config = { num_replicas = 3, metadata = version and { ["_nats.ver"] = version } }
    return not spaces.of({
      info = function() return { config = config } end,
      call = function() return account end,
    }):shortage(bytes, 0)
  end

  it("is a third of a tier's limit on an old server, and all of it on a new one", function()
    local tier = { storage = 300, limits = { max_storage = 900 } }
    local account = { tiers = { R3 = tier } }
    assert.is_true(has_room(account, 200))
    assert.is_false(has_room(account, 201))
    tier.reserved_storage = 0
    assert.is_true(has_room(account, 800))
    assert.is_false(has_room(account, 801))
  end)

  it("waits once, and briefly, for an account that it may not see", function()
    local waits = {}
    local space = spaces.of({
      info = function() return { config = {} } end,
      call = function(_, _, _, seconds)
        table.insert(waits, seconds or "long")
        return nil, "denied", nil, true
      end,
    })
    space:measure()
    space:measure()
    assert.same({ 0.2 }, waits)
  end)

  it("ignores the limit for one stream from NATS 2.12.5 on", function()
    local account = { storage = 900, limits = { storage_max_stream_bytes = 900 }, api = {} }
    assert.is_false(has_room(account, 1))
    account.api.level = 1
    assert.is_false(has_room(account, 1, "2.11.17"))
    assert.is_false(has_room(account, 1, "2.12.4"))
    assert.is_true(has_room(account, 1, "2.12.5"))
    assert.is_true(has_room(account, 1, "2.12.10-RC.1"))
  end)
end)
