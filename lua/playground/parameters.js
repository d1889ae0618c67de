// parameters.js - the numbers in the table that a script gives to node.parameters, as sliders. A
// slider changes the text of the script, so the editor always shows what runs.
import { onlyCode } from "./lua_text.js";

const TABLE = /node\.parameters\(\s*(?:\{|[\w.]*?(\w+)\s*,)/;
const NUMBER = /(\w+)\s*=\s*(\d*\.?\d+)(?=\s*[,;}])/g;

// The text of a table from `start`, which follows its opening brace, up to its closing brace. Tables
// inside it are blanked, since their fields are not parameters.
function ownFields(code, start) {
  let fields = "", depth = 0;
  for (let at = start; at < code.length && depth >= 0; at++) {
    if (code[at] === "{") depth++;
    fields += depth > 0 ? "?" : code[at];
    if (code[at] === "}") depth--;
  }
  return fields;
}

// Finds the numbers: {name, value, from, to (the places of the digits), help (the comment behind)}.
export function findParameters(script) {
  const code = onlyCode(script), call = TABLE.exec(code);
  if (!call) return [];
  const named = call[1] && new RegExp(`\\b${call[1]}\\s*=\\s*\\{`).exec(code);
  if (call[1] && !named) return [];
  const start = named ? named.index + named[0].length : call.index + call[0].length;
  // If a name comes twice, Lua takes the last value.
  const byName = new Map([...ownFields(code, start).matchAll(NUMBER)].map((m) => [m[1], m]));
  return [...byName.values()].map((m) => {
    const to = start + m.index + m[0].length;
    const [, help = ""] = /^[^\n]*?--\s*([^\n]*)/.exec(script.slice(to)) || [];
    return { name: m[1], value: Number(m[2]), from: to - m[2].length, to, help };
  });
}

const STEPS = 48;

// The values of a slider around a first one: whole numbers, or steps of equal ratio from a
// sixteenth to four times as much.
function valuesAround(first) {
  const count = Number.isInteger(first) && first > 2 ? Math.min(4 * first, 200) : STEPS + 1;
  return Array.from({ length: count }, (_, i) => count !== STEPS + 1 ? i + 1
    : first === 0 ? i / 20 : Number((first / 16 * 64 ** (i / STEPS)).toPrecision(2)));
}

// The sliders in an element. Calls change(parameter, value) while one is dragged.
export function createSliders({ h }, root, change) {
  const rows = new Map(); // by name

  function createRow(parameter) {
    const values = valuesAround(parameter.value);
    const row = { values, shown: h("output", {}), help: h("small", { class: "muted" }) };
    row.input = h("input", { type: "range", min: 0, max: values.length - 1, step: 1,
      "aria-label": parameter.name,
      oninput: () => change(row.parameter, values[row.input.value]) });
    row.element = h("label", { class: "slider" }, h("code", {}, parameter.name), row.input,
      row.shown, row.help);
    return row;
  }

  // Shows the parameters of a script; `isOther` is whether it is another script than before.
  function show(parameters, isOther) {
    if (isOther) rows.clear();
    const elements = parameters.map((parameter) => {
      const { name, value, help } = parameter;
      if (!rows.has(name)) rows.set(name, createRow(parameter));
      const row = rows.get(name);
      row.parameter = parameter;
      row.shown.textContent = value;
      row.help.textContent = help;
      const place = row.values.findIndex((v) => v >= value);
      row.input.value = place < 0 ? row.values.length : place;
      row.input.setAttribute("aria-valuetext", value);
      return row.element;
    });
    // Replacing an element would end a drag.
    if (elements.length !== root.children.length
      || elements.some((element, i) => element !== root.children[i])) {
      root.replaceChildren(...elements);
    }
  }
  return { show, values: (name) => rows.get(name).values };
}
