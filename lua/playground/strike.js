// strike.js - faults by hand, at the current time of the playback: a click on a node kills it,
// pauses it or cuts it off, and a line drawn between nodes cuts the cluster in two. The button does
// the same for a keyboard.
const LASTS = 5; // seconds
const LAST_CHANCE = 1; // seconds before the end of the load; no fault begins later
const DRAWN = 12; // pixels that a pointer moves before it draws a line

const second = (s) => String(Number(s.toFixed(3)));

// Calls add(fault, during) with a fault such as "kill:n3@4-9", see --faults, and its {from, to} in
// microseconds. `inner` is the object `hearsay` of the page in the frame.
export function createStrike({ h, s, button, onKeys }, frame, inner, add) {
  const page = frame.contentDocument, stage = page.querySelector(".stage");
  const servers = inner.data.nodes.slice(0, inner.data.servers);

  function strike(kind, nodes) {
    // The playback goes on after the load, but the simulator begins no fault then.
    const load = inner.data.run.load_us / 1e6, latest = Math.max(load - LAST_CHANCE, load / 2);
    const from = Math.min(inner.film.moment().t / 1e6, latest), to = from + LASTS;
    add(`${kind}:${nodes.join("+")}@${second(from)}-${second(to)}`,
      { from: from * 1e6, to: to * 1e6 });
  }

  /* --- one node ------------------------------------------------------------------------------ */

  const chosen = h("select", { "aria-label": "Node" }, servers.map((id) => h("option", {}, id)));
  const menu = h("div", { class: "strike", role: "group", "aria-label": "Inject a fault now",
    hidden: true }, chosen, [["Kill", "kill"], ["Pause", "pause"], ["Cut off", "partition"]]
    .map(([text, kind]) => button(text, () => strike(kind, [chosen.value]))));
  const opener = button("Break something", () => open(chosen.value));

  const marks = () => [...stage.querySelectorAll(".node:not(.service)")];
  const nameOf = (mark) => mark.querySelector("title").textContent;
  const centre = (mark) => {
    const box = mark.querySelector(".disc").getBoundingClientRect();
    return { x: (box.left + box.right) / 2, y: (box.top + box.bottom) / 2 };
  };

  function open(id) {
    inner.film.pause();
    chosen.value = id;
    menu.hidden = false;
    const at = centre(marks().find((mark) => nameOf(mark) === id));
    const film = stage.parentNode.getBoundingClientRect();
    const left = Math.min(at.x - film.left, film.width - menu.offsetWidth - 8);
    menu.style.left = `${Math.max(8, left)}px`;
    menu.style.top = `${at.y - film.top + 18}px`;
    chosen.focus({ preventScroll: true });
  }
  chosen.onchange = () => open(chosen.value);
  onKeys(menu, { Escape: () => {
    menu.hidden = true;
    opener.focus({ preventScroll: true });
  } });

  /* --- a line -------------------------------------------------------------------------------- */

  let from, line;

  // The smaller of the two sides of a line through two points.
  function side(a, b) {
    const isLeft = (p) => (b.x - a.x) * (p.y - a.y) > (b.y - a.y) * (p.x - a.x);
    const left = marks().filter((mark) => isLeft(centre(mark)));
    return left.length * 2 <= servers.length ? left : marks().filter((m) => !left.includes(m));
  }
  const point = (e) => ({ x: e.clientX, y: e.clientY });

  stage.onpointerdown = (e) => {
    menu.hidden = true;
    from = point(e);
  };
  stage.onpointermove = (e) => {
    if (!from || !line && Math.hypot(e.clientX - from.x, e.clientY - from.y) < DRAWN) return;
    inner.film.pause();
    const svg = stage.querySelector("svg"), to = svg.getScreenCTM().inverse();
    const [a, b] = [from, point(e)].map((p) => new DOMPoint(p.x, p.y).matrixTransform(to));
    if (!line) {
      line = s("line", { class: "cutting" });
      svg.append(line);
      stage.setPointerCapture(e.pointerId);
    }
    Object.entries({ x1: a.x, y1: a.y, x2: b.x, y2: b.y })
      .forEach((at) => line.setAttribute(...at));
    const apart = side(from, point(e));
    marks().forEach((mark) => mark.classList.toggle("apart", apart.includes(mark)));
  };
  stage.onpointerup = (e) => {
    const mark = e.target.closest?.(".node:not(.service)");
    if (line) {
      const apart = side(from, point(e)).map(nameOf);
      line.remove();
      if (apart.length) strike("partition", apart);
    } else if (mark) {
      open(nameOf(mark));
    }
    from = line = undefined;
  };
  stage.onpointercancel = () => {
    line?.remove();
    from = line = undefined;
  };

  stage.parentNode.append(menu);
  const hint = page.querySelector(".keys");
  hint.before(opener);
  hint.classList.remove("mouse");
  hint.textContent = "Choose a node to break it, or draw a line to partition the cluster.";
}
