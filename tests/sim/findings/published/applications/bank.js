// Transfers between accounts in PostgreSQL. The argument chooses the library.
const serve = require("./serve");

function newPool({ handlesErrors }) {
  const { Pool } = require("pg");
  const pool = new Pool({ max: 3, query_timeout: 1000, connectionTimeoutMillis: 2000 });
  if (handlesErrors) {
    pool.on("error", serve.log).on("connect", client => client.on("error", serve.log));
  }
  return pool;
}

function withPool(pool) {
  async function transaction(work) {
    const client = await pool.connect();
    try {
      await client.query("begin");
      await work(text => client.query(text));
      await client.query("commit");
      client.release();
    } catch (error) {
      client.release(error);
      throw error;
    }
  }
  return { transaction, query: async text => (await pool.query(text)).rows };
}

function withDrizzle() {
  const pool = newPool({ handlesErrors: true });
  const db = require("drizzle-orm/node-postgres").drizzle(pool);
  return {
    transaction: work => db.transaction(tx => work(text => tx.execute(text))),
    query: withPool(pool).query,
  };
}

function withPostgresJs() {
  const connection = { idle_in_transaction_session_timeout: 1000 };
  const sql = require("postgres")({ max: 3, connection });
  return {
    transaction: work => sql.begin(tx => work(text => tx.unsafe(text))),
    query: text => sql.unsafe(text),
  };
}

function withKnex(name) {
  const knex = require(name)({
    client: "pg", connection: { host: "db", user: "postgres" },
    pool: { min: 0, max: 3 }, acquireConnectionTimeout: 2000,
  });
  return {
    transaction: work => knex.transaction(tx => work(text => tx.raw(text))),
    query: async text => (await knex.raw(text)).rows,
  };
}

const LIBRARIES = {
  "pg": () => withPool(newPool({ handlesErrors: true })),
  "pg-without-handlers": () => withPool(newPool({ handlesErrors: false })),
  "drizzle": withDrizzle,
  "postgres.js": withPostgresJs,
};
const db = (LIBRARIES[process.argv[2]] || withKnex)(process.argv[2]);

serve({
  read: async () => (await db.query("select sum(balance)::int as total from accounts"))[0].total,
  transfer: (from, to, amount) => db.transaction(async run => {
    await run(`update accounts set balance = balance - ${amount} where id = ${from}`);
    await new Promise(done => setTimeout(done, 20)); // a call to another service
    await run(`update accounts set balance = balance + ${amount} where id = ${to}`);
  }),
});
