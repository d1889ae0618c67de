// A job queue on BullMQ. Each job puts its number into a set. The argument names the version.
const Redis = require("ioredis");
const serve = require("./serve");

const { Queue, Worker } = require(process.argv[2]);
const connection = { host: "db" };
const db = new Redis(connection).on("error", serve.log);
const queue = new Queue("jobs", { connection }).on("error", serve.log);

// A job whose worker has died must return well within the time for recovery.
const limits = { lockDuration: 5000, stalledInterval: 5000, maxStalledCount: 100 };
new Worker("jobs", job => db.sadd("done", job.data), { connection, concurrency: 10, ...limits })
  .on("error", serve.log);

serve({
  add: async number => {
    await queue.add("job", number, { attempts: 100, backoff: 1000 });
  },
  read: async () => (await db.smembers("done")).map(Number),
});
