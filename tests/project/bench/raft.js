// Durable lin_kv.lua over NATS, or etcd: three nodes on 127.0.0.1, under clients that write.
//
//     node raft.js hearsay|etcd FOLDER CLIENTS..    a line of JSON for each number of clients
//     node raft.js refill FOLDER MEGABYTES          replaces a disk under a state of that size
//
// Each client waits for its reply, and after an error for 100 ms more. The processor time is that
// of all servers: for Hearsay the scripts, their hosts and NATS. etcd is asked through gRPC.
"use strict";

const childProcess = require("child_process");
const fs = require("fs");
const http2 = require("http2");
const net = require("net");
const path = require("path");
const { setTimeout: sleep } = require("timers/promises");

const HOME = "127.0.0.1";
const NODES = [0, 1, 2];
const KEYS = 1000, VALUE = "v".repeat(100), LARGE_VALUE = "v".repeat(50000);
const WARM_UP_MS = 1000, RUN_MS = 4000, TIMEOUT_MS = 5000, BACKOFF_MS = 100, MAX_MS = 900000;

const [mode, folder, ...numbers] = process.argv.slice(2);
const root = process.cwd(), servers = new Set();

function start(name, command, args) {
  const cwd = path.join(folder, name);
  fs.mkdirSync(cwd, { recursive: true });
  const log = fs.openSync(path.join(cwd, "log"), "a");
  const server = childProcess.spawn(command, args, { cwd, stdio: ["ignore", log, log] });
  servers.add(server);
  server.ended = new Promise(done => server.on("exit", done)).then(() => servers.delete(server));
  return server;
}

function family(pid) {
  const children = fs.readdirSync(`/proc/${pid}/task`).flatMap(task =>
    fs.readFileSync(`/proc/${pid}/task/${task}/children`, "utf8").split(" ").filter(Boolean));
  return [pid, ...children.flatMap(family)];
}

function cpuSeconds() {
  let ticks = 0;
  for (const pid of [...servers].flatMap(server => family(server.pid))) {
    const fields = fs.readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1].split(" ");
    ticks += Number(fields[11]) + Number(fields[12]);
  }
  return ticks / 100;
}

async function freePorts(count) {
  const held = Array.from({ length: count }, () => net.createServer());
  await Promise.all(held.map(server => new Promise(done => server.listen(0, HOME, done))));
  const ports = held.map(server => server.address().port);
  await Promise.all(held.map(server => new Promise(done => server.close(done))));
  return ports;
}

async function connect(port) {
  for (;;) {
    const socket = net.connect({ port, host: HOME, noDelay: true });
    if (await new Promise(done => socket.on("connect", () => done(true)).on("error", () => done()))) {
      return socket;
    }
    await sleep(100);
  }
}

// Returns a function that sends a request over NATS, and gives whether it has succeeded.
function natsClient(socket) {
  const waiting = new Map();
  let count = 0, rest = "";
  socket.setEncoding("latin1").write('CONNECT {"verbose":false}\r\nSUB bench.* 1\r\n');
  socket.on("data", text => {
    const lines = (rest + text).split("\r\n");
    rest = lines.pop();
    if (lines.at(-1)?.startsWith("MSG ")) {
      rest = `${lines.pop()}\r\n${rest}`;
    }
    lines.forEach((line, i) => {
      if (line === "PING") {
        socket.write("PONG\r\n");
      } else if (line.startsWith("MSG ")) {
        waiting.get(line.split(" ")[1])?.(JSON.parse(lines[i + 1]).type !== "error");
      }
    });
  });
  return (node, body) => new Promise(done => {
    const inbox = `bench.${++count}`, text = JSON.stringify(body);
    const timer = setTimeout(finish, TIMEOUT_MS, false);
    function finish(isOk) {
      clearTimeout(timer);
      waiting.delete(inbox);
      done(isOk);
    }
    waiting.set(inbox, finish);
    if (!socket.writableCorked) {
      socket.cork();
      process.nextTick(() => socket.uncork());
    }
    socket.write(`PUB hearsay.demo.n${node} ${inbox} ${text.length}\r\n${text}\r\n`);
  });
}

async function startHearsay() {
  const [port] = await freePorts(1);
  start("nats", "nats-server", ["-a", HOME, "-p", port, "-js", "-sd", "data"]);
  const ask = natsClient(await connect(port));
  const startNode = i => start(`n${i}`, `${root}/live`, ["node", "--nats", `nats://${HOME}:${port}`,
    "--nodes", NODES.length, "--id", `n${i}`, "--", `${root}/node`, "--max-memory", 2 ** 31,
    "--data", "{data}", `${root}/challenges/lin_kv.lua`, "durable=true", "window=0"]);
  const hosts = NODES.map(startNode);
  await sleep(2000);
  return { ask, hosts, startNode,
    write: (node, key, value) => ask(node, { type: "write", key, value }) };
}

// A PutRequest of etcd, in the frame of gRPC. The key and the value have less than 128 bytes.
function putRequest(key, value) {
  const fields = `\x0a${String.fromCharCode(key.length)}${key}`
    + `\x12${String.fromCharCode(value.length)}${value}`;
  return Buffer.from(`\0\0\0\0${String.fromCharCode(fields.length)}${fields}`, "latin1");
}

async function startEtcd() {
  const ports = await freePorts(2 * NODES.length), urls = ports.map(p => `http://${HOME}:${p}`);
  const peers = urls.slice(NODES.length), cluster = NODES.map(i => `n${i}=${peers[i]}`).join();
  NODES.forEach(i => start(`n${i}`, "etcd", ["--name", `n${i}`, "--data-dir", "data",
    "--listen-client-urls", urls[i], "--advertise-client-urls", urls[i], "--listen-peer-urls",
    peers[i], "--initial-advertise-peer-urls", peers[i], "--initial-cluster", cluster]));
  const sockets = await Promise.all(NODES.map(i => connect(ports[i])));
  const sessions = NODES.map(i => http2.connect(urls[i], { createConnection: () => sockets[i],
    maxSessionMemory: 1000, peerMaxConcurrentStreams: 10000 }).on("error", () => {}));
  const write = (node, key, value) => new Promise(done => {
    sessions[node].request({ ":method": "POST", ":path": "/etcdserverpb.KV/Put", te: "trailers",
      "content-type": "application/grpc" })
      .on("trailers", trailers => done(trailers["grpc-status"] === "0"))
      .on("error", () => done(false)).on("close", () => done(false))
      .resume().end(putRequest(key, value));
  });
  return { write };
}

// Runs clients until `goesOn` is false. `write` gets the number of a request.
function runClients(count, write, goesOn) {
  const tally = { times: [], errors: 0 };
  let serial = 0;
  tally.ended = Promise.all(Array.from({ length: count }, async () => {
    while (goesOn()) {
      const began = performance.now();
      if (await write(serial++)) {
        tally.times.push(performance.now() - began);
      } else {
        tally.errors++;
        await sleep(BACKOFF_MS);
      }
    }
  }));
  return tally;
}

async function measure(cluster, clients) {
  let isOver = false;
  const tally = runClients(clients, i => cluster.write(i % NODES.length, `k${i % KEYS}`, VALUE),
    () => !isOver);
  await sleep(WARM_UP_MS);
  Object.assign(tally, { times: [], errors: 0 });
  const cpu = cpuSeconds(), began = performance.now();
  await sleep(RUN_MS);
  const times = tally.times.slice().sort((a, b) => a - b);
  console.log(JSON.stringify({ clients, errors: tally.errors, median_ms: times[times.length >> 1],
    rate: 1000 * times.length / (performance.now() - began),
    cpu_us: 1e6 * (cpuSeconds() - cpu) / Math.max(1, times.length) }));
  isOver = true;
  await tally.ended;
}

async function refill(cluster, megabytes) {
  let next = 0, isBack = false;
  await runClients(16, async i => {
    const key = `large ${next++}`;
    while (!await cluster.write(i % NODES.length, key, LARGE_VALUE)) {
      await sleep(BACKOFF_MS);
    }
    return true;
  }, () => next * LARGE_VALUE.length < megabytes * 1e6).ended;
  cluster.hosts[2].kill("SIGINT");
  await cluster.hosts[2].ended;
  fs.rmSync(path.join(folder, "n2"), { recursive: true });
  await sleep(3000); // for an election, if it has led
  const began = performance.now();
  const tally = runClients(8, i => cluster.write(i % 2, `k${i % KEYS}`, VALUE), () => !isBack);
  cluster.startNode(2);
  while (!await cluster.ask(2, { type: "read", key: "large 0" })) {
    await sleep(BACKOFF_MS);
  }
  isBack = true;
  console.log(JSON.stringify({ seconds: (performance.now() - began) / 1000, errors: tally.errors,
    writes: tally.times.length }));
}

async function main() {
  const cluster = await (mode === "etcd" ? startEtcd() : startHearsay());
  for (const node of NODES) {
    while (!await cluster.write(node, "k0", VALUE)) {
      await sleep(BACKOFF_MS);
    }
  }
  for (const number of numbers) {
    await (mode === "refill" ? refill : measure)(cluster, Number(number));
  }
}

async function stop(error) {
  if (error) {
    console.error(error);
  }
  for (const server of [...servers].reverse()) {
    server.kill(mode === "etcd" ? "SIGKILL" : "SIGINT");
    await server.ended;
  }
  process.exit(error ? 1 : 0);
}

process.on("SIGTERM", stop).on("SIGINT", stop);
setTimeout(stop, MAX_MS, "took too long");
main().then(stop, stop);
