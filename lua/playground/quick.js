// quick.js - the figures while a slider is dragged. A run repeats exactly, so its figures are
// cached. The other values of the slider run in advance, the nearest first. If runs are slow, a run
// of half the length gives a first answer.
import { createRunner } from "./runner.js";

const LONG_MS = 120;

function firstHalf({ words, ...test }) {
  const at = words.indexOf("--time-limit") + 1;
  return { ...test, words: words.with(at, String(Math.ceil(words[at] / 2))) };
}

const figures = (test) => ({ ...test, words: [...test.words, "--no-report"] });
const key = ({ script, words, graph }) => JSON.stringify([words, script, graph]);

// Calls found(list) with the results of the advance runs, in order, whenever one ends.
export function createQuick(data, found) {
  const asked = createRunner(data), leading = createRunner(data), kept = new Map();
  let ahead = [], place = 0, took = 0;

  // Runs a test, see bench.js, unless it is known, and calls done(results). The results of half a
  // run have `isEstimate`.
  function run(test, done) {
    const known = kept.get(key(test)), at = ahead.findIndex((other) => key(other) === key(test));
    if (at >= 0) place = at;
    if (known) {
      done(known);
      return;
    }
    const isEstimate = took > LONG_MS && test.words.includes("--time-limit");
    asked.run(figures(isEstimate ? firstHalf(test) : test), (results) => {
      done({ ...results, isEstimate });
      lead(ahead, place);
    });
  }

  // Runs tests in advance, working outwards from a place in their list.
  function lead(tests, from) {
    [ahead, place] = [tests, from];
    found(tests.map((test) => kept.get(key(test))).filter(Boolean));
    const far = (test) => Math.abs(ahead.indexOf(test) - place);
    const [test] = ahead.filter((other) => !kept.has(key(other))).sort((a, b) => far(a) - far(b));
    if (!test || asked.isBusy() || leading.isBusy()) return;
    const began = performance.now();
    leading.run(figures(test), (results) => {
      took = performance.now() - began;
      kept.set(key(test), results);
      lead(ahead, place);
    });
  }

  return { run, lead };
}
