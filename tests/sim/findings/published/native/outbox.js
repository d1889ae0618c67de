// postgres.js 4.4.0 confirms changes that no handler has seen. See ./run.
//
// A subscribe fails, since another worker still has the slot. When its connection is lost later, the
// library reconnects and consumes the slot without a handler. In the control the connection stays.
const { setTimeout: sleep } = require("timers/promises");
const postgres = require("postgres-4.4.0").default;

const isControl = process.argv[2] === "control";
const handled = new Set();

const connect = () => postgres({
  host: "127.0.0.1", port: Number(process.env.PORT), user: "postgres",
  publications: "outbox", slot: "worker",
});
const subscribe = worker => worker.subscribe("insert:outbox", row => handled.add(row.number));
const report = error => console.log("subscribe fails:", error.message);
const settle = () => sleep(2000);

async function main() {
  const admin = connect();
  await admin`create table outbox (number int)`;
  await admin`create publication outbox for table outbox`;

  // A deployment: the new worker starts before the old one has ended.
  const oldWorker = connect();
  const newWorker = connect();
  await subscribe(oldWorker);
  await subscribe(newWorker).catch(report);
  await oldWorker.end();
  await settle();

  if (!isControl) {
    await admin`select pg_terminate_backend(pid) from pg_stat_activity where backend_type = 'walsender'`;
  }
  await settle();
  await admin`insert into outbox values (1), (2), (3)`;
  await settle();

  // A second try, or else a third worker, should get those rows from the slot.
  await subscribe(newWorker).catch(report);
  await settle();
  await newWorker.end();
  await settle();
  await subscribe(connect());
  await admin`insert into outbox values (4)`;
  while (!handled.has(4)) await sleep(100);

  const lost = [1, 2, 3].filter(number => !handled.has(number));
  console.log(lost.length > 0 ? `BUG: committed, and never handled: ${lost}` : "OK: all are handled");
  process.exit();
}

main();
