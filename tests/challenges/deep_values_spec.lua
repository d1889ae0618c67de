-- #slow
-- A client's value may be nested so deeply that it fits its request, but no longer the message or
-- the record that a node wraps it in. Such a request must fail alone, or be kept like any other.

local json = require "hearsay.json"
local testing = require "hearsay.testing"

local function nested(levels)
  local value = levels
  for _ = 1, levels do
    value = { value }
  end
  return value
end

local function txn(kind, key, value)
  return { type = "txn", txn = { { kind, key, value } } }
end

-- How to store a value, and a request whose reply shows it.
local KINDS = {
  broadcast = { function(value) return { type = "broadcast", message = value } end,
    { type = "read" } },
  set = { function(value) return { type = "add", element = value } end, { type = "read" } },
  kafka = { function(value) return { type = "send", key = "k", msg = value } end,
    { type = "poll", offsets = { k = 0 } } },
  register = { function(value) return txn("w", type(value), value) end,
    txn("r", "string", json.null) },
  list = { function(value) return txn("append", 1, value) end, txn("r", 1, json.null) },
}

local SCRIPTS = {
  broadcast = { "broadcast_3b", "broadcast_3c", "broadcast_3d", "broadcast_3e",
    "variants/broadcast_anti_entropy", "variants/broadcast_buffered",
    "variants/broadcast_direct_backup", "variants/broadcast_plumtree",
    "variants/broadcast_push_pull", "variants/broadcast_star_retry",
    "variants/broadcast_tree4_queue" },
  set = { "g_set" },
  kafka = { "kafka_5b", "kafka_5c", "variants/kafka_5c_durable", "variants/kafka_hash_leader",
    "variants/kafka_linger", "variants/kafka_offsets_lin_entries_seq",
    "variants/kafka_one_key_cas", "variants/kafka_tail_pointer" },
  register = { "txn_6b", "txn_6c", "variants/txn_gossiped_snapshots",
    "variants/txn_last_writer_wins" },
  list = { "txn_list_append", "variants/txn_root_pointer" },
}

describe("deeply nested values do not stop", function()
  for kind, scripts in pairs(SCRIPTS) do
    local store, show = table.unpack(KINDS[kind])
    for _, script in ipairs(scripts) do
      it(script, function()
        local nodes = testing.start("challenges/" .. script .. ".lua", { nodes = 3, latency = 5 })
        nodes:run(2)
        assert(nodes:ask("n1", store(nested(100))))
        for levels = 118, 127 do
          if pcall(json.encode, store(nested(levels))) then
            local reply, err = nodes:ask("n1", store(nested(levels)))
            assert(reply or err.name == "malformed_request", ("%d: %s"):format(levels, err))
          end
        end
        assert(nodes:ask("n1", store("plain")))
        nodes:run(10)
        for _, id in ipairs(nodes.ids) do
          local reply = assert(nodes:ask(id, show))
          local text = json.encode(reply.messages or reply.value or reply.msgs or reply.txn)
          assert.truthy(text:find('"plain"', 1, true), id .. " lacks the later value")
          assert.equal("", (nodes:log(id):gsub("[ %d.]+n%d raft: [%w ]+ in term %d+\n", "")
            :gsub("[ %d.]+n%d hearsay: the simulator tries [^\n]*\n", "")))
        end
      end)
    end
  end
end)
