/* Written by `make docs`. */
#include "sim/bind/signatures.h"

// clang-format off
static const struct signature hearsay[] = {
  {"node.on", 3, "node.on", nullptr},
  {"node.on_init", 1, "node.on_init", nullptr},
  {"node.all_started", 0, "node.all_started", nullptr},
  {"node.region", 1, "node.region", nullptr},
  {"node.rpc", 3, "node.rpc", nullptr},
  {"node.set_serving", 3, "node.set_serving", nullptr},
  {"node.worth_trying", 1, "node.worth_trying", nullptr},
  {}};

static const struct signature hearsay_core[] = {
  {"node.send", 2, "send", nullptr},
  {"node.reply", 2, "reply", nullptr},
  {"node.sleep", 1, "sleep", nullptr},
  {"node.condition", 0, "condition", nullptr},
  {"node.after", 2, "after", nullptr},
  {"node.every", 3, "every", nullptr},
  {"node.now", 0, "now", nullptr},
  {"node.wall_time", 0, "wall_time", nullptr},
  {"node.sometimes", 2, "sometimes", nullptr},
  {"node.measure", 2, "measure", nullptr},
  {"condition:wait", 1, "wait", "hearsay.condition"},
  {"condition:notify", 0, "notify", "hearsay.condition"},
  {"timer:cancel", 0, "cancel", "hearsay.timer"},
  {}};

static const struct signature hearsay_errors[] = {
  {"errors.new", 2, "errors.new", nullptr},
  {"errors.is", 1, "errors.is", nullptr},
  {"errors.from_body", 1, "errors.from_body", nullptr},
  {"errors.body", 1, "errors.body", nullptr},
  {"errors.define", 3, "errors.define", nullptr},
  {}};

static const struct signature hearsay_json[] = {
  {"json.encode", 2, "encode", nullptr},
  {"json.decode", 3, "decode", nullptr},
  {"json.array", 1, "array", nullptr},
  {"json.is_array", 1, "is_array", nullptr},
  {"json.raw", 1, "raw", nullptr},
  {}};

static const struct signature hearsay_seen[] = {
  {"seen.new", 1, "new", nullptr},
  {"seen:add", 1, "add", "hearsay.seen"},
  {"seen:merge", 1, "merge", "hearsay.seen"},
  {"seen:has", 1, "has", "hearsay.seen"},
  {"seen:version", 0, "version", "hearsay.seen"},
  {"seen:since", 2, "since", "hearsay.seen"},
  {"seen:values", 1, "values", "hearsay.seen"},
  {"seen:digest", 1, "digest", "hearsay.seen"},
  {"seen:difference", 1, "difference", "hearsay.seen"},
  {}};

static const struct signature hearsay_ids[] = {
  {"ids.counter", 0, "counter", nullptr},
  {"ids.flake", 0, "flake", nullptr},
  {"ids.uuid7", 0, "uuid7", nullptr},
  {}};

static const struct signature hearsay_dict[] = {
  {"dict.new", 0, "dict.new", nullptr},
  {"dict:get", 1, "Dict:get", nullptr},
  {"dict:set", 2, "Dict:set", nullptr},
  {"dict:scan", 2, "Dict:scan", nullptr},
  {"dict:parts", 0, "Dict:parts", nullptr},
  {"dict:add", 1, "Dict:add", nullptr},
  {}};

static const struct signature hearsay_durable[] = {
  {"durable.keep", 3, "durable.keep", nullptr},
  {"durable.drop", 1, "durable.drop", nullptr},
  {"durable.refuse_stored", 1, "durable.refuse_stored", nullptr},
  {}};

static const struct signature hearsay_log[] = {
  {"log.new", 0, "new", nullptr},
  {"log.open", 2, "open", nullptr},
  {"log:append", 2, "append", "hearsay.log"},
  {"log:insert", 3, "insert", "hearsay.log"},
  {"log:commit", 2, "commit", "hearsay.log"},
  {"log:retain", 2, "retain", "hearsay.log"},
  {"log:read", 5, "read", "hearsay.log"},
  {"log:entries", 5, "entries", "hearsay.log"},
  {"log:last", 1, "last", "hearsay.log"},
  {"log:committed", 1, "committed", "hearsay.log"},
  {"log:start", 1, "start", "hearsay.log"},
  {"log:count", 1, "count", "hearsay.log"},
  {"log:keys", 0, "keys", "hearsay.log"},
  {"log:sync", 0, "sync", "hearsay.log"},
  {"log:compact", 0, "compact", "hearsay.log"},
  {"log:size", 0, "size", "hearsay.log"},
  {"log:recovered", 0, "recovered", "hearsay.log"},
  {"log:close", 0, "close", "hearsay.log"},
  {}};

static const struct signature hearsay_testing[] = {
  {"testing.ids", 1, "testing.ids", nullptr},
  {"testing.load", 2, "testing.load", nullptr},
  {"testing.start", 2, "testing.start", nullptr},
  {"nodes:now", 0, "Nodes:now", nullptr},
  {"nodes:run", 1, "Nodes:run", nullptr},
  {"nodes:ask", 3, "Nodes:ask", nullptr},
  {"nodes:ask_now", 2, "Nodes:ask_now", nullptr},
  {"nodes:tell", 2, "Nodes:tell", nullptr},
  {"nodes:cut", 2, "Nodes:cut", nullptr},
  {"nodes:cut_one_way", 2, "Nodes:cut_one_way", nullptr},
  {"nodes:heal", 0, "Nodes:heal", nullptr},
  {"nodes:drop", 3, "Nodes:drop", nullptr},
  {"nodes:hold", 3, "Nodes:hold", nullptr},
  {"nodes:hold_all", 3, "Nodes:hold_all", nullptr},
  {"nodes:hold_copy", 3, "Nodes:hold_copy", nullptr},
  {"nodes:release", 1, "Nodes:release", nullptr},
  {"nodes:eventually", 2, "Nodes:eventually", nullptr},
  {"nodes:files", 1, "Nodes:files", nullptr},
  {"nodes:file", 3, "Nodes:file", nullptr},
  {"nodes:journal", 0, "Nodes:journal", nullptr},
  {"nodes:sent", 0, "Nodes:sent", nullptr},
  {"nodes:log", 1, "Nodes:log", nullptr},
  {"nodes:describe", 1, "Nodes:describe", nullptr},
  {}};

static const struct signature hearsay_gossip[] = {
  {"gossip.on_change", 2, "gossip.on_change", nullptr},
  {"gossip.start", 1, "gossip.start", nullptr},
  {"gossip.graph", 1, "gossip.graph", nullptr},
  {"gossip.every", 3, "gossip.every", nullptr},
  {}};

static const struct signature hearsay_gossip_flood[] = {
  {"flood.start", 1, "flood.start", nullptr},
  {"flood:add", 2, "Flood:add", nullptr},
  {}};

static const struct signature hearsay_gossip_push[] = {
  {"push.start", 1, "push.start", nullptr},
  {"push:add", 1, "Push:add", nullptr},
  {}};

static const struct signature hearsay_gossip_batch[] = {
  {"batch.start", 1, "batch.start", nullptr},
  {"batch:add", 1, "Batch:add", nullptr},
  {}};

static const struct signature hearsay_gossip_hub[] = {
  {"hub.start", 1, "hub.start", nullptr},
  {"hub.times", 1, "hub.times", nullptr},
  {"hub.start_without_star", 1, "hub.start_without_star", nullptr},
  {"hub:add", 1, "Hub:add", nullptr},
  {}};

static const struct signature hearsay_gossip_direct[] = {
  {"direct.start", 1, "direct.start", nullptr},
  {"direct:add", 1, "Direct:add", nullptr},
  {}};

static const struct signature hearsay_gossip_push_pull[] = {
  {"push_pull.start", 1, "push_pull.start", nullptr},
  {"push_pull:add", 1, "PushPull:add", nullptr},
  {}};

static const struct signature hearsay_gossip_anti_entropy[] = {
  {"anti_entropy.start", 1, "anti_entropy.start", nullptr},
  {"anti_entropy:add", 1, "AntiEntropy:add", nullptr},
  {}};

static const struct signature hearsay_gossip_plumtree[] = {
  {"plumtree.start", 1, "plumtree.start", nullptr},
  {"plumtree:add", 1, "Plumtree:add", nullptr},
  {}};

static const struct signature hearsay_gossip_rumor[] = {
  {"rumor.start", 1, "rumor.start", nullptr},
  {"rumor:add", 1, "Rumor:add", nullptr},
  {}};

static const struct signature hearsay_gossip_gossipsub[] = {
  {"gossipsub.start", 1, "gossipsub.start", nullptr},
  {"mesh:change", 2, "Mesh:change", nullptr},
  {"mesh:add", 1, "Mesh:add", nullptr},
  {}};

static const struct signature hearsay_gossip_link[] = {
  {"link.session", 0, "link.session", nullptr},
  {"link.all", 3, "link.all", nullptr},
  {"link.on", 4, "link.on", nullptr},
  {"link.on_own", 4, "link.on_own", nullptr},
  {"link.is_time_to_greet", 0, "link.is_time_to_greet", nullptr},
  {"link:greet", 1, "Link:greet", nullptr},
  {"link:expect_answer", 0, "Link:expect_answer", nullptr},
  {"link:send", 2, "Link:send", nullptr},
  {"link:request", 2, "Link:request", nullptr},
  {"link:receipt", 0, "Link:receipt", nullptr},
  {"link:has_news", 0, "Link:has_news", nullptr},
  {"link:is_behind", 0, "Link:is_behind", nullptr},
  {"link:owes", 0, "Link:owes", nullptr},
  {"link:is_overdue", 1, "Link:is_overdue", nullptr},
  {"link:is_due", 1, "Link:is_due", nullptr},
  {"link:can_send", 0, "Link:can_send", nullptr},
  {"link:wake", 0, "Link:wake", nullptr},
  {"link:silence", 0, "Link:silence", nullptr},
  {"link:forget_silence", 0, "Link:forget_silence", nullptr},
  {"link:confirm", 3, "Link:confirm", nullptr},
  {"link:skip", 1, "Link:skip", nullptr},
  {}};

static const struct signature hearsay_outbox[] = {
  {"outbox.start", 1, "outbox.start", nullptr},
  {"outbox:add", 1, "Outbox:add", nullptr},
  {}};

static const struct signature hearsay_topology[] = {
  {"topology.line", 1, "topology.line", nullptr},
  {"topology.ring", 1, "topology.ring", nullptr},
  {"topology.grid", 1, "topology.grid", nullptr},
  {"topology.tree", 2, "topology.tree", nullptr},
  {"topology.star", 2, "topology.star", nullptr},
  {"topology.total", 1, "topology.total", nullptr},
  {"topology.hypercube", 1, "topology.hypercube", nullptr},
  {"topology.random_regular", 3, "topology.random_regular", nullptr},
  {"topology.neighbours", 2, "topology.neighbours", nullptr},
  {"topology.path_lengths", 2, "topology.path_lengths", nullptr},
  {"topology.diameter", 1, "topology.diameter", nullptr},
  {"topology.degree", 1, "topology.degree", nullptr},
  {"topology.edges", 1, "topology.edges", nullptr},
  {}};

static const struct signature hearsay_membership[] = {
  {"membership.start", 1, "membership.start", nullptr},
  {"view:on_change", 1, "View:on_change", nullptr},
  {"view:serve", 1, "View:serve", nullptr},
  {}};

static const struct signature hearsay_swim[] = {
  {"swim.start", 1, "swim.start", nullptr},
  {"detector:state", 1, "Detector:state", nullptr},
  {"detector:all", 1, "Detector:all", nullptr},
  {"detector:on_change", 1, "Detector:on_change", nullptr},
  {"detector:set_metadata", 1, "Detector:set_metadata", nullptr},
  {"detector:metadata", 1, "Detector:metadata", nullptr},
  {"detector:on_metadata", 1, "Detector:on_metadata", nullptr},
  {"detector:leave", 1, "Detector:leave", nullptr},
  {}};

static const struct signature hearsay_crdt_g_set[] = {
  {"g_set.new", 0, "g_set.new", nullptr},
  {"g_set:add", 1, "GSet:add", nullptr},
  {"g_set:has", 1, "GSet:has", nullptr},
  {"g_set:value", 0, "GSet:value", nullptr},
  {"g_set:state", 0, "GSet:state", nullptr},
  {"g_set:merge", 1, "GSet:merge", nullptr},
  {"g_set:on_change", 1, "GSet:on_change", nullptr},
  {}};

static const struct signature hearsay_crdt_g_counter[] = {
  {"g_counter.new", 0, "g_counter.new", nullptr},
  {"g_counter.is_state", 1, "g_counter.is_state", nullptr},
  {"g_counter:add", 2, "GCounter:add", nullptr},
  {"g_counter:value", 0, "GCounter:value", nullptr},
  {"g_counter:state", 0, "GCounter:state", nullptr},
  {"g_counter:merge", 1, "GCounter:merge", nullptr},
  {"g_counter:on_change", 1, "GCounter:on_change", nullptr},
  {}};

static const struct signature hearsay_crdt_pn_counter[] = {
  {"pn_counter.new", 0, "pn_counter.new", nullptr},
  {"pn_counter:add", 2, "PNCounter:add", nullptr},
  {"pn_counter:value", 0, "PNCounter:value", nullptr},
  {"pn_counter:state", 0, "PNCounter:state", nullptr},
  {"pn_counter:merge", 1, "PNCounter:merge", nullptr},
  {"pn_counter:on_change", 1, "PNCounter:on_change", nullptr},
  {}};

static const struct signature hearsay_crdt_lww_register[] = {
  {"lww_register.new", 0, "lww_register.new", nullptr},
  {"register:set", 2, "Register:set", nullptr},
  {"register:value", 0, "Register:value", nullptr},
  {"register:state", 0, "Register:state", nullptr},
  {"register:merge", 1, "Register:merge", nullptr},
  {"register:on_change", 1, "Register:on_change", nullptr},
  {}};

static const struct signature hearsay_crdt_or_set[] = {
  {"or_set.new", 0, "or_set.new", nullptr},
  {"or_set:add", 2, "ORSet:add", nullptr},
  {"or_set:remove", 1, "ORSet:remove", nullptr},
  {"or_set:has", 1, "ORSet:has", nullptr},
  {"or_set:value", 0, "ORSet:value", nullptr},
  {"or_set:state", 0, "ORSet:state", nullptr},
  {"or_set:merge", 1, "ORSet:merge", nullptr},
  {"or_set:on_change", 1, "ORSet:on_change", nullptr},
  {}};

static const struct signature hearsay_crdt_map[] = {
  {"map.new", 1, "map.new", nullptr},
  {"map:get", 1, "Map:get", nullptr},
  {"map:has", 2, "Map:has", nullptr},
  {"map:put", 3, "Map:put", nullptr},
  {"map:increment", 3, "Map:increment", nullptr},
  {"map:add", 3, "Map:add", nullptr},
  {"map:discard", 2, "Map:discard", nullptr},
  {"map:renew", 2, "Map:renew", nullptr},
  {"map:keys", 1, "Map:keys", nullptr},
  {"map:value", 0, "Map:value", nullptr},
  {"map:on_change", 1, "Map:on_change", nullptr},
  {"map:state", 0, "Map:state", nullptr},
  {"map:merge", 1, "Map:merge", nullptr},
  {}};

static const struct signature hearsay_crdt_gossip[] = {
  {"gossip.start", 2, "gossip.start", nullptr},
  {}};

static const struct signature hearsay_registers[] = {
  {"registers.new", 0, "registers.new", nullptr},
  {"registers:get", 1, "Registers:get", nullptr},
  {"registers:write", 1, "Registers:write", nullptr},
  {"registers:merge", 1, "Registers:merge", nullptr},
  {"registers:all", 0, "Registers:all", nullptr},
  {}};

static const struct signature hearsay_clock_lamport[] = {
  {"lamport.new", 0, "lamport.new", nullptr},
  {"lamport.is_stamp", 1, "lamport.is_stamp", nullptr},
  {"lamport.check", 1, "lamport.check", nullptr},
  {"lamport.compare", 2, "lamport.compare", nullptr},
  {"lamport:tick", 0, "Lamport:tick", nullptr},
  {"lamport:stamp", 1, "Lamport:stamp", nullptr},
  {"lamport:receive", 1, "Lamport:receive", nullptr},
  {}};

static const struct signature hearsay_clock_hybrid[] = {
  {"hybrid.new", 1, "hybrid.new", nullptr},
  {"hybrid.check", 1, "hybrid.check", nullptr},
  {"hybrid.compare", 2, "hybrid.compare", nullptr},
  {"hybrid:stamp", 1, "Hybrid:stamp", nullptr},
  {"hybrid:receive", 1, "Hybrid:receive", nullptr},
  {}};

static const struct signature hearsay_clock_version_vector[] = {
  {"version_vector.new", 0, "version_vector.new", nullptr},
  {"version_vector.check", 2, "version_vector.check", nullptr},
  {"vector:get", 1, "Vector:get", nullptr},
  {"vector:advance", 2, "Vector:advance", nullptr},
  {"vector:merge", 1, "Vector:merge", nullptr},
  {"vector:compare", 1, "Vector:compare", nullptr},
  {"vector:values", 0, "Vector:values", nullptr},
  {"vector:state", 0, "Vector:state", nullptr},
  {}};

static const struct signature hearsay_synced_log[] = {
  {"synced_log.new", 1, "synced_log.new", nullptr},
  {"logs:append", 2, "Logs:append", nullptr},
  {"logs:commit", 2, "Logs:commit", nullptr},
  {"logs:committed", 1, "Logs:committed", nullptr},
  {"logs:read", 5, "Logs:read", nullptr},
  {}};

static const struct signature hearsay_quorum[] = {
  {"quorum.ask", 3, "quorum.ask", nullptr},
  {}};

static const struct signature hearsay_kv[] = {
  {"store:read", 2, "Store:read", nullptr},
  {"store:write", 2, "Store:write", nullptr},
  {"store:cas", 4, "Store:cas", nullptr},
  {"store:create", 2, "Store:create", nullptr},
  {"store:barrier", 0, "Store:barrier", nullptr},
  {"store:read_newest", 2, "Store:read_newest", nullptr},
  {"store:update", 3, "Store:update", nullptr},
  {"store:ensure", 3, "Store:ensure", nullptr},
  {"store:with", 1, "Store:with", nullptr},
  {}};

static const struct signature hearsay_tso[] = {
  {"tso.next", 1, "tso.next", nullptr},
  {}};

static const struct signature hearsay_kafka[] = {
  {"kafka.serve", 1, "kafka.serve", nullptr},
  {"kafka.read", 5, "kafka.read", nullptr},
  {"kafka.retain", 4, "kafka.retain", nullptr},
  {"kafka.need", 2, "kafka.need", nullptr},
  {"kafka.commits_in", 1, "kafka.commits_in", nullptr},
  {}};

static const struct signature hearsay_txn[] = {
  {"txn.check", 2, "txn.check", nullptr},
  {"txn.run", 3, "txn.run", nullptr},
  {}};

static const struct signature hearsay_raft[] = {
  {"raft.start", 1, "raft.start", nullptr},
  {"raft.version", 0, "raft.version", nullptr},
  {"server:change", 1, "Server:change", nullptr},
  {"server:read", 0, "Server:read", nullptr},
  {"server:leader_id", 0, "Server:leader_id", nullptr},
  {"server:is_leader", 0, "Server:is_leader", nullptr},
  {"server:on_leader", 1, "Server:on_leader", nullptr},
  {"server:time", 0, "Server:time", nullptr},
  {"server:schedule", 3, "Server:schedule", nullptr},
  {"server:cancel", 1, "Server:cancel", nullptr},
  {}};

static const struct signature hearsay_retry[] = {
  {"retry.backoff", 1, "retry.backoff", nullptr},
  {"retry.call", 2, "retry.call", nullptr},
  {"retry.breaker", 1, "retry.breaker", nullptr},
  {"backoff:next", 0, "Backoff:next", nullptr},
  {"backoff:reset", 0, "Backoff:reset", nullptr},
  {"breaker:allow", 0, "Breaker:allow", nullptr},
  {"breaker:success", 0, "Breaker:success", nullptr},
  {"breaker:failure", 0, "Breaker:failure", nullptr},
  {"breaker:state", 0, "Breaker:state", nullptr},
  {}};

static const struct signature hearsay_tasks[] = {
  {"tasks.lock", 0, "tasks.lock", nullptr},
  {"tasks.group_commit", 1, "tasks.group_commit", nullptr},
  {"lock:is_held", 0, "Lock:is_held", nullptr},
  {"group:add", 1, "Group:add", nullptr},
  {}};

static const struct signature hearsay_scope[] = {
  {"scope.on_exit", 1, "scope.on_exit", nullptr},
  {}};

static const struct signature hearsay_sorted[] = {
  {"sorted.keys", 2, "sorted.keys", nullptr},
  {}};

static const struct signature sim_workloads[] = {
  {"workloads.deck", 2, "workloads.deck", nullptr},
  {"workloads.once", 1, "workloads.once", nullptr},
  {"workloads.from_fields", 1, "workloads.from_fields", nullptr},
  {"workloads.service", 3, "workloads.service", nullptr},
  {"workloads.one_read", 2, "workloads.one_read", nullptr},
  {}};

static const struct signature sim_base_schema[] = {
  {"schema.any", 2, "schema.any", nullptr},
  {"schema.boolean", 2, "schema.boolean", nullptr},
  {"schema.integer", 2, "schema.integer", nullptr},
  {"schema.number", 2, "schema.number", nullptr},
  {"schema.text", 2, "schema.text", nullptr},
  {"schema.exactly", 1, "schema.exactly", nullptr},
  {"schema.list", 1, "schema.list", nullptr},
  {"schema.object", 3, "schema.object", nullptr},
  {"schema.map", 1, "schema.map", nullptr},
  {"schema.either", 4, "schema.either", nullptr},
  {}};

static const struct signature hearsay_random[] = {
  {"random.stream", 2, "stream", nullptr},
  {"random:unit", 0, "unit", "hearsay.random"},
  {"random:upto", 1, "upto", "hearsay.random"},
  {"random:shuffle", 1, "shuffle", "hearsay.random"},
  {}};

static const struct signature hearsay_flow[] = {
  {"flow.limit", 0, "flow.limit", nullptr},
  {"flow.set_limit", 1, "flow.set_limit", nullptr},
  {"flow.capacity", 0, "flow.capacity", nullptr},
  {"flow.can_carry", 1, "flow.can_carry", nullptr},
  {"flow.new", 0, "flow.new", nullptr},
  {"flow:fork", 0, "Flow:fork", nullptr},
  {"flow:rewind", 1, "Flow:rewind", nullptr},
  {"flow:timeout", 1, "Flow:timeout", nullptr},
  {"flow:is_silent", 1, "Flow:is_silent", nullptr},
  {"flow:room", 0, "Flow:room", nullptr},
  {"flow:needs_answer", 0, "Flow:needs_answer", nullptr},
  {"flow:stamp", 0, "Flow:stamp", nullptr},
  {"flow:record", 2, "Flow:record", nullptr},
  {"flow:confirm", 2, "Flow:confirm", nullptr},
  {}};

static const struct signature hearsay_nesting[] = {
  {"nesting.check", 2, "nesting.check", nullptr},
  {}};

static const struct signature hearsay_kafka_recovery[] = {
  {"recovery.new", 2, "recovery.new", nullptr},
  {"recovery:insert", 3, "Recovery:insert", nullptr},
  {"recovery:start", 0, "Recovery:start", nullptr},
  {"recovery:snapshot", 1, "Recovery:snapshot", nullptr},
  {"recovery:receive", 2, "Recovery:receive", nullptr},
  {"recovery:next_clock", 0, "Recovery:next_clock", nullptr},
  {"recovery:may_announce", 0, "Recovery:may_announce", nullptr},
  {"recovery:wait", 0, "Recovery:wait", nullptr},
  {"recovery:read", 4, "Recovery:read", nullptr},
  {}};

static const struct signature hearsay_world[] = {
  {"world:after", 2, "after", "hearsay.world"},
  {"event:cancel", 0, "cancel", "hearsay.world.event"},
  {"world:now_us", 0, "now_us", "hearsay.world"},
  {"world:cut", 2, "cut", "hearsay.world"},
  {"world:mend", 2, "mend", "hearsay.world"},
  {"world:heal", 0, "heal", "hearsay.world"},
  {"world:kill", 3, "kill", "hearsay.world"},
  {"world:power_off", 1, "power_off", "hearsay.world"},
  {"world:is_running", 1, "is_running", "hearsay.world"},
  {"world:file", 3, "file", "hearsay.world"},
  {"world:files", 1, "files", "hearsay.world"},
  {"world:pause", 1, "pause", "hearsay.world"},
  {"world:resume", 1, "resume", "hearsay.world"},
  {"world:skew", 2, "skew", "hearsay.world"},
  {"world:drift", 2, "drift", "hearsay.world"},
  {"world:log", 2, "log", "hearsay.world"},
  {"world:hold", 4, "hold", "hearsay.world"},
  {"world:release", 1, "release", "hearsay.world"},
  {"world:sync_time", 2, "sync_time", "hearsay.world"},
  {}};

const struct module_signatures signatures[] = {
  {"hearsay", "lua/hearsay/init.lua", hearsay},
  {"hearsay.core", nullptr, hearsay_core},
  {"hearsay.errors", "lua/hearsay/errors.lua", hearsay_errors},
  {"hearsay.json", nullptr, hearsay_json},
  {"hearsay.seen", nullptr, hearsay_seen},
  {"hearsay.ids", nullptr, hearsay_ids},
  {"hearsay.dict", "lua/hearsay/dict.lua", hearsay_dict},
  {"hearsay.durable", "lua/hearsay/durable.lua", hearsay_durable},
  {"hearsay.log", nullptr, hearsay_log},
  {"hearsay.testing", "lua/hearsay/testing.lua", hearsay_testing},
  {"hearsay.gossip", "lua/hearsay/gossip/init.lua", hearsay_gossip},
  {"hearsay.gossip.flood", "lua/hearsay/gossip/flood.lua", hearsay_gossip_flood},
  {"hearsay.gossip.push", "lua/hearsay/gossip/push.lua", hearsay_gossip_push},
  {"hearsay.gossip.batch", "lua/hearsay/gossip/batch.lua", hearsay_gossip_batch},
  {"hearsay.gossip.hub", "lua/hearsay/gossip/hub.lua", hearsay_gossip_hub},
  {"hearsay.gossip.direct", "lua/hearsay/gossip/direct.lua", hearsay_gossip_direct},
  {"hearsay.gossip.push_pull", "lua/hearsay/gossip/push_pull.lua", hearsay_gossip_push_pull},
  {"hearsay.gossip.anti_entropy", "lua/hearsay/gossip/anti_entropy.lua", hearsay_gossip_anti_entropy},
  {"hearsay.gossip.plumtree", "lua/hearsay/gossip/plumtree.lua", hearsay_gossip_plumtree},
  {"hearsay.gossip.rumor", "lua/hearsay/gossip/rumor.lua", hearsay_gossip_rumor},
  {"hearsay.gossip.gossipsub", "lua/hearsay/gossip/gossipsub.lua", hearsay_gossip_gossipsub},
  {"hearsay.gossip.link", "lua/hearsay/gossip/link.lua", hearsay_gossip_link},
  {"hearsay.outbox", "lua/hearsay/outbox.lua", hearsay_outbox},
  {"hearsay.topology", "lua/hearsay/topology.lua", hearsay_topology},
  {"hearsay.membership", "lua/hearsay/membership.lua", hearsay_membership},
  {"hearsay.swim", "lua/hearsay/swim.lua", hearsay_swim},
  {"hearsay.crdt.g_set", "lua/hearsay/crdt/g_set.lua", hearsay_crdt_g_set},
  {"hearsay.crdt.g_counter", "lua/hearsay/crdt/g_counter.lua", hearsay_crdt_g_counter},
  {"hearsay.crdt.pn_counter", "lua/hearsay/crdt/pn_counter.lua", hearsay_crdt_pn_counter},
  {"hearsay.crdt.lww_register", "lua/hearsay/crdt/lww_register.lua", hearsay_crdt_lww_register},
  {"hearsay.crdt.or_set", "lua/hearsay/crdt/or_set.lua", hearsay_crdt_or_set},
  {"hearsay.crdt.map", "lua/hearsay/crdt/map.lua", hearsay_crdt_map},
  {"hearsay.crdt.gossip", "lua/hearsay/crdt/gossip.lua", hearsay_crdt_gossip},
  {"hearsay.registers", "lua/hearsay/registers.lua", hearsay_registers},
  {"hearsay.clock.lamport", "lua/hearsay/clock/lamport.lua", hearsay_clock_lamport},
  {"hearsay.clock.hybrid", "lua/hearsay/clock/hybrid.lua", hearsay_clock_hybrid},
  {"hearsay.clock.version_vector", "lua/hearsay/clock/version_vector.lua", hearsay_clock_version_vector},
  {"hearsay.synced_log", "lua/hearsay/synced_log.lua", hearsay_synced_log},
  {"hearsay.quorum", "lua/hearsay/quorum.lua", hearsay_quorum},
  {"hearsay.kv", "lua/hearsay/kv.lua", hearsay_kv},
  {"hearsay.tso", "lua/hearsay/tso.lua", hearsay_tso},
  {"hearsay.kafka", "lua/hearsay/kafka.lua", hearsay_kafka},
  {"hearsay.txn", "lua/hearsay/txn.lua", hearsay_txn},
  {"hearsay.raft", "lua/hearsay/raft/init.lua", hearsay_raft},
  {"hearsay.retry", "lua/hearsay/retry.lua", hearsay_retry},
  {"hearsay.tasks", "lua/hearsay/tasks.lua", hearsay_tasks},
  {"hearsay.scope", "lua/hearsay/scope.lua", hearsay_scope},
  {"hearsay.sorted", "lua/hearsay/sorted.lua", hearsay_sorted},
  {"sim.workloads", "lua/sim/workloads/init.lua", sim_workloads},
  {"sim.base.schema", "lua/sim/base/schema.lua", sim_base_schema},
  {"hearsay.random", nullptr, hearsay_random},
  {"hearsay.flow", "lua/hearsay/flow.lua", hearsay_flow},
  {"hearsay.nesting", "lua/hearsay/nesting.lua", hearsay_nesting},
  {"hearsay.kafka.recovery", "lua/hearsay/kafka/recovery.lua", hearsay_kafka_recovery},
  {"hearsay.world", nullptr, hearsay_world},
  {}};
