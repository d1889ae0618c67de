// plot.js - scales, axes, fault windows and the cursor that all plots over time share.
//
// Thousands of dots are one path: a move and a line of length 0 each, with round ends.
(() => {
  const { h, s } = hearsay;

  // A scale from a domain to pixels: call it, or its invert; ticks(n) are about n round numbers.
  function linear([d0, d1], [r0, r1]) {
    const span = d1 - d0 || 1;
    const scale = (v) => r0 + (v - d0) / span * (r1 - r0);
    scale.invert = (px) => d0 + (px - r0) / (r1 - r0) * span;
    scale.ticks = (n) => {
      const raw = span / Math.max(1, n);
      const unit = 10 ** Math.floor(Math.log10(raw));
      const step = unit * [1, 2, 5, 10].find((m) => m * unit >= raw * 0.999);
      const list = [];
      for (let k = Math.ceil(d0 / step - 1e-9); k * step <= d1 + step * 1e-9; k++) {
        list.push(Number((k * step).toPrecision(12)));
      }
      return list;
    };
    return scale;
  }
  const ZERO = 22; // pixels between the place of 0 and where the powers of ten begin

  // The same over powers of ten, without ticks; both ends of the domain are above 0.
  function log([d0, d1], [r0, r1]) {
    const inner = linear([Math.log10(d0), Math.log10(d1)], [r0, r1]);
    return (v) => v > 0 ? inner(Math.log10(v)) : r0 - Math.sign(r1 - r0) * ZERO;
  }

  // A logarithmic axis that covers some figures. Its ticks are at 1, 2 and 5 times a power of ten,
  // or only at the powers if the range is wide.
  function powers(figures) {
    const above = figures.filter((v) => v > 0), hasZero = above.length < figures.length;
    const [low, high] = above.length ? [Math.min(...above), Math.max(...above)] : [1, 10];
    const a = low / 1.35, b = Math.max(high, low * 3) * 1.35, values = hasZero ? [0] : [];
    for (let e = Math.floor(Math.log10(a)); e <= Math.log10(b); e++) {
      for (const m of Math.log10(b / a) > 2.2 ? [1] : [1, 2, 5]) {
        const v = Number((m * 10 ** e).toPrecision(3));
        if (v >= a && v <= b) values.push(v);
      }
    }
    return { kind: "log", domain: [a, b], hasZero, values,
      format: (v) => v >= 1 ? v.toLocaleString("en-US") : String(v) };
  }

  // A round number at or above a value: where an axis ends.
  function roundUp(v) {
    if (!(v > 0)) return 1;
    const unit = 10 ** Math.floor(Math.log10(v));
    return unit * [1, 1.2, 1.5, 2, 2.5, 3, 4, 5, 6, 8, 10].find((m) => m * unit >= v * 0.9999);
  }

  // The ticks of an axis: as many as there is room for, or fewer if two would have the same label.
  function ticksOf(axis, scale, room) {
    if (axis.values) return axis.values;
    for (let n = axis.ticks || Math.max(2, room); ; n /= 1.5) {
      const ticks = scale.ticks(n);
      if (n <= 1 || new Set(ticks.map((t) => axis.format(t))).size === ticks.length) return ticks;
    }
  }

  // A frame: an SVG with axes. `x` and `y` are {domain, kind ("log"), hasZero (for a log), ticks,
  // values, format}; `margin` is [top, right, bottom, left]. Returns {svg, x, y, area, back, front,
  // top, right, bottom, left, start}: x and y are scales, marks go into the group area, and start
  // is where the domain of x begins.
  function frame({ width, height, x, y, margin = [8, 12, 24, 48], label }) {
    const [besideX, besideY] = [x, y].map((axis) => axis?.hasZero ? ZERO : 0);
    const [top, right] = margin, bottom = margin[2] + besideY, left = margin[3] + besideX;
    const make = (axis, range) => (axis.kind === "log" ? log : linear)(axis.domain, range);
    const sx = make(x, [left, width - right]);
    const sy = y ? make(y, [height - bottom, top]) : null;
    const svg = s("svg", { viewBox: `0 0 ${width} ${height}`, role: "img",
      "aria-label": label, class: "plot" });
    const back = s("g", {}), area = s("g", {}), front = s("g", {});
    if (y) {
      for (const t of ticksOf(y, sy, (height - top - bottom) / 36)) {
        const py = Math.round(sy(t)) + 0.5;
        back.append(s("line", { class: "grid", x1: left, x2: width - right, y1: py, y2: py }),
          s("text", { x: left - 8 - besideX, y: py + 4, "text-anchor": "end" }, y.format(t)));
      }
    }
    if (x.format) {
      for (const t of ticksOf(x, sx, (width - left - right) / 90)) {
        const px = Math.round(sx(t)) + 0.5, text = x.format(t);
        back.append(s("line", { class: x.grid ? "grid" : "axis", x1: px, x2: px,
          y1: x.grid ? top : height - bottom, y2: height - bottom + 4 }),
        s("text", { x: Math.min(px, width - text.length * 3.4), "text-anchor": "middle",
          y: height - bottom + 17 + besideY }, text)); // the last one ends with the plot
      }
    }
    const base = Math.round(height - bottom) + 0.5;
    back.append(s("line", { class: "axis", x1: left, x2: width - right, y1: base, y2: base }));
    svg.append(back, area, front);
    return { svg, x: sx, y: sy, area, back, front, top, bottom: height - bottom, left,
      right: width - right, start: x.domain[0] };
  }
  // Microseconds on an axis, with as many digits as they need.
  const onAxis = (us) => `${us / 1e6} s`;

  // Dots at [x, y] pixels as one path; those on the same pixel are one.
  function dots(points, size) {
    const seen = new Set();
    let d = "";
    for (const [px, py] of points) {
      const at = `M${px.toFixed(1)} ${py.toFixed(1)}h0`;
      if (!seen.has(at)) { seen.add(at); d += at; }
    }
    return s("path", { class: "dots", d, "stroke-width": size });
  }

  // Steps: a value for each bucket from the start of the plot, as a line along the tops.
  function steps(f, values, bucket) {
    let d = "";
    values.forEach((v, i) => {
      if (v === null) return;
      const a = f.x(f.start + i * bucket).toFixed(1);
      const b = f.x(f.start + (i + 1) * bucket).toFixed(1);
      d += `${d && values[i - 1] !== null ? "L" : "M"}${a} ${f.y(v).toFixed(1)}H${b}`;
    });
    return s("path", { class: "curve", d });
  }

  // Bars of a bucket's width, from 0 or from other values on.
  function bars(f, values, bucket, kind = "", from = []) {
    let d = "";
    values.forEach((v, i) => {
      const low = from[i] || 0;
      if (!(v > low)) return;
      const a = f.x(f.start + i * bucket) + 0.5;
      const b = Math.max(a + 0.6, f.x(f.start + (i + 1) * bucket) - 0.5);
      d += `M${a.toFixed(1)} ${f.y(low).toFixed(1)}V${f.y(v).toFixed(1)}`
        + `H${b.toFixed(1)}V${f.y(low).toFixed(1)}Z`;
    });
    return s("path", { class: `bar ${kind}`, d });
  }

  // Shades the fault windows of a frame whose x is microseconds.
  function shade(f, faults) {
    for (const fault of faults) {
      const a = Math.max(f.left, f.x(fault.from_us)), b = Math.min(f.right, f.x(fault.to_us));
      if (b < f.left || a > f.right) continue;
      f.back.prepend(s("rect", { class: "fault", x: a, y: f.top, width: Math.max(1, b - a),
        height: f.bottom - f.top }, s("title", {}, hearsay.faultText(fault))));
    }
  }

  // The tooltip. A touch elsewhere hides it.
  const tip = (() => {
    const box = h("div", { class: "tip", hidden: true });
    document.addEventListener("pointerdown", () => { box.hidden = true; }, true);
    return {
      show(px, py, ...content) {
        if (!box.isConnected) document.body.append(box);
        box.replaceChildren(...content.flat());
        box.hidden = false;
        const wide = document.documentElement.clientWidth;
        const at = px + 14 + box.offsetWidth > wide ? px - box.offsetWidth - 14 : px + 14;
        box.style.left = `${Math.max(4, at) + scrollX}px`;
        box.style.top = `${py + 14 + scrollY}px`;
      },
      hide() { box.hidden = true; },
    };
  })();

  // Makes frames that share an x axis share a cursor: it follows the pointer and, in a frame that
  // has the focus, the arrow keys. describe(value) returns the lines of the tooltip.
  function cursor({ step, range, describe }) {
    const frames = [];
    let at = range[0];
    function draw(value) {
      at = Math.min(range[1], Math.max(range[0], value));
      for (const { f, line } of frames) {
        const px = Math.round(f.x(at)) + 0.5;
        line.setAttribute("x1", px);
        line.setAttribute("x2", px);
        line.setAttribute("visibility", "visible");
      }
    }
    function leave() {
      frames.forEach(({ line }) => line.setAttribute("visibility", "hidden"));
      tip.hide();
    }
    const lines = () => describe(at).map((text) => h("div", {}, text));
    return function add(f) {
      const line = s("line", { class: "crosshair", y1: f.top, y2: f.bottom, visibility: "hidden" });
      f.front.append(line);
      frames.push({ f, line });
      const svg = f.svg;
      svg.setAttribute("tabindex", "0");
      svg.onpointerdown = svg.onpointermove = (e) => {
        const box = svg.getBoundingClientRect();
        const px = (e.clientX - box.left) * svg.viewBox.baseVal.width / box.width;
        if (px < f.left - 4 || px > f.right + 4) return leave();
        draw(f.x.invert(px));
        tip.show(e.clientX, e.clientY, lines());
      };
      // After a touch the tooltip stays, since the finger covered it.
      svg.onpointerleave = (e) => { if (e.pointerType !== "touch") leave(); };
      svg.onblur = leave;
      const go = (next) => () => {
        draw(next());
        const box = svg.getBoundingClientRect();
        tip.show(box.left + f.x(at) * box.width / svg.viewBox.baseVal.width, box.top + 10, lines());
        hearsay.say(describe(at).join(", "));
      };
      hearsay.onKeys(svg, { ArrowLeft: go(() => at - step), ArrowRight: go(() => at + step),
        PageUp: go(() => at - 10 * step), PageDown: go(() => at + 10 * step),
        Home: go(() => range[0]), End: go(() => range[1]) });
      return f;
    };
  }

  Object.assign(hearsay, { linear, powers, roundUp, frame, onAxis, dots, steps, bars, shade, tip,
    cursor });
})();
