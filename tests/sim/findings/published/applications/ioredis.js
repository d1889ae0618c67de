// A counter in Redis. By default ioredis sends a command again after it has reconnected.
const Redis = require("ioredis");
const serve = require("./serve");

const db = new Redis({ host: "db", autoResendUnfulfilledCommands: process.argv[2] !== "no-resend" });
db.on("error", serve.log);

serve({ add: delta => db.incrby("sum", delta), read: async () => Number(await db.get("sum")) });
