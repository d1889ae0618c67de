// bench.js - runs tests with the bench of the playground in Node.js, and prints their fingerprints.
//
// Its argument is JSON: a list of [script, [argument, ..]].
const fs = require("fs");
const path = require("path");

const root = path.resolve(__dirname, "../../..");
const read = (name, encoding = "utf8") => fs.readFileSync(path.join(root, name), encoding);
const files = (folder) => fs.readdirSync(path.join(root, folder), { withFileTypes: true })
  .flatMap((entry) => entry.isDirectory() ? files(`${folder}/${entry.name}`)
    : [[`${folder}/${entry.name}`, read(`${folder}/${entry.name}`)]]);

const openBench = new Function(`${read("lua/playground/bench.js")}\nreturn openBench`)();
openBench(require(`${root}/build/playground/core.js`), read("build/playground/core.wasm", null),
  Object.fromEntries(files("lua")), () => {}).then((bench) => {
  const tests = JSON.parse(process.argv[2]);
  console.log(JSON.stringify(tests.map(([script, words]) =>
    bench.run({ script: read(script), words: [...words, "--no-report"] }).fingerprint)));
});
