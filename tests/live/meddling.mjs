// A proxy on 127.0.0.1 that knows JetStream's requests. It prints its port.
//
//     node tests/live/meddling.mjs PORT [CODE..]
//
// SIGHUP closes the connections that have used JetStream. Each CODE is the error of one put that
// creates a key of lin-kv.
import net from "node:net";

const [target, ...codes] = process.argv.slice(2);
const CREATION = /(HPUB \S+\.lin-kv\..*Subject-Sequence: )0/s;
/** @type {Set<net.Socket>} */
const requesters = new Set();

const server = net.createServer((near) => {
  const far = net.connect(Number(target), "127.0.0.1");
  near.on("error", () => {}).on("close", () => far.destroy());
  far.on("error", () => {}).on("close", () => near.destroy());
  near.on("data", (data) => {
    if (data.includes("$JS.API")) requesters.add(near);
    far.write(codes.length > 0 ? String(data).replace(CREATION, (_, head) => head + "9") : data);
  });
  far.on("data", (data) => {
    near.write(String(data).replace(/(?<="err_code":)10071/, (code) => codes.shift() ?? code));
  });
});
server.listen(0, "127.0.0.1", () => console.log(server.address().port));
process.on("SIGHUP", () => requesters.forEach((socket) => socket.destroy()));
setTimeout(() => process.exit(), 600_000);
