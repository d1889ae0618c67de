// A job queue on pg-boss. Each job puts its number into a table. The argument names the version.
const { setTimeout: sleep } = require("timers/promises");
const { Pool } = require("pg");
const serve = require("./serve");

const PgBoss = require(process.argv[2]);
const pool = new Pool({ max: 3 }).on("error", serve.log);

// A job whose worker has died must return well within the time for recovery.
const boss = new PgBoss({ host: "db", user: "postgres", max: 3, maintenanceIntervalSeconds: 5 });
const RETRIES = { retryLimit: 100, expireInSeconds: 5 };
boss.on("error", serve.log);

function record(jobs) {
  const numbers = jobs.map(job => job.data.number);
  return pool.query("insert into done select unnest($1::int[]) on conflict do nothing", [numbers]);
}

async function start() {
  while (!await pool.query("select 1").catch(serve.log)) await sleep(500); // boss.start tries once
  await boss.start();
  await boss.work("jobs", { batchSize: 100 }, record);
  serve({
    add: async number => {
      await boss.send("jobs", { number }, RETRIES);
    },
    read: async () => (await pool.query("select number from done")).rows.map(row => row.number),
  });
}

start();
