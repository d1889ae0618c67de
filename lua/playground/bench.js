// bench.js - runs the bench, which is WebAssembly, in a worker or in Node.js.
//
// emscripten makes createBench from the core (scripts/playground). `files` are the texts of the Lua
// files by their paths. Calls step(part) with the progress of a run, from 0 to 1. Returns
//
//   - run(test): `script`; `words`, the other arguments of ./sim test; and perhaps `task`, the name
//     of a challenge that it should pass, and `graph`, the text of graph.lua. Returns the results,
//     see lua/playground/init.lua
//   - page(): the page of the last run
async function openBench(createBench, wasmBinary, files, step) {
  const said = [];
  const { FS, callMain } = await createBench({ wasmBinary, noInitialRun: true,
    print: (line) => step(Number(line)), printErr: (line) => said.push(line) });
  for (const [path, text] of Object.entries(files)) {
    FS.mkdirTree(path.slice(0, path.lastIndexOf("/")));
    FS.writeFile(path, text);
  }
  FS.mkdirTree("run/node-logs");
  function call(words, result) {
    said.length = 0;
    if (callMain(words) !== 0) throw new Error(said.join("\n"));
    return FS.readFile(`run/${result}`, { encoding: "utf8" });
  }
  return {
    run({ script, words, task = "", graph = "" }) {
      FS.writeFile("graph.lua", graph);
      FS.writeFile("mine.lua", script);
      return JSON.parse(call([task, "mine.lua", ...words], "results.json"));
    },
    page: () => call([], "report.html"),
  };
}

// In a worker, the first message has `wasm` (gzipped) and `files`, and each other one is a test. The
// worker answers with the results and then, if they have `isShown`, with the page.
if (typeof importScripts === "function") {
  let opened;
  self.onmessage = async ({ data }) => {
    if (data.wasm) {
      const code = new Response(data.wasm).body.pipeThrough(new DecompressionStream("gzip"));
      opened = new Response(code).arrayBuffer().then((wasm) =>
        openBench(createBench, wasm, data.files, (part) => self.postMessage({ part })));
      return;
    }
    try {
      const bench = await opened, results = bench.run(data);
      self.postMessage(results);
      if (results.isShown) self.postMessage({ page: bench.page() });
    } catch (error) {
      self.postMessage({ problem: error.message });
    }
  };
}
