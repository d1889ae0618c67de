-- The code that make test-mutants changes, and the tests that must notice it. Paths are shell
-- patterns. The tests are `specs` (lua_trial.lua) or `programs` (c_trial.lua).

return {
  { name = "link", files = "lua/hearsay/gossip/link.lua lua/hearsay/gossip/link/*.lua",
    specs = "tests/lua/hearsay/gossip/link_*_spec.lua" },
  { name = "flow", files = "lua/hearsay/flow.lua lua/hearsay/flow/*.lua",
    specs = "tests/lua/hearsay/flow*_spec.lua" },
  { name = "raft", files = "lua/hearsay/raft/*.lua lua/hearsay/raft/*/*.lua "
    .. "lua/hearsay/dict.lua lua/hearsay/internal/long_json.lua", has_results = true,
    specs = "tests/lua/hearsay/raft/units/*_spec.lua" },
  { name = "map", files = "lua/hearsay/crdt/map.lua lua/hearsay/crdt/map/*.lua", has_results = true,
    specs = "tests/lua/hearsay/crdt/map_units/*_spec.lua" },
  { name = "live", files = "lua/live/id_rules.lua lua/live/choice.lua lua/live/claim.lua "
    .. "lua/live/lease.lua lua/live/peers.lua lua/live/drain.lua lua/live/folders.lua",
    specs = "tests/live/units/*_spec.lua" },
  { name = "compaction", files = "core/store/compaction.c core/store/rewrite.c",
    programs = "tests/c/test_compaction_rules.c tests/c/sim/test_rewrite.c" },
}
