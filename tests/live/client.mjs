// A client of NATS for reboots.mjs. It connects whenever it has no connection, and takes only
// replies that are one line of JSON.
import net from "node:net";
import readline from "node:readline";

const TIMEOUT_MS = 1500;

export class Client {
  waiting = new Map(); // by inbox
  count = 0;

  constructor(server) {
    this.server = server;
  }

  connect() {
    const socket = net.connect(this.server.port, "127.0.0.1").setNoDelay(true);
    socket.on("close", () => {
      this.socket = undefined;
    });
    socket.write('CONNECT {"verbose":false}\r\nSUB _INBOX.reboots.* 1\r\n');
    let inbox;
    const lines = readline.createInterface({ input: socket, crlfDelay: Infinity });
    lines.on("line", (line) => {
      if (inbox) this.waiting.get(inbox)?.(JSON.parse(line));
      else if (line === "PING") socket.write("PONG\r\n");
      inbox = !inbox && line.startsWith("MSG ") ? line.split(" ")[1] : undefined;
    });
    for (const source of [socket, lines]) source.on("error", () => {});
    return socket;
  }

  // Resolves to the reply, or to an error without a code.
  ask(subject, body) {
    const text = JSON.stringify(body);
    const inbox = `_INBOX.reboots.${this.count++}`;
    this.socket ??= this.connect();
    this.socket.write(`PUB ${subject} ${inbox} ${text.length}\r\n${text}\r\n`);
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.waiting.get(inbox)({ type: "error" }), TIMEOUT_MS);
      this.waiting.set(inbox, (reply) => {
        clearTimeout(timer);
        this.waiting.delete(inbox);
        resolve(reply);
      });
    });
  }
}
