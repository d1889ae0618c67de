// peer_codec.js - prints the CPU seconds that Node.js takes to decode and to encode the JSON of a
// file: node peer_codec.js FILE

const fs = require("node:fs");

const ROUNDS = 2000;

/** @param {() => unknown} work @returns {number} */
function seconds(work) {
  for (let i = 0; i < ROUNDS / 10; i++) work(); // until it is compiled
  const before = process.cpuUsage();
  for (let i = 0; i < ROUNDS; i++) work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6 / ROUNDS;
}

const text = fs.readFileSync(process.argv[2], "utf8");
const value = JSON.parse(text);
const decode = seconds(() => JSON.parse(text));
const encode = seconds(() => JSON.stringify(value));
console.log(JSON.stringify({ decode, encode }));
