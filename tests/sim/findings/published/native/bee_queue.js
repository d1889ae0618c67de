// A worker of bee-queue 2.0.0 spins if its first SUBSCRIBE is cut off. See ./run.
//
// The worker then takes no job, and its event loop never runs again. So it has a thread of its own
// here, and the main thread watches. In the control the connection stays.
const { once } = require("events");
const { setTimeout: sleep } = require("timers/promises");
const { Worker, isMainThread, parentPort, workerData } = require("worker_threads");
const Queue = require("bee-queue");
const relay = require("./relay");

const host = "127.0.0.1";

function work(port) {
  const queue = new Queue("jobs", { redis: { host, port }, activateDelayedJobs: true });
  queue.on("error", () => {});
  queue.process(async () => {});
  parentPort.postMessage("started");
}

async function main() {
  const port = Number(process.env.PORT);
  const queue = new Queue("jobs", { redis: { host, port }, isWorker: false });
  await queue.createJob({}).save();

  let mustCut = process.argv[2] !== "control";
  const relayPort = await relay(port, (bytes, client) => {
    if (mustCut && bytes.includes("subscribe")) {
      mustCut = false;
      client.destroy();
    }
  });
  const worker = new Worker(__filename, { workerData: relayPort });
  await once(worker, "message");
  await sleep(2000);

  const before = worker.performance.eventLoopUtilization();
  await sleep(1000);
  const busy = Math.round(100 * worker.performance.eventLoopUtilization(before).utilization);
  const { succeeded } = await queue.checkHealth();
  const outcome = succeeded === 1 ? "OK: the job is done" : "BUG: the job is not done";
  console.log(`${outcome}, and the worker is busy ${busy} % of the time`);
  process.exit();
}

if (isMainThread) {
  main();
} else {
  work(workerData);
}
