// link.js - a run as text: the script and its options, compressed, in the fragment of the address,
// which no server sees; or as a command for a terminal.
async function pass(bytes, stream) {
  return new Uint8Array(await new Response(new Blob([bytes]).stream().pipeThrough(stream))
    .arrayBuffer());
}

// An example that was not changed is only its name.
export async function encode(script, options, example, examples) {
  const same = examples.find((e) => e.script === script && e.options === options);
  if (same) return same.name;
  const text = new TextEncoder().encode(JSON.stringify([script, options, example.name]));
  const bytes = await pass(text, new CompressionStream("deflate-raw"));
  return `~${btoa(Array.from(bytes, (b) => String.fromCharCode(b)).join(""))
    .replace(/\+/g, "-").replace(/\//g, "_").replace(/=/g, "")}`;
}

// The command for a terminal. It writes the script, unless that is a file of the repository.
export function command(script, options, examples) {
  const { path } = examples.find((e) => e.script === script) || {};
  return path ? `./sim test ${path} ${options}\n`
    : `cat >mine.lua <<'END'\n${script.replace(/\n?$/, "\n")}END\n./sim test mine.lua ${options}\n`;
}

// Returns {script, options, example}: the example that the script was made from, or {}. Returns
// nothing if the fragment is neither an example nor a script.
export async function decode(fragment, examples) {
  const named = (name) => examples.find((e) => e.name === name);
  const example = named(fragment);
  if (!fragment.startsWith("~")) return example && { ...example, example };
  try {
    const text = atob(fragment.slice(1).replace(/-/g, "+").replace(/_/g, "/"));
    const bytes = await pass(Uint8Array.from(text, (c) => c.charCodeAt(0)),
      new DecompressionStream("deflate-raw"));
    const [script, options, name] = JSON.parse(new TextDecoder().decode(bytes));
    return { script: String(script), options: String(options), example: named(name) || {} };
  } catch {
    return undefined; // the link is truncated
  }
}
