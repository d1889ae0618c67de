// An outbox on postgres.js. The worker follows inserts through a persistent replication slot, and
// must copy each at least once. If it cannot subscribe, it tries again; with the argument "exit" it
// exits instead, and is restarted.
const { setTimeout: sleep } = require("timers/promises");
const postgres = require("postgres-4.4.0").default;
const serve = require("./serve");

const [onFailure, role] = process.argv.slice(2);
const sql = postgres({ publications: "outbox", slot: "worker" });

async function copy(row) {
  await sql`insert into done values (${row.number}) on conflict do nothing`;
}

async function subscribe() {
  for (;;) {
    try {
      return await sql.subscribe("insert:outbox", copy, () => console.error("subscribed"), serve.log);
    } catch (error) {
      console.error("cannot subscribe:", error.message);
      if (onFailure === "exit") process.exit(1);
      await sleep(5000);
    }
  }
}

if (role === "worker") {
  subscribe();
} else {
  serve({
    add: async number => {
      await sql`insert into outbox values (${number})`;
    },
    read: async () => (await sql`select number from done`).map(row => row.number),
  });
}
