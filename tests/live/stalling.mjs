// A NATS server on 127.0.0.1 that stalls in the middle of TLS. It prints its port.
//
//     node tests/live/stalling.mjs            never answers the handshake
//     node tests/live/stalling.mjs close      hangs up during the handshake; `reset` sends a reset
//     node tests/live/stalling.mjs PORT       forwards to a real server; after SIGHUP, it sends only
//                                             the start of each connection's next record
import net from "node:net";

const target = Number(process.argv[2]);
let isStalled = false;

const server = net.createServer((near) => {
  near.on("error", () => {});
  if (!target) {
    near.write('INFO {"tls_required":true,"max_payload":1048576}\r\n');
    if (process.argv[2] === "close") near.on("data", () => near.end());
    if (process.argv[2] === "reset") near.on("data", () => near.resetAndDestroy());
    return;
  }
  const far = net.connect(target, "127.0.0.1").on("error", () => {});
  near.pipe(far);
  far.on("data", (data) => {
    near.write(isStalled ? data.subarray(0, 8) : data);
    if (isStalled) far.pause();
  });
});
server.listen(0, "127.0.0.1", () => console.log(server.address().port));
process.on("SIGHUP", () => (isStalled = true));
setTimeout(() => process.exit(), 600_000);
