// Stands between a host and NATS, both on 127.0.0.1, so that a test can cut the host off.
//
//     node tests/live/proxy.mjs PORT     prints its own port; SIGHUP cuts, and heals again
import net from "node:net";
import { fileURLToPath } from "node:url";

// Resolves to {port, cut, freeze, heal}. A cut closes the connections; a freeze holds their bytes.
export function startProxy(target) {
  const sockets = new Set();
  let state = "open";
  const server = net.createServer((near) => {
    near.on("error", () => {});
    if (state !== "open") {
      near.destroy();
      return;
    }
    const far = net.connect(target, "127.0.0.1").on("error", () => {});
    for (const [from, to] of [
      [near, far],
      [far, near],
    ]) {
      sockets.add(from.setNoDelay(true));
      from.on("data", (data) => to.write(data));
      from.on("close", () => {
        sockets.delete(from);
        to.destroy();
      });
    }
  });
  const enter = (next, change) => () => {
    state = next;
    sockets.forEach(change);
  };
  return new Promise((resolve) => {
    server.listen(0, "127.0.0.1", () =>
      resolve({
        port: server.address().port,
        cut: enter("cut", (socket) => socket.destroy()),
        freeze: enter("frozen", (socket) => socket.pause()),
        heal: enter("open", (socket) => socket.resume()),
      }),
    );
  });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const proxy = await startProxy(Number(process.argv[2]));
  let isCut = false;
  process.on("SIGHUP", () => {
    isCut = !isCut;
    (isCut ? proxy.cut : proxy.heal)();
  });
  setTimeout(() => process.exit(), 600_000);
  console.log(proxy.port);
}
