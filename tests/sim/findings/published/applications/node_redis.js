// Jobs wait in a set, and a message wakes the worker. The argument names the version of node-redis.
const serve = require("./serve");

const { createClient } = require(process.argv[2]);
const db = createClient({ socket: { host: "db" } }).on("error", serve.log);
const listener = db.duplicate().on("error", serve.log);

function work() {
  db.sUnionStore("done", ["waiting"]).catch(serve.log);
}

async function start() {
  await Promise.all([db.connect(), listener.connect()]);
  await listener.pSubscribe("wake*", work, true);
  work(); // for the messages that it has missed
  listener.on("ready", work);
  db.on("ready", work);
  serve({
    add: async number => {
      await db.multi().sAdd("waiting", String(number)).publish("wake", "up").exec();
    },
    read: async () => (await db.sMembers("done")).map(Number),
  });
}

start();
