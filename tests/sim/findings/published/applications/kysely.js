// Kysely on a pool of pg with time-outs. It stores even numbers in a transaction, and odd ones with
// one statement. The argument "no-timeout" leaves out pg's query_timeout.
const { Kysely, PostgresDialect } = require("kysely");
const { Pool } = require("pg");
const serve = require("./serve");

const pool = new Pool({
  connectionTimeoutMillis: 2000,
  query_timeout: process.argv[2] === "no-timeout" ? 0 : 2000,
});
pool.on("error", serve.log).on("connect", client => client.on("error", serve.log));
const db = new Kysely({ dialect: new PostgresDialect({ pool }) });

const insert = (session, number) => session.insertInto("done").values({ number }).execute();

serve({
  add: async number => {
    if (number % 2 === 0) {
      await db.transaction().execute(transaction => insert(transaction, number));
    } else {
      await insert(db, number);
    }
  },
  read: async () => (await db.selectFrom("done").select("number").execute()).map(row => row.number),
});
