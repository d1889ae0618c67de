// TypeORM on a pool of pg with time-outs. It stores even numbers in a transaction, and odd ones with
// one statement. The argument "no-timeout" leaves out pg's query_timeout.
const { DataSource } = require("typeorm");
const serve = require("./serve");

const db = new DataSource({
  type: "postgres",
  connectTimeoutMS: 2000,
  extra: { query_timeout: process.argv[2] === "no-timeout" ? 0 : 2000 },
});

const insert = (session, number) => session.query("insert into done values ($1)", [number]);

db.initialize().then(() => serve({
  add: async number => {
    if (number % 2 === 0) {
      await db.transaction(transaction => insert(transaction, number));
    } else {
      await insert(db, number);
    }
  },
  read: async () => (await db.query("select number from done")).map(row => row.number),
}));
