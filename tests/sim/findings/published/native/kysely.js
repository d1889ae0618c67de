// Kysely 0.28.21 with pg's query_timeout loses acknowledged writes. See ./run.
//
// A BEGIN times out in the client, but reaches the server later. Kysely returns the connection to
// the pool without a ROLLBACK. Later statements run in that transaction, which nobody commits.
// The control has the same delay, and no query_timeout.
const { setTimeout: sleep } = require("timers/promises");
const { Kysely, PostgresDialect } = require("kysely");
const { Pool } = require("pg");
const relay = require("./relay");

const isControl = process.argv[2] === "control";
const server = { host: "127.0.0.1", port: Number(process.env.PORT), user: "postgres" };

const insert = (session, number) => session.insertInto("orders").values({ number }).execute();

async function main() {
  const observer = new Pool(server);
  await observer.query("create table orders (number int)");

  let delay;
  const port = await relay(server.port, async bytes => {
    if (bytes.includes("begin")) delay = sleep(3000);
    await delay;
  });
  const pool = new Pool({ ...server, port, query_timeout: isControl ? 0 : 2000 });
  const db = new Kysely({ dialect: new PostgresDialect({ pool }) });

  await insert(db, 1);
  await db.transaction().execute(transaction => insert(transaction, 2))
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
