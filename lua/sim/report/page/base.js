// base.js - what all panels share: elements, numbers, the theme, and the order of the page.
//
// A panel is {name, title, when(data), draw(root, data, shared)}: `draw` fills a section of the
// page, once; `when`, which may be missing, says whether the page has it; a title may be a function
// of the data. isOnFirstScreen(data), and after it isFirst(data), move a panel to the front.
// `shared` is `hearsay` itself. Texts become text nodes, never HTML.
const hearsay = (() => {
  const panels = [];
  const SVG = "http://www.w3.org/2000/svg";

  function fill(element, attributes, children) {
    for (const [name, value] of Object.entries(attributes || {})) {
      if (value === undefined || value === null || value === false) continue;
      if (name.startsWith("on")) element.addEventListener(name.slice(2), value);
      else element.setAttribute(name, value === true ? "" : value);
    }
    element.append(...children.flat(3).filter((c) => c !== undefined && c !== null && c !== false));
    return element;
  }

  // An HTML element: h("p", {class: "muted", onclick: f}, "text", child, ..).
  const h = (tag, attributes, ...children) =>
    fill(document.createElement(tag), attributes, children);
  // An SVG element, the same way.
  const s = (tag, attributes, ...children) =>
    fill(document.createElementNS(SVG, tag), attributes, children);
  const button = (text, onclick, attributes) =>
    h("button", { type: "button", onclick, ...attributes }, text);

  // Numbers as the screen shows them, see sim.base.format.
  const whole = (n) => Math.round(n).toLocaleString("en-US");
  const ratio = (x) => x === 0 || x >= 10 ? x.toFixed(1) : x >= 0.1 ? x.toFixed(2) : x.toFixed(4);
  const milliseconds = (ms) => ms >= 100 || Number.isInteger(ms) ? whole(ms)
    : ms >= 1 ? ms.toFixed(1) : ms.toFixed(2);
  const seconds = (us, digits = 3) => `${(us / 1e6).toFixed(digits)} s`;
  const sizeText = (bytes) => { // in three digits
    const units = ["B", "kB", "MB", "GB", "TB", "PB"];
    let at = 0;
    for (; bytes >= 999.5 && at < units.length - 1; at++) bytes /= 1000;
    return `${bytes.toFixed(at === 0 || bytes >= 99.95 ? 0 : bytes >= 9.995 ? 1 : 2)} ${units[at]}`;
  };
  const count = (n, noun) => `${whole(n)} ${n === 1 ? noun : noun + "s"}`;
  const cut = (text, most) => text.length > most ? text.slice(0, most - 1) + "…" : text;

  // The name that readers see for the `unit` of a run's figures, as in sim.options.challenges.
  const latencyName = (unit) =>
    ({ "stable everywhere": "stable latency", answer: "reply time" }[unit] ?? unit);

  // The tone and the sign of each mark of a verdict.
  const MARKS = { VALID: ["good", "✔"], INVALID: ["bad", "✘"], UNKNOWN: ["unknown", "?"],
    DEFECT: ["unknown", "!"], DOUBT: ["unknown", "!"] };

  const THEMES = ["auto", "light", "dark"]; // see page.css
  function themeButton() {
    let at = Math.max(0, THEMES.indexOf(document.documentElement.dataset.theme ?? ""));
    return button(`Theme: ${THEMES[at]}`, (e) => {
      at = (at + 1) % THEMES.length;
      document.documentElement.dataset.theme = THEMES[at];
      e.target.textContent = `Theme: ${THEMES[at]}`;
    }, { class: "theme" });
  }

  // Announces a text to screen readers.
  const say = (text) => { document.getElementById("said").textContent = text; };

  // Calls draw(width) now and whenever an element changes width. Returns a function that redraws.
  function responsive(element, draw) {
    let last = 0;
    const look = () => {
      const width = Math.round(element.clientWidth);
      if (width > 0 && width !== last) { last = width; draw(width); }
    };
    look();
    new ResizeObserver(look).observe(element);
    return () => draw(last);
  }

  // A table: headings and rows of texts; `texts` names the columns that are words, from 0.
  function table(headings, rows, caption, texts = [0]) {
    const kind = (i) => ({ class: texts.includes(i) ? "text" : undefined });
    return h("div", { class: "scroll" }, h("table", {},
      caption && h("caption", { class: "unseen" }, caption),
      h("thead", {}, h("tr", {}, headings.map((t, i) => h("th", { scope: "col", ...kind(i) }, t)))),
      h("tbody", {}, rows.map((row) => h("tr", {}, row.map((t, i) => h("td", kind(i), t)))))));
  }

  // A group of buttons with one selected. Calls choose(i) on a click.
  function choice(label, names, pressed, choose) {
    const buttons = names.map((name, i) => button(name, () => {
      buttons.forEach((b, k) => b.setAttribute("aria-pressed", String(k === i)));
      choose(i);
    }, { "aria-pressed": String(i === pressed) }));
    return h("div", { class: "controls", role: "group", "aria-label": label }, buttons);
  }

  // Calls keys[name]() when an element has the focus and a key of that name is pressed.
  function onKeys(element, keys) {
    element.addEventListener("keydown", (e) => {
      if (!keys[e.key] || e.ctrlKey || e.metaKey || e.altKey) return;
      e.preventDefault();
      keys[e.key]();
    });
  }

  const panel = (p) => panels.push(p);

  function start() {
    const main = document.getElementById("page");
    const text = (id) => document.getElementById(id).textContent;
    const data = hearsay.data = JSON.parse(text("data"));
    if (hearsay.prepare) hearsay.prepare(data, text("journal"));
    main.replaceChildren();
    const rank = (p) => p.isOnFirstScreen?.(data) ? 0 : p.isFirst?.(data) ? 1 : 2;
    const shown = panels.filter((p) => !p.when || p.when(data)).sort((a, b) => rank(a) - rank(b));
    // The verdict is followed by two panels side by side, see overview.css.
    main.classList.toggle("two-halves", shown.filter((p) => rank(p) === 0).length === 3);
    for (const p of shown) {
      const root = h("div", { class: "panel" });
      const title = typeof p.title === "function" ? p.title(data) : p.title;
      main.append(h("section", { id: p.name, "aria-label": title },
        p.bare ? null : h("header", {}, h("h2", {}, title)), root));
      try {
        p.draw(root, data, hearsay);
      } catch (error) { // the other panels are still drawn
        root.append(h("p", { class: "muted" }, `This part could not be drawn: ${error.message}`));
        console.error(p.name, error);
      }
    }
    // Links to the parts of a long page.
    const parts = [...main.querySelectorAll("section:not(:has(section))")];
    if (parts.length > 2) {
      main.prepend(h("nav", { class: "no-print", "aria-label": "Sections" },
        parts.map((part) => h("a", { href: `#${part.id}` }, part.ariaLabel))));
    }
    // Responsive plots are drawn in the first frame after the layout.
    requestAnimationFrame(() => requestAnimationFrame(() => {
      document.documentElement.dataset.ready = "true";
    }));
  }

  return { h, s, button, whole, ratio, milliseconds, seconds, sizeText, count, cut, themeButton,
    latencyName, MARKS, say, responsive, table, choice, onKeys, panel, start };
})();
