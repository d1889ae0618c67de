// TypeORM 1.1.4 with pg's query_timeout loses acknowledged writes. See ./run.
//
// A START TRANSACTION times out in the client, but reaches the server later. The ROLLBACK times out
// while it waits behind that, so it is never sent. The connection returns to the pool, and later
// statements run in the open transaction. The control has the same delay, and no query_timeout.
const { setTimeout: sleep } = require("timers/promises");
const { Pool } = require("pg");
const { DataSource } = require("typeorm");
const relay = require("./relay");

const isControl = process.argv[2] === "control";
const server = { host: "127.0.0.1", port: Number(process.env.PORT), user: "postgres" };

const insert = (session, number) => session.query("insert into orders values ($1)", [number]);

async function main() {
  const observer = new Pool(server);
  await observer.query("create table orders (number int)");

  let delay;
  const port = await relay(server.port, async bytes => {
    if (bytes.includes("START TRANSACTION")) delay = sleep(5000);
    await delay;
  });
  const db = new DataSource({
    type: "postgres", host: server.host, port, username: server.user,
    extra: { query_timeout: isControl ? 0 : 2000 },
  });
  await db.initialize();

  await insert(db, 1);
  await db.transaction(transaction => insert(transaction, 2))
    .catch(error => console.log("the transaction fails:", error.message));
  await delay;
  await insert(db, 3);
  await insert(db, 4);
  await db.destroy();

  const stored = (await observer.query("select number from orders")).rows.map(row => row.number);
  const lost = [1, 3, 4].filter(number => !stored.includes(number));
  console.log(lost.length > 0 ? `BUG: acknowledged, and not stored: ${lost}` : `OK: stored ${stored}`);
  process.exit();
}

main();
