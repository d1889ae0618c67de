// Upgrades clusters of the last release to today's build, node by node, under load: make test-upgrade.
//
//     node tests/project/compatibility/upgrade/main.mjs OLD_TREE [PATTERN]
//
// PATTERN selects runs by their titles. QUICK=1 takes only a few. PATIENCE is the
// seconds after which a step has failed.
//
// On pipes, an old node restarts between the upgrades, so each release must catch up from the
// other. While a node is down, the other two must acknowledge writes. After each restart, every
// node must serve and have every acknowledged write. A script error, a malformed message, a field
// that only old nodes know, or a difference between Raft's replicas also fails the run. The logs of
// a failed run are kept.
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { CASES } from "./cases.mjs";
import { Hosts } from "./hosts.mjs";
import { FaultyPipes, Pipes } from "./pipes.mjs";
import { Upgrade } from "./upgrade.mjs";

const AT_ONCE = 8; // clusters; they mostly wait
const NEW = process.cwd();
const OLD = path.resolve(process.argv[2]);

const hasHosts =
  [OLD, NEW].every((tree) => fs.existsSync(`${tree}/live`)) &&
  spawnSync("nats-server", ["--version"]).status === 0;
const counts = { ok: 0, FAIL: 0, skip: 0 };

function isShipped(subject) {
  return subject.words[0].startsWith("challenges/");
}

function runsOf(subject) {
  const usual = { subject, Kind: subject.needsHosts ? Hosts : Pipes, newScripts: NEW };
  const run = (name, changes) => ({ ...usual, title: `${subject.title}, ${name}`, ...changes });
  const runs = [run("plain")];
  if (process.env.QUICK) return subject.isQuick ? runs : [];
  if (isShipped(subject)) runs.push(run("old scripts", { newScripts: OLD }));
  if (!subject.needsHosts) {
    runs.push(run("faults", { Kind: FaultyPipes }), run("NATS", { Kind: Hosts }));
  }
  return runs;
}

function program(subject, tree, scripts) {
  const [script, ...parameters] = subject.words;
  const refusesDisk = subject.cannotRestart || (subject.wasInMemory && scripts === OLD);
  const options = refusesDisk ? ["--no-disk"] : [];
  const file = `${isShipped(subject) ? scripts : NEW}/${script}`;
  return { tree, words: [...options, file, ...parameters] };
}

async function perform({ subject, Kind, newScripts }) {
  if (Kind === Hosts && !hasHosts) return ["skip", "there is no ./live or no nats-server"];
  const folder = fs.mkdtempSync(`${os.tmpdir()}/hearsay-upgrade-`);
  const programs = { old: program(subject, OLD, OLD), new: program(subject, NEW, newScripts) };
  let writes;
  try {
    writes = await new Upgrade(new Kind(folder), subject, programs).run();
  } catch (error) {
    return ["FAIL", `${error.message}\n     the logs are in ${folder}`];
  }
  fs.rmSync(folder, { recursive: true, maxRetries: 5 });
  return ["ok", `each node has all ${writes} acknowledged writes`];
}

async function work(queue) {
  while (queue.length > 0) {
    const run = queue.shift();
    const [result, text] = await perform(run);
    counts[result]++;
    console.log(`${result.padEnd(4)} ${run.title}: ${text}`);
  }
}

const selected = CASES.flatMap(runsOf).filter((run) => run.title.match(process.argv[3]));
if (selected.length === 0) {
  console.error(`no title matches ${process.argv[3]}: ` +
    `see tests/project/compatibility/upgrade/cases.mjs`);
  process.exit(2);
}
await Promise.all(Array.from({ length: AT_ONCE }, () => work(selected)));
console.log(`${counts.ok} passed, ${counts.FAIL} failed, ${counts.skip} skipped`);
process.exit(counts.FAIL === 0 ? 0 : 1);
