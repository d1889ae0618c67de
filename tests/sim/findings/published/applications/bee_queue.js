// A job queue on bee-queue. Each job puts its number into a set. With the argument "await-ready" the
// worker takes jobs only once its queue is ready; if that fails, it exits and is restarted.
const { promisify } = require("util");
const Queue = require("bee-queue");
const serve = require("./serve");

const [start, role] = process.argv.slice(2);
const isWorker = role === "worker";
const queue = new Queue("jobs", { redis: { host: "db" }, isWorker, activateDelayedJobs: isWorker });
queue.on("error", serve.log);

const redis = (command, ...words) => promisify(queue.client[command]).apply(queue.client, words);

async function work() {
  if (start === "await-ready") await queue.ready();
  queue.process(4, job => redis("sadd", "done", job.data.number));
  queue.checkStalledJobs(5000, error => error && serve.log(error));
}

async function acceptJobs() {
  await queue.ready(); // a queue that failed to connect never tries again, so exit and be restarted
  serve({
    add: async number => {
      await queue.createJob({ number }).retries(50).backoff("fixed", 1000).save();
    },
    read: async () => (await redis("smembers", "done")).map(Number),
  });
}

if (isWorker) {
  work();
} else {
  acceptJobs();
}
