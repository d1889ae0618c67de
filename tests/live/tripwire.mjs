// Runs a command of ./live through a proxy, and kills a process when the command has sent a text.
//
//     node tripwire.mjs HOST:PORT TEXT COUNT VICTIM COMMAND..
//
// The COUNT-th message with TEXT still reaches NATS. VICTIM is a process id, which is killed before
// that, or "command". The exit status is 0 if the kill took place.
import { spawn } from "node:child_process";
import { once } from "node:events";
import net from "node:net";

const [server, text, count, victim, program, ...words] = process.argv.slice(2);
const [host, port] = server.split(":");
let left = Number(count);

const proxy = net.createServer((client) => {
  const nats = net.connect(Number(port), host);
  for (const socket of [client, nats]) socket.on("error", () => {});
  nats.pipe(client);
  client.on("close", () => nats.end());
  client.on("data", (bytes) => {
    if (bytes.includes(text) && --left === 0) {
      process.kill(victim === "command" ? command.pid : Number(victim), "SIGKILL");
      setTimeout(() => nats.write(bytes), 100); // by then, NATS knows that the victim is gone
      client.removeAllListeners("close");
    } else {
      nats.write(bytes);
    }
  });
});
await once(proxy.listen(0, "127.0.0.1"), "listening");

const command = spawn(program, words, {
  stdio: "inherit",
  env: { ...process.env, NATS_URL: `nats://127.0.0.1:${proxy.address().port}` },
});
await once(command, "exit");
setTimeout(() => process.exit(left > 0 ? 1 : 0), 200);
