// lamport.js - the space-time diagram (Lamport 1978): time to the right, a lane for each node, an
// arrow for each message from when it was sent to when it was received. Zooms, pans and filters.
//
// A window with more than MOST messages shows how busy each node is instead, so the cost does not
// grow with the run. All arrows of a type are one path. Types differ in colour and in their dashes.
hearsay.panel({
  name: "messages", title: "Messages",
  when: (data) => data.messages.length > 0,
  draw(root, data, shared) {
    const { h, s, whole, milliseconds, seconds, frame, shade, bars, responsive, tip,
      button } = shared;
    const { messages } = data;
    const TOP = 16, RIGHT = 10, BOTTOM = 26, LEFT = 64; // pixels around the lanes
    const FIRST = Math.min(250, 25 * data.drawn); // messages that the first window shows, about
    const MOST = 4000, HEADS = 700; // most arrows, and most arrows with heads
    const NEAR = 9; // pixels from an arrow at which the pointer is on it
    const LEAST = 100; // width of the narrowest window, in microseconds
    const COLORS = 7, DASHES = ["", "7 3", "2 3", "9 3 2 3", "4 2", "12 4", "1 2"];
    const begin = Math.min(0, messages[0].sent), end = Math.max(data.end_us, begin + 1000);

    const nameOf = data.nameAt;
    const names = [...data.nodes.slice(0, data.drawn).map((_, i) => nameOf(i)), "clients"]; // lanes
    const lanes = data.nodes.map((_, i) => Math.min(i, data.drawn));

    const types = new Map([...Map.groupBy(messages, (m) => m.type)].map(([name, list]) =>
      [name, { name, all: list.length, between: list.filter((m) => m.isBetweenNodes).length,
        lost: list.filter((m) => m.isLost).length, isOn: true }]));
    // Types between nodes come first, most frequent first: they get distinct colours.
    const order = [...types.values()]
      .sort((a, b) => (b.between > 0) - (a.between > 0) || b.all - a.all);
    order.forEach((type, rank) => {
      type.color = `var(--type-${rank % COLORS + 1})`;
      type.dash = DASHES[(rank + Math.floor(rank / COLORS)) % COLORS];
    });

    // The answers of seq-kv from an old state that made the run invalid.
    const stale = new Set(data.anomalies.filter((item) => item.stale).map(({ stale: at }) =>
      messages.find((m) => m.sent === at.time_us && data.nodes[m.from] === "seq-kv"
        && data.nodes[m.to] === at.node)));

    let t0, t1, width = 0, asked;
    let f; // the frame that was drawn last
    let passing = []; // the messages that pass the filters,
    let shown = []; // and those of them that are drawn as arrows
    let marked = null; // a set of messages to highlight
    let chosen; // the message that the pointer or a key is on

    /* --- the drawing -------------------------------------------------------------------------- */

    const diagram = h("div", { tabindex: "0", role: "application", class: "diagram",
      "aria-label": "Space-time diagram of messages. Plus and minus zoom, the arrow keys pan, Home "
        + "shows the whole run, n and p go from message to message, Escape deselects." });
    const strip = h("div", { class: "strip", "aria-hidden": "true" }); // the whole run
    const status = h("p", { class: "muted status" });
    const place = s("rect", { class: "shown", y: 2, height: 42 }); // of the window in the strip
    const focus = s("path", { class: "chosen" });

    // Where the arrow of a message is, in pixels. It ends halfway if it never arrived. A message
    // within a lane (a node to itself, a client to a client) is level.
    function arrowOf(m) {
      const ax = f.x(m.sent), ay = f.y(lanes[m.from]);
      const bx = f.x(m.until), by = f.y(lanes[m.to]);
      return m.received < Infinity ? [ax, ay, bx, by] : [ax, ay, (ax + bx) / 2, (ay + by) / 2];
    }
    const line = (points) => "M" + points.map((v) => v.toFixed(1)).join(" ");

    function drawArrows() {
      for (const type of order) type.lines = type.heads = "";
      let faded = "", crosses = "";
      for (const m of shown) {
        const type = types.get(m.type), [ax, ay, bx, by] = arrowOf(m);
        if (marked && !marked.has(m)) {
          faded += line([ax, ay, bx, by]);
          continue;
        }
        type.lines += line([ax, ay, bx, by]);
        if (m.isLost) {
          crosses += line([bx - 4, by - 4]) + "l8 8m0 -8l-8 8";
        } else if (shown.length <= HEADS && m.received < Infinity) {
          const angle = Math.atan2(by - ay, bx - ax);
          const corner = (turn) => [bx - 7 * Math.cos(turn), by - 7 * Math.sin(turn)];
          type.heads += line([bx, by, ...corner(angle + 0.4), ...corner(angle - 0.4)]) + "Z";
        }
      }
      const opacity = shown.length > 1500 ? 0.45 : shown.length > 400 ? 0.7 : 0.9;
      f.area.append(s("path", { class: "arrow faded", d: faded }));
      for (const { color, dash, lines, heads } of order) {
        f.area.append(s("path", { class: "arrow", d: lines, stroke: color, opacity,
          "stroke-dasharray": dash }), s("path", { d: heads, fill: color }));
      }
      for (const points of shown.filter((m) => stale.has(m)).map(arrowOf)) {
        f.area.append(s("path", { class: "arrow stale", d: line(points) }),
          s("text", { class: "role wrong", x: points[2] + 6, y: points[3] - 4 }, "stale read"));
      }
      f.area.append(s("path", { class: "arrow lost", d: crosses }), focus);
    }

    // How many messages each node sends and receives in each slice of the window.
    function drawBusy(list, high) {
      const slices = Math.floor((f.right - f.left) / 3), counts = names.map(() =>
        new Array(slices).fill(0));
      const add = (node, t) => {
        const row = counts[lanes[node]], k = Math.floor((t - t0) / (t1 - t0) * slices);
        if (k in row) row[k]++;
      };
      for (const m of list) {
        add(m.from, m.sent);
        add(m.to, m.received);
      }
      const most = Math.max(...counts.flat());
      counts.forEach((row, lane) => {
        const y = (n) => f.y(lane) - n / most * high;
        f.area.append(bars({ ...f, y }, row, (t1 - t0) / slices));
      });
    }

    function draw() {
      if (!width) return;
      const count = names.length - (clientsBox.checked ? 0 : 1);
      const step = Math.max(7, Math.min(110, 520 / (count - 1))), every = Math.ceil(12 / step);
      const list = passing.filter((m) => m.sent <= t1 && m.until >= t0);
      const isBusy = list.length > MOST;
      const struck = data.faults.filter((fault) => fault.from_us < t1 && fault.to_us > t0);
      const texts = struck.slice(0, 3).map((fault) => `${fault.fault}, ${fault.text}`);
      if (struck.length > 3) texts.push(`and ${struck.length - 3} more`);
      status.textContent = `${shared.count(list.length, "message")} from ${seconds(t0)} to `
        + seconds(t1)
        + (isBusy ? ": too many for arrows, so bars show each node's traffic. Zoom in." : ".")
        + (texts.length ? ` Shaded: ${texts.join("; ")}.` : "");
      f = frame({ width, height: TOP + (count - 1) * step + BOTTOM, label: status.textContent,
        margin: [TOP, RIGHT, BOTTOM, LEFT], x: { domain: [t0, t1], format: shared.onAxis },
        y: { domain: [count - 1, 0], values: [...Array(count).keys()],
          format: (lane) => lane % every ? "" : data.roleNames ? shared.cut(names[lane], 9)
            : names[lane] } });
      shade(f, data.faults);
      shown = isBusy ? [] : list;
      if (isBusy) drawBusy(list, Math.min(24, step * 0.8));
      else drawArrows();
      shared.markStory?.(f);
      choose(chosen);
      f.area.style.clipPath = `inset(0 ${RIGHT}px 0 ${LEFT}px) view-box`;
      diagram.replaceChildren(f.svg);
      const left = LEFT + (t0 - begin) / (end - begin) * (width - LEFT - RIGHT);
      place.setAttribute("x", left);
      place.setAttribute("width", Math.max(3, (t1 - t0) / (end - begin) * (width - LEFT - RIGHT)));
      Object.assign(diagram.dataset, { t0, t1, arrows: shown.length });
      for (const [field, t] of [[fromField, t0], [toField, t1]]) {
        if (document.activeElement !== field) field.value = (t / 1e6).toFixed(3);
      }
    }
    // Draws once in the next frame, however many events ask for it.
    function ask() {
      cancelAnimationFrame(asked);
      asked = requestAnimationFrame(draw);
    }

    function drawStrip() {
      const slice = (end - begin) / 400, counts = new Array(400).fill(0);
      for (const m of passing) counts[Math.min(399, Math.floor((m.sent - begin) / slice))]++;
      const all = frame({ width, height: 46, margin: [6, RIGHT, 4, LEFT],
        x: { domain: [begin, end] }, y: { domain: [0, Math.max(1, ...counts)], values: [] },
        label: "Messages sent in the whole run" });
      shade(all, data.faults);
      all.area.append(bars(all, counts, slice, "third"), place);
      strip.replaceChildren(all.svg);
    }

    function show(from, to) {
      const span = Math.min(end - begin, Math.max(LEAST, to - from));
      t0 = Math.min(end - span, Math.max(begin, from));
      t1 = t0 + span;
      ask();
    }
    const pan = (part) => show(t0 + (t1 - t0) * part, t1 + (t1 - t0) * part);
    const zoom = (factor, around = (t0 + t1) / 2) =>
      show(around - (around - t0) * factor, around + (t1 - around) * factor);

    /* --- pointer and keys --------------------------------------------------------------------- */

    // The message whose arrow is nearest to a point, if it is near.
    function nearest({ x, y }) {
      let best, least = NEAR;
      for (const m of shown) {
        const [ax, ay, bx, by] = arrowOf(m), dx = bx - ax, dy = by - ay;
        const part = ((x - ax) * dx + (y - ay) * dy) / (dx * dx + dy * dy || 1);
        const k = Math.max(0, Math.min(1, part));
        const far = Math.hypot(ax + k * dx - x, ay + k * dy - y);
        if (far < least) { least = far; best = m; }
      }
      return best;
    }

    function lines(m) {
      const [from, to] = [nameOf(m.from), nameOf(m.to)];
      const at = m.received, took = milliseconds((at - m.sent) / 1000);
      const fate = at < Infinity ? `received ${seconds(at, 6)}, after ${took} ms`
        : m.drop ?? "had not arrived by the end";
      return [`${m.type}: ${from} to ${to}`, `sent ${seconds(m.sent, 6)}, ${fate}`
        + (m.isTwice ? "; it was delivered twice" : ""), shared.bodyText(m)].filter(Boolean);
    }

    // Highlights a message, or none. With x and y it shows a tooltip there.
    function choose(m, x, y) {
      chosen = m;
      diagram.dataset.chosen = m?.index ?? -1;
      focus.setAttribute("d", m ? line(arrowOf(m)) : "");
      if (!m) return tip.hide();
      if (x) tip.show(x, y, lines(m).map((text, k) => h("div", { class: k > 0 && "muted" }, text)));
    }

    const pointers = new Map();
    const spot = (e) => {
      const box = diagram.getBoundingClientRect();
      return { x: e.clientX - box.left, y: e.clientY - box.top };
    };
    diagram.onpointerdown = (e) => {
      const p = spot(e);
      diagram.setPointerCapture(e.pointerId);
      pointers.set(e.pointerId, p);
      if (p.x < LEFT) isolate(Math.round(f.y.invert(p.y)));
      else choose(nearest(p), e.clientX, e.clientY); // touch has no hover
    };
    diagram.onpointermove = (e) => {
      const p = spot(e), old = pointers.get(e.pointerId);
      if (!old) return choose(p.x < LEFT ? null : nearest(p), e.clientX, e.clientY);
      const apart = () => {
        const [a, b] = [...pointers.values()];
        return Math.max(8, Math.abs(a.x - b.x));
      };
      const before = pointers.size > 1 && apart();
      pointers.set(e.pointerId, p);
      if (before) zoom(before / apart(), f.x.invert(p.x));
      else if (p.x !== old.x) pan((old.x - p.x) / (f.right - f.left));
    };
    diagram.onpointerup = diagram.onpointercancel = (e) => pointers.delete(e.pointerId);
    // The wheel scrolls the page unless the diagram has the focus, or Ctrl is held (as in a pinch
    // on a touchpad).
    diagram.addEventListener("wheel", (e) => {
      if (!e.ctrlKey && !e.metaKey && document.activeElement !== diagram) return;
      e.preventDefault();
      if (Math.abs(e.deltaX) > Math.abs(e.deltaY)) pan(e.deltaX / width);
      else zoom(Math.exp(Math.max(-60, Math.min(60, e.deltaY)) * (e.ctrlKey ? 0.01 : 0.003)),
        f.x.invert(spot(e).x));
    }, { passive: false });
    strip.onpointerdown = strip.onpointermove = (e) => {
      if (!e.buttons) return;
      strip.setPointerCapture(e.pointerId);
      const x = e.clientX - strip.getBoundingClientRect().left - LEFT;
      const middle = begin + x / (width - LEFT - RIGHT) * (end - begin);
      show(middle - (t1 - t0) / 2, middle + (t1 - t0) / 2);
    };

    // The next message that passes, from the one chosen or the left end of the window.
    function step(direction) {
      const first = passing.findIndex((m) => m.sent >= t0);
      const at = chosen ? passing.indexOf(chosen) + direction : first;
      const m = passing[at];
      if (!m) return shared.say("no more messages");
      if (m.sent < t0 || m.sent > t1) pan((m.sent - (t0 + t1) / 2) / (t1 - t0));
      pointAt(m);
    }
    function pointAt(m) {
      draw();
      const box = diagram.getBoundingClientRect();
      choose(m, box.left + f.x(m.sent), box.top + f.y(lanes[m.from]));
      shared.say(lines(m).join(", "));
    }
    shared.onKeys(diagram, { "+": () => zoom(0.7), "=": () => zoom(0.7), "-": () => zoom(1 / 0.7),
      ArrowLeft: () => pan(-0.2), ArrowRight: () => pan(0.2), PageUp: () => pan(-1),
      PageDown: () => pan(1), Home: () => show(begin, end), n: () => step(1), p: () => step(-1),
      Escape: () => choose() });
    diagram.onblur = () => choose();

    /* --- filters ------------------------------------------------------------------------------ */

    function refilter() {
      const node = Number(nodeChoice.value);
      if (node === data.drawn) clientsBox.checked = true; // show the chosen lane
      const hasClients = clientsBox.checked;
      passing = (hasClients ? messages : data.between).filter((m) => types.get(m.type).isOn
        && (node < 0 || lanes[m.from] === node || lanes[m.to] === node));
      order.forEach((type, rank) => {
        typeButtons[rank].hidden = !hasClients && !type.between;
        typeButtons[rank].setAttribute("aria-pressed", String(type.isOn));
      });
      choose();
      if (width) drawStrip();
      ask();
    }
    // A click isolates a type, or brings all back; with shift it adds or takes away one.
    function pick(type, isMore) {
      const isAlone = order.every((other) => other.isOn === (other === type));
      if (isMore) type.isOn = !type.isOn;
      else order.forEach((other) => { other.isOn = isAlone || other === type; });
      refilter();
    }
    const typeButtons = order.map((type) => button([
      s("svg", { viewBox: "0 0 26 10", "aria-hidden": "true" }, s("path", { d: "M0 5H26",
        stroke: type.color, "stroke-dasharray": type.dash })),
      type.name, " ", h("span", { class: "muted" }, whole(type.all)),
    ], (e) => pick(type, e.shiftKey), { class: "type", "data-type": type.name }));
    const nodeChoice = h("select", { "aria-label": "Messages of node", onchange: refilter },
      h("option", { value: -1 }, "all nodes"),
      names.map((name, lane) => h("option", { value: lane }, name)));
    function isolate(lane) {
      nodeChoice.value = Number(nodeChoice.value) === lane ? -1 : lane;
      refilter();
    }
    const clientsBox = h("input", { type: "checkbox", onchange: refilter,
      checked: order[0].between === 0 });
    const timeField = (label, apply) => h("input", { type: "number", step: "any", class: "moment",
      "aria-label": label, onchange: (e) => {
        if (e.target.value !== "") apply(e.target.value * 1e6);
      } });
    const fromField = timeField("From, in seconds", (us) => show(us, Math.max(us + LEAST, t1)));
    const toField = timeField("To, in seconds", (us) => show(Math.min(t0, us - LEAST), us));

    const markLabel = h("span", { class: "marked", hidden: true });
    // Highlights the messages that carried a value. Without a value it clears the highlight.
    function mark(value) {
      const found = shared.spreads(data).values.find((entry) => entry.value === value);
      marked = found && new Set(found.carriers);
      markLabel.hidden = !found;
      markLabel.replaceChildren(`value ${value} `, button("clear highlight", () => mark()));
      ask();
    }
    // For other panels: shows a window, and the messages of a value if there is one. A window with
    // too many messages for arrows ends earlier.
    shared.showMessages = (from, to, value) => {
      mark(value);
      const firstTooMany = passing.filter((m) => m.until >= from)[MOST];
      show(from, Math.min(to, (firstTooMany?.sent ?? Infinity) - 1));
      root.closest("section").scrollIntoView({ block: "start" });
      diagram.focus({ preventScroll: true });
    };
    // The same around one message, which it selects whatever the filters were.
    shared.showMessage = (m, value) => {
      const margin = Math.max(LEAST, m.until - m.sent);
      types.get(m.type).isOn = true;
      nodeChoice.value = -1;
      refilter();
      shared.showMessages(m.sent - margin, m.until + margin, value);
      marked?.add(m);
      pointAt(m);
    };

    // Saves the drawing as a picture, in the light theme.
    async function save() {
      const copy = f.svg.cloneNode(true), image = new Image();
      copy.append(document.querySelector("style").cloneNode(true));
      copy.dataset.theme = "light";
      image.src = "data:image/svg+xml," + encodeURIComponent(
        new XMLSerializer().serializeToString(copy));
      await image.decode();
      const { width: w, height: high } = f.svg.viewBox.baseVal;
      const paper = h("canvas", { width: 2 * w, height: 2 * high }), g = paper.getContext("2d");
      g.fillStyle = "white";
      g.fillRect(0, 0, 2 * w, 2 * high);
      g.drawImage(image, 0, 0, 2 * w, 2 * high);
      h("a", { href: paper.toDataURL(), download: "messages.png" }).click();
    }

    /* --- the same in words -------------------------------------------------------------------- */

    function tables() {
      const PAIRS = 50, pairs = Map.groupBy(data.between, (m) => m.from * 65536 + m.to);
      const busiest = [...pairs].sort((a, b) => b[1].length - a[1].length || a[0] - b[0]);
      return h("details", {}, h("summary", {}, "Messages by type and by pair of nodes"),
        shared.table(["Type", "Messages", "Between nodes", "Lost"], order.map((type) =>
          [type.name, whole(type.all), whole(type.between), whole(type.lost)]),
        "Messages by type"),
        busiest.length > 0 && [h("h3", {}, busiest.length > PAIRS
          ? `The ${PAIRS} busiest of ${whole(busiest.length)} pairs` : "Pairs of nodes"),
        shared.table(["From", "To", "Messages"],
          busiest.slice(0, PAIRS).map(([, list]) => [nameOf(list[0].from),
            nameOf(list[0].to), whole(list.length)]), "Messages by pair of nodes", [0, 1])]);
    }

    const lost = order.reduce((sum, type) => sum + type.lost, 0);
    const waiting = messages.filter((m) => m.received === Infinity).length - lost;
    const missing = [lost && `${whole(lost)} lost (×)`,
      waiting && `${whole(waiting)} had not arrived by the end`].filter(Boolean);
    root.append(h("div", { class: "messages" },
      h("p", {}, `${whole(messages.length)} messages`,
        `; ${missing.join(", and ") || "all arrived"}.`),
      h("div", { class: "controls types", role: "group", "aria-label": "Types" }, typeButtons),
      h("div", { class: "controls" }, nodeChoice,
        h("label", { class: "muted" }, clientsBox, " clients"), fromField,
        h("span", { class: "muted" }, "to"), toField, h("span", { class: "muted" }, "s"),
        button("+", () => zoom(0.5), { "aria-label": "Zoom in" }),
        button("−", () => zoom(2), { "aria-label": "Zoom out" }),
        button("whole run", () => show(begin, end)), button("PNG", save), markLabel),
      h("figure", {}, strip, diagram), status,
      h("p", { class: "muted hint no-print mouse" }, "Click a type or a node to see it alone; "
        + "shift-click to add types. Drag to pan. After a click on the diagram, scroll to zoom. "
        + "Keys: + − zoom, ← → pan, Home for the whole run, n and p step through messages."),
      h("p", { class: "muted hint no-print touch" }, "Tap a type or a node to see it alone, and an "
        + "arrow to read its message. One finger pans, two zoom."),
      tables()));
    refilter();
    show(0, passing.filter((m) => m.sent >= 0)[FIRST]?.sent ?? end);
    responsive(diagram, (w) => { width = w; drawStrip(); draw(); });
  },
});
