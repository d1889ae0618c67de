// link.js - a run as text: the script and its options, compressed, in the fragment of the address,
// which no server sees; or as a command for a terminal.
//
// A fragment is the name of an example, or `~2.` and then [script, options, example's name] as JSON,
// in zlib's format, in base64url. Format 1 had only `~` in front, and raw deflate without a checksum.
// If the run uses a graph of its own, its text is a fourth item.
const FORMAT = 2;

async function pass(bytes, stream) {
  return new Uint8Array(await new Response(new Blob([bytes]).stream().pipeThrough(stream))
    .arrayBuffer());
}

// An example that was not changed is only its name.
export async function encode(script, options, example, examples, graph) {
  const same = examples.find((e) => e.script === script && e.options === options);
  if (same) return same.name;
  const run = [script, options, example.name, ...graph === undefined ? [] : [graph]];
  const text = new TextEncoder().encode(JSON.stringify(run));
  const bytes = await pass(text, new CompressionStream("deflate"));
  return `~${FORMAT}.${btoa(Array.from(bytes, (b) => String.fromCharCode(b)).join(""))
    .replace(/\+/g, "-").replace(/\//g, "_").replace(/=/g, "")}`;
}

// The command for a terminal. It writes the graph, and the script unless that is a file of the
// repository.
export function command(script, options, examples, graph) {
  const write = (name, text) => `cat >${name} <<'END'\n${text.replace(/\n?$/, "\n")}END\n`;
  const { path } = examples.find((e) => e.script === script) || {};
  return (graph === undefined ? "" : write("graph.lua", graph))
    + (path ? "" : write("mine.lua", script)) + `hearsay test ${path ?? "mine.lua"} ${options}\n`;
}

// Returns {script, options, graph, example}: the example that the script was made from, or {}.
// Returns {problem}, the reason, if it cannot read the fragment.
export async function decode(fragment, examples) {
  const named = (name) => examples.find((e) => e.name === name);
  const example = named(fragment);
  const [, number = "1", data] = /^(?:~|%7E)(?:(\d+)\.)?(.*)$/is.exec(fragment) || [];
  if (example) return { ...example, example };
  if (data === undefined) return { problem: `there is no example "${fragment.slice(0, 40)}"` };
  if (Number(number) < 1 || Number(number) > FORMAT) {
    return { problem: `it has format ${number}, and this page knows formats 1 to ${FORMAT}. `
      + "Open it in a newer playground" };
  }
  const damaged = { problem: "it is cut off or damaged. Ask for the whole link again" };
  try {
    const text = atob(data.replace(/-/g, "+").replace(/_/g, "/"));
    const bytes = await pass(Uint8Array.from(text, (c) => c.charCodeAt(0)),
      new DecompressionStream(Number(number) === 1 ? "deflate-raw" : "deflate"));
    const run = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(bytes));
    const [script, options, name, graph] = Array.isArray(run) ? run : [];
    return typeof script === "string" && typeof options === "string"
      && ["string", "undefined"].includes(typeof graph)
      ? { script, options, graph, example: named(name) || {} } : damaged;
  } catch {
    return damaged;
  }
}
