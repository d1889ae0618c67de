// Broadcast in Node.js. Unacknowledged values go out again every second.
"use strict";
const seen = new Set(), pending = new Map();
let me, peers = [];

function send(dest, body) {
  console.log(JSON.stringify({ src: me, dest, body }));
}

function learn(src, message) {
  if (seen.has(message)) return;
  seen.add(message);
  for (const peer of peers.filter((id) => id !== src)) {
    pending.set(`${peer} ${message}`, [peer, { type: "gossip", message }]);
    send(peer, { type: "gossip", message });
  }
}

setInterval(() => pending.forEach((owed) => send(...owed)), 1000 + Math.random() * 100);

require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
  const { src, body } = JSON.parse(line);
  const reply = { type: `${body.type}_ok`, in_reply_to: body.msg_id };
  if (body.type === "init") me = body.node_id;
  else if (body.type === "topology") peers = body.topology[me];
  else if (body.type === "read") reply.messages = [...seen].sort(() => Math.random() - 0.5);
  else if (body.type === "gossip_ok") return void pending.delete(`${src} ${body.message}`);
  else learn(src, body.message);
  send(src, body.type === "gossip" ? { type: "gossip_ok", message: body.message } : reply);
});
