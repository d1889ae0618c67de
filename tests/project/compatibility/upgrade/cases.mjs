// The scripts that are upgraded. A case has a title, a workload, a command line, and these flags:
//
//     isQuick        it runs with QUICK=1 too
//     isDurable      a node stops under load. Otherwise its writes spread first, as in a drain
//     goesQuiet      without writes the nodes send nothing, so confirmations were understood
//     needsHosts     it runs only over NATS
//     cannotRestart  it refuses a disk. The cluster is mixed from its start, and stays so
//     wasInMemory    the old script does not store its CRDT, so the changelog gives it --no-disk
import * as workloads from "./workloads.mjs";

const { broadcast, cart, counter, kafka, kv, list, members, registers, registry, set } = workloads;
const [isQuick, isDurable, goesQuiet, needsHosts, cannotRestart, wasInMemory] = Array(6).fill(true);

const GOSSIP = "challenges/broadcast_3e.lua window=0.2";
const RAFT = "durable=true snapshot=5 limit=1000";
const OWN = "tests/project/compatibility/upgrade/scripts";

function row(title, workload, line, flags) {
  return { title, workload, words: line.split(" "), ...flags };
}

export const CASES = [
  row("hosts raft", kv, `challenges/lin_kv.lua ${RAFT}`, { isQuick, isDurable, needsHosts }),
  row("hosts 5b", kafka, "challenges/kafka_5b.lua", { isQuick, isDurable, needsHosts }),
  row("raft kv", kv, `challenges/lin_kv.lua ${RAFT}`, { isQuick, isDurable }),
  row("raft timers", set, `${OWN}/timers.lua`, { isQuick, isDurable }),
  row("raft txn", list, "challenges/txn_list_append.lua durable=true snapshot=5", { isDurable }),
  row("gossip 3c", broadcast, "challenges/broadcast_3c.lua topology=line", { isQuick, goesQuiet }),
  row("gossip hub", broadcast, GOSSIP, { isQuick, goesQuiet }),
  row("gossip durable", broadcast, `${GOSSIP} durable=true`, { isQuick, isDurable, goesQuiet }),
  ...["batch", "direct", "plumtree", "push_pull", "anti_entropy"].map((policy) =>
    row(`gossip ${policy}`, broadcast, `${GOSSIP} topology=ring policy=${policy}`),
  ),
  row("outbox 5c", kafka, "challenges/kafka_5c.lua", { isQuick, goesQuiet, cannotRestart }),
  row("outbox 5c durable", kafka, "challenges/variants/kafka_5c_durable.lua copies=2", {
    isQuick,
    isDurable,
  }),
  row("outbox 6b", registers, "challenges/txn_6b.lua", { isQuick, goesQuiet }),
  row("outbox 6c", registers, "challenges/txn_6c.lua", { isQuick, goesQuiet }),
  row("crdt counter", counter(1), "challenges/g_counter_4.lua window=0.1 durable=true", {
    isQuick,
    isDurable,
  }),
  row("crdt pn_counter", counter(-1), "challenges/pn_counter.lua window=0.1", { wasInMemory }),
  row("crdt g_set", set, "challenges/g_set.lua window=0.1", { isQuick, goesQuiet, wasInMemory }),
  row("crdt or_set", set, `${OWN}/or_set.lua`, { isDurable }),
  row("map cart", cart, "challenges/examples/cart.lua", { isQuick, isDurable }),
  row("map registry", registry, "challenges/examples/registry.lua", { isQuick, wasInMemory }),
  row("swim", members, `${OWN}/members.lua`, { isQuick }),
];
