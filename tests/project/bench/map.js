// The merges of map.lua with the map of Yjs. Prints their processor seconds as JSON.
//
//     node map.js ENTRIES CHANGES
"use strict";

const Y = require(`${process.cwd()}/vendor/local/bench/node_modules/yjs`);

const [entries, changes] = process.argv.slice(2).map(Number);

function seconds(fn) {
  const before = process.cpuUsage();
  fn();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

function measure() {
  const writer = new Y.Doc(), reader = new Y.Doc(), map = writer.getMap("map"), updates = [];
  writer.transact(() => {
    for (let i = 1; i <= entries; i++) {
      map.set(`key ${i}`, `value ${i}`);
    }
  });
  const state = Y.encodeStateAsUpdate(writer);
  writer.on("update", update => updates.push(update));
  for (let i = 1; i <= changes; i++) {
    map.set(`key ${i * 7919 % entries + 1}`, `other ${i}`);
  }
  const copy = reader.getMap("map");
  const whole = seconds(() => Y.applyUpdate(reader, state));
  const single = seconds(() => updates.forEach(update => Y.applyUpdate(reader, update)));
  if (copy.size !== entries || copy.get(`key ${7919 % entries + 1}`) !== "other 1") {
    throw new Error("the merge is wrong");
  }
  return { whole, single };
}

measure(); // so that the compiler has warmed up
console.log(JSON.stringify(measure()));
