// runner.js - runs tests in a worker, one at a time. If several wait, only the latest runs.

const PATIENCE_MS = 1500; // how long a test waits for an outdated one, since a new worker is slow

// Reports progress from 0 to 1 to the optional function `step`.
export function createRunner({ worker: source, wasm, files }, step) {
  const url = URL.createObjectURL(new Blob([source], { type: "text/javascript" }));
  const bytes = Uint8Array.from(atob(wasm), (c) => c.charCodeAt(0));
  let worker, running, waiting, timer;

  function start() {
    worker = new Worker(url);
    worker.postMessage({ wasm: bytes, files });
    worker.onmessage = ({ data }) => {
      if (data.part !== undefined) {
        step?.(data.part);
        return;
      }
      const { done } = running;
      if (!data.isShown) { // no page follows
        running = null;
        if (waiting) send(waiting);
      }
      done(data);
    };
  }

  function send({ test, done }) {
    clearTimeout(timer);
    [running, waiting] = [{ done }, null];
    worker.postMessage(test);
  }

  // Runs a test and calls done(results), and perhaps done({page}), see bench.js.
  function run(test, done) {
    if (!running) {
      send({ test, done });
      return;
    }
    if (!waiting) timer = setTimeout(replaceRunning, PATIENCE_MS);
    waiting = { test, done };
  }

  function replaceRunning() {
    const next = waiting;
    stop();
    send(next);
  }

  // Ends the test that runs, even in an endless call of a C function.
  function stop() {
    clearTimeout(timer);
    worker.terminate();
    running = waiting = null;
    start();
  }

  start();
  return { run, stop, isBusy: () => Boolean(running) };
}
