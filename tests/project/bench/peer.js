// peer.js - the node that `make bench` compares ours with: the plain Node.js program that a user
// would write instead. It answers all the lines of a chunk of input with one write.
//
//   node peer.js KIND FOLDER
//
// KIND chooses further handlers from peer_kinds.js. Only "sqlite" uses the folder.

const kinds = require("./peer_kinds.js");

const POLLED = 100; // entries of a key in the reply to a poll

/** @typedef {Record<string, any>} Body */

let id = "";
let generated = 0;
const values = new Set();
/** @type {Map<string, [number, unknown][]>} */
const logs = new Map();

/** @type {Record<string, (body: Body) => Body>} */
const handlers = {
  init(body) {
    id = body.node_id;
    return { type: "init_ok" };
  },
  echo: (body) => ({ type: "echo_ok", echo: body.echo }),
  generate: () => ({ type: "generate_ok", id: `${id}-${Date.now()}-${generated++}` }),
  broadcast(body) {
    values.add(body.message);
    return { type: "broadcast_ok" };
  },
  send(body) {
    const log = logs.getOrInsertComputed(body.key, () => []);
    const offset = log.length;
    log.push([offset, body.msg]);
    return { type: "send_ok", offset };
  },
  poll(body) {
    /** @type {Body} */
    const msgs = {};
    for (const key in body.offsets) {
      const from = body.offsets[key];
      msgs[key] = logs.get(key)?.slice(from, from + POLLED);
    }
    return { type: "poll_ok", msgs };
  },
};

const kind = kinds[process.argv[2]]?.(process.argv[3]);
Object.assign(handlers, kind?.handlers);

/** @param {string} line @returns {string} */
function answer(line) {
  const { src, body: request } = JSON.parse(line);
  const body = handlers[request.type](request);
  body.in_reply_to = request.msg_id;
  return JSON.stringify({ src: id, dest: src, body }) + "\n";
}

let unfinished = "";
process.stdin.setEncoding("utf8").on("data", (chunk) => {
  const lines = (unfinished + chunk).split("\n");
  unfinished = lines.pop() ?? "";
  let replies = "";
  kind?.begin?.();
  for (const line of lines) replies += answer(line);
  kind?.commit?.();
  process.stdout.write(replies);
});
