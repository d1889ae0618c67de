// spread.js - plays how a value spreads through the cluster. For workloads whose values need not
// reach every node, or if a valid run's messages hide them, it plays all messages between nodes.
//
// The drawing depends only on the moment t; playing, scrubbing and stepping change t. With "reduced
// motion" messages are lines instead of moving dots.
hearsay.panel({
  name: "spread", bare: true,
  title: (data) => data.spread ? "How a value spread" : "Messages between nodes",
  when: (data) => data.between.length > 0 || data.spread && data.servers > 1,
  isOnFirstScreen: (data) => hearsay.opensWithGraph(data),
  draw(root, data, shared) {
    const { h, s, whole, milliseconds, seconds, frame, steps, shade, responsive, count,
      button } = shared;
    const layout = shared.layout(data), { servers } = data;
    // Reads alone would make a value look as slow as the next read, but they do show a lost one.
    const found = shared.spreads(data), isKnown = found.isTraced || data.hasFailed;
    const { values = [], types = [] } = isKnown ? found : {}, hasValues = values.length > 0;
    const typical = hasValues ? values[values.length >> 1].took : 0;
    const calm = matchMedia("(prefers-reduced-motion: reduce)");
    const REST = 0.04; // part of a story after its last event, so that one can see the end
    const STILL = 1000; // microseconds of a story in which everything happens at once
    const SECONDS = 7; // length of a playback at the default speed
    const SPEEDS = [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 50];
    const FLASH = 100000; // microseconds on the screen of a message that took no time
    const MOST_FLIGHTS = 400; // drawn at one moment
    const KINDS = ["known", "news", "lost"]; // of messages; news teach the receiver the value
    let story, t, speed, isPlaying = false, last = 0;
    let render = () => {}, renderTime = () => {};

    const took = (us) => `${milliseconds(us / 1000)} ms`;
    const name = data.nameAt;

    // The story of a value, or of all messages between nodes while the load ran: `flights`, its
    // messages; `steps`, the times of all events; `origin`, the node to which a client gave the
    // value, or -1; `route`, the nodes from the last one that learned it back to the origin.
    function storyOf(spread) {
      const { value, start, took: span, missing, learned, carriers } = spread
        || { start: 0, took: 0, missing: 1, learned: [], carriers: data.between };
      const stop = missing ? Infinity : start + span; // then everybody knows the value
      const flights = carriers.filter((m) => m.isBetweenNodes && m.sent >= start && m.sent <= stop);
      const latest = missing ? Math.min(data.end_us, flights.reduce((most, f) =>
        Math.max(most, f.until), start + Math.max(span, typical))) : stop;
      const end = latest + Math.max(latest > start ? 1 : STILL, (latest - start) * REST);
      const times = [start, end, ...learned.map((l) => l.at),
        ...flights.flatMap((f) => [f.sent, f.until])];
      return { value, learned, start, latest, end, flights, route: routeOf(value, learned),
        steps: times.filter((us) => us >= start && us <= end).sort((x, y) => x - y),
        origin: learned.findIndex((l) => l.by && l.from === null) };
    }

    function routeOf(value, learned) {
      const journey = Object.values(data.picture?.journeys ?? {}).find((j) => j.value === value);
      const last = Math.max(...learned.map((l) => l.at).filter((at) => at < Infinity));
      const route = [];
      let node = journey ? journey.last - 1 : learned.findIndex((l) => l.at === last);
      for (; learned[node] && !route.includes(node); node = learned[node].from) route.push(node);
      return route;
    }

    /* --- what is said ------------------------------------------------------------------------ */

    const SHAPES = { star: "a star", grid: "a grid", ring: "a ring", line: "a line", tree: "a tree",
      total: "a full mesh", mesh: "a mesh", dense: "a dense mesh", chords: "a ring with chords",
      levels: "fully connected hubs and their leaves" };
    const { graph } = data;
    const about = h("p", { class: "muted about" },
      graph && [graph.isChosen ? "The script chose " : "Nodes were given ",
        ...graph.name ? ["the topology ", h("code", {}, graph.name)] : ["a graph of its own"]],
      !graph ? "Nodes talk " : layout.follows ? ". Nodes talk " : ", but nodes talk ",
      data.between.length === 0 ? "to nobody. "
      : layout.shape === "apart" ? `with ${data.nodes.slice(servers, data.drawn)
        .join(" and ")} only. ` : `over ${SHAPES[layout.shape]}`
        + (layout.shape === "star" ? ` around ${layout.hubs.map(name).join(" and ")}. ` : ". "),
      hasValues && "A node learned a value when the first message that carried it arrived, or when "
        + "a read returned it. Times are measured from when the first node got the value. ",
      types.length > 0 && ["Values travelled in ",
        types.flatMap((type, i) => [i ? ", " : "", h("code", {}, type)]), " messages."]);

    function sentence({ value, start, learned, flights, origin }) {
      if (!hasValues) return `${count(flights.length, "message")} between nodes.`;
      const known = learned.map((l) => l.at - start).filter((us) => us < Infinity)
        .sort((x, y) => x - y);
      const half = known[Math.ceil(servers / 2) - 1];
      const lost = flights.filter((f) => f.received === Infinity).length;
      if (!known.length) return `Value ${value} reached no node.`;
      return `A client gave value ${value} to ${origin < 0 ? "a node" : name(origin)} at `
        + `${seconds(start)}. ${half === undefined ? "" : `Half of the nodes knew it after ${
          took(half)}, `}${known.length === servers ? `all ${servers} after ${took(known.at(-1))}`
          : `${servers - known.length} of ${servers} never learned it`}.`
        + (flights.length === 0 ? "" : ` ${count(flights.length, "message")} between nodes carried it`
          + (lost ? `, of which ${lost} never arrived.` : "."));
    }

    function table({ value, start, learned }) {
      const rows = learned.map((l, node) => ({ ...l, node }))
        .sort((x, y) => x.at - y.at || x.node - y.node)
        .map(({ at, by, from, node }) => at === Infinity ? [name(node), "never", "", "", ""]
          : [name(node), seconds(at), took(at - start), !by ? "unknown (seen in a read)"
            : from === null ? "a client" : name(from), by?.type]);
      return h("details", {}, h("summary", {}, "When each node learned it"),
        shared.table(["Node", "Learned at", "After", "From", "Message"], rows,
          `When each node learned value ${value}`, [0, 3, 4]));
    }
    const summary = h("p", { class: "summary" }), tableBox = h("div", {});

    /* --- the drawing ------------------------------------------------------------------------- */

    const clock = h("div", { class: "clock" }), counted = h("div", { class: "counted muted" });
    const now = h("div", { class: "now" });
    const stage = h("div", { class: "stage", tabindex: "0", role: "group",
      "aria-label": "Drawing of the cluster; space plays and pauses, the arrow keys step" });

    function scene(width) {
      const { isRound, places } = layout;
      const rows = isRound ? 5 : new Set(places.map((p) => p.y)).size;
      const needsRoom = layout.regions.length > 0
        || servers > 40 && ["mesh", "chords", "levels"].includes(layout.shape);
      const tallest = needsRoom ? 640 : Math.min(480, 90 * rows + 70);
      const height = Number(getComputedStyle(stage).getPropertyValue("--height")) // see the style
        || Math.round(Math.min(tallest, Math.max(300, width * 0.8)));
      const wide = Math.max(1, ...places.map((p) => p.x));
      let across = (width - 112) / wide, down = height - 72;
      if (isRound) across = down = Math.min(across, down); // circles stay round
      const spotOf = (p) => ({ x: (width - across * wide) / 2 + p.x * across, y: 34 + p.y * down });
      const spots = places.map(spotOf);
      // A part of the way from one node to another: where it ends, and the path back from there.
      function route(from, to, part) {
        const mix = (p, q) => ({ x: p.x + (q.x - p.x) * part, y: p.y + (q.y - p.y) * part });
        const text = (p) => `${p.x.toFixed(1)} ${p.y.toFixed(1)}`;
        const bend = spotOf(layout.bend(from, to)), control = mix(spots[from], bend);
        const end = `M${text(mix(control, mix(bend, spots[to])))}`;
        return { end, path: `${end}Q${text(control)} ${text(spots[from])}` };
      }
      const nearest = Math.min(...spots.flatMap((p, i) =>
        spots.slice(0, i).map((q) => Math.hypot(p.x - q.x, p.y - q.y))));
      const fill = layout.regions.length ? 0.42 : 0.36; // in a region, names can only be inside
      const radiusAt = (share) => Math.max(3, Math.min(16, nearest * share));
      const room = (id) => 3.6 * id.length; // the radius of a circle that has room for a name
      const areInside = data.nodes.slice(0, servers).every((_, i) => radiusAt(fill) >= room(name(i)));
      // A node whose name is outside is a small dot, so that the links to close neighbours show.
      const radius = radiusAt(areInside || layout.regions.length ? fill : 0.22);
      // The place of a node's texts: below it, or outside of the circle.
      function beside(i) {
        const dx = places[i].x - 0.5, dy = places[i].y - 0.5, far = Math.hypot(dx, dy);
        if (!isRound || far < 0.3 || i >= servers) {
          return { y: radius + 14, "text-anchor": "middle" };
        }
        const out = radius + 6;
        return { x: dx / far * out, y: dy / far * (out + 4) + 4,
          "text-anchor": dx > 0.03 ? "start" : dx < -0.03 ? "end" : "middle" };
      }

      const busiest = layout.edges.reduce((most, e) => Math.max(most, e.weight), 1);
      const faint = Math.min(1, Math.sqrt(60 / layout.edges.length)); // many lines are thinner
      const lines = layout.edges.map(({ a, b, weight }) => {
        const share = Math.sqrt(weight / busiest);
        return s("path", { d: route(a, b, 1).path,
          "stroke-width": ((0.6 + (hasValues ? 0.9 : 2.4) * share) * faint).toFixed(2),
          "stroke-opacity": ((0.25 + 0.75 * share) * faint).toFixed(2) });
      });
      const ways = KINDS.map((kind) => s("path", { class: `way ${kind}` }));
      const flying = KINDS.map((kind) => s("path", { class: `message ${kind}` }));
      const marks = spots.map((p, i) => {
        const isService = i >= servers, isHub = layout.hubs.includes(i) && layout.hubs.length <= 24;
        const size = isHub ? Math.max(radius, room(name(i)) + 2) : radius;
        const disc = isService ? s("rect", { x: -radius, y: -radius, width: 2 * radius,
          height: 2 * radius, rx: 3, class: "disc" }) : s("circle", { r: size, class: "disc" });
        const isInside = isHub || areInside && !isService;
        const hasRoom = !layout.regions.length && (isRound && needsRoom
          ? i % Math.ceil(36 / nearest) === 0 : nearest > (layout.shape === "mesh" ? 32 : 17));
        const text = (isInside || isService || hasRoom) && s("text", isInside
          ? { class: "id", y: 4, "text-anchor": "middle" }
          : { class: "id outside", ...beside(i) }, name(i));
        return s("g", { transform: `translate(${p.x} ${p.y})` }, s("title", {}, name(i)), disc,
          text, s("text", { class: "after", ...beside(i) }));
      });
      const regions = layout.regions.map((region) => {
        const { x, y } = spotOf(region);
        const r = region.radius * down;
        return { circle: s("circle", { class: "region", cx: x, cy: y, r }),
          label: s("text", { class: "name", x, y: region.y < 0.5 ? y - r - 6 : y + r + 15,
            "text-anchor": "middle" }, region.name) };
      });
      // All that has text comes last, so that no link or message hides it.
      stage.replaceChildren(s("svg", { viewBox: `0 0 ${width} ${height}`, class: "cluster",
        "aria-hidden": true }, regions.map((r) => r.circle), lines, ways, flying,
      regions.map((r) => r.label), marks));

      // Messages under way, in the order of KINDS: a path of dots or crosses for each kind, and a
      // path of the ways that they have come. Crosses stay for a while. Without values, so does a
      // message that took no time, or nothing would move.
      function renderFlights() {
        const drawn = KINDS.map(() => ({ way: "", mark: "" }));
        const stay = (story.end - story.start) / 30;
        const flash = hasValues ? 0 : FLASH * speed;
        const list = story.flights.filter((f) => f.sent <= t
          && t < f.until + (f.isLost ? stay : f.until === f.sent ? flash : 0)).slice(-MOST_FLIGHTS);
        for (const f of list) {
          const far = f.received < Infinity ? 1 : 0.5;
          const part = calm.matches ? far
            : Math.min(far, (t - f.sent) / Math.max(1, f.until - f.sent));
          const { end, path } = route(f.from, f.to, part);
          const isCrossed = f.isLost && part === far;
          const isNews = !hasValues || story.learned[f.to].by === f;
          const kind = drawn[isCrossed ? 2 : isNews ? 1 : 0];
          kind.way += path;
          if (isCrossed) kind.mark += `${end}m-4.5 -4.5l9 9m0 -9l-9 9`;
          else if (!calm.matches) kind.mark += `${end}h0`;
        }
        drawn.forEach(({ way, mark }, i) => {
          ways[i].setAttribute("d", way);
          flying[i].setAttribute("d", mark);
        });
        return list.length;
      }

      const classify = (element, ...names) =>
        element.setAttribute("class", names.filter(Boolean).join(" "));
      return () => {
        const { faults, silent, isCut, isApart } = shared.struck(data, t);
        const knows = (i) => story.learned[i]?.at <= t;
        marks.forEach((mark, i) => {
          const state = silent.get(i), at = story.learned[i]?.at;
          classify(mark, "node", knows(i) && "knows", i === story.origin && "origin",
            state && "silent", isApart(i) && "apart", i >= servers && "service");
          if (nearest <= 44 || !areInside) return; // no room
          mark.lastChild.textContent = state ?? (knows(i) && i !== story.origin
            ? took(at - story.start) : at === Infinity && t >= story.end ? "never" : "");
        });
        const taught = (a, b) => knows(b) && story.learned[b].from === a;
        const leadsToLast = (a, b) => taught(a, b) && story.route.includes(b);
        lines.forEach((line, i) => {
          const { a, b, weight } = layout.edges[i];
          classify(line, "link", !weight && "unused", isCut(a, b) && "cut",
            (silent.has(a) || silent.has(b)) && "to-silent",
            (taught(a, b) || taught(b, a)) && "taught",
            (leadsToLast(a, b) || leadsToLast(b, a)) && "to-last");
        });
        const flights = renderFlights(), known = story.learned.filter((l) => l.at <= t).length;
        clock.textContent = hasValues ? took(Math.min(t, story.latest) - story.start) : seconds(t);
        counted.textContent = hasValues ? `${known} of ${servers} nodes know it`
          : `${count(flights, "message")} in flight`;
        now.replaceChildren(...faults.map((f) => h("div", {}, shared.faultText(f))));
        Object.assign(stage.dataset, { known, flights, time: t });
      };
    }

    /* --- the line of time -------------------------------------------------------------------- */

    const curve = h("div", {});
    const slider = h("input", { type: "range", class: "scrub", "aria-label": "Time", min: 0,
      max: 1000, step: "any", oninput: () => {
        pause();
        seek(story.start + slider.value / 1000 * (story.end - story.start));
      } });

    // How many nodes know the value, or how many messages were sent, over time.
    function timeline(width) {
      const { start, end, learned, flights } = story, span = end - start;
      const counts = new Array(hasValues ? width : 160).fill(0), slice = span / counts.length;
      for (const us of hasValues ? learned.map((l) => l.at) : flights.map((f) => f.sent)) {
        if (us < end) counts[Math.floor((us - start) / slice)]++;
      }
      if (hasValues) counts.forEach((n, i) => { counts[i] = n + (counts[i - 1] || 0); });
      const ticks = shared.linear([0, span], [0, 1]).ticks(Math.max(2, width / 110));
      const f = frame({ width, height: 84, margin: [20, 8, 22, 8],
        x: { domain: [start, end], values: ticks.map((us) => start + us),
          format: (us) => shared.onAxis(us - start) },
        y: { domain: [0, hasValues ? servers : Math.max(1, ...counts)], values: [] },
        label: hasValues ? "Nodes that know the value, over time" : "Messages sent, over time" });
      const path = steps(f, counts, slice), d = path.getAttribute("d");
      f.area.append(s("path", { class: "learned-area", d: `${d}V${f.bottom}H${f.left}Z` }), path);
      f.back.append(s("text", { x: f.left, y: f.top - 8 },
        hasValues ? "nodes that know it" : "messages sent"));
      shade(f, data.faults);
      const head = s("g", { class: "head" }, s("line", { y1: f.top, y2: f.bottom }),
        s("circle", { cy: f.top, r: 4 }));
      f.front.append(head);
      curve.replaceChildren(f.svg);
      return () => {
        head.setAttribute("transform", `translate(${f.x(t)} 0)`);
        slider.value = (t - start) / span * 1000;
        slider.setAttribute("aria-valuetext", `${clock.textContent}, ${counted.textContent}`);
      };
    }

    /* --- playing ----------------------------------------------------------------------------- */

    function seek(moment) {
      t = Math.min(story.end, Math.max(story.start, moment));
      render();
      renderTime();
    }
    function setPlaying(is) {
      isPlaying = is;
      playButton.textContent = is ? "Pause" : "Play";
      stage.dataset.playing = is;
    }
    const pause = () => setPlaying(false);
    function tick(time) {
      if (!isPlaying) return;
      seek(t + Math.min(100, time - last) * 1000 * speed);
      last = time;
      if (t >= story.end) pause();
      else requestAnimationFrame(tick);
    }
    function toggle() {
      setPlaying(!isPlaying);
      if (!isPlaying) return;
      if (t >= story.end) seek(story.start);
      last = performance.now();
      requestAnimationFrame(tick);
    }
    function step(direction) {
      pause();
      seek(direction > 0 ? story.steps.find((us) => us > t) ?? story.end
        : story.steps.findLast((us) => us < t) ?? story.start);
      shared.say(`${clock.textContent}, ${counted.textContent}`);
    }

    /* --- choosing ---------------------------------------------------------------------------- */

    const playButton = button("Play", toggle, { class: "play" });
    const speeds = h("select", { "aria-label": "Speed", onchange: () => {
      speed = Number(speeds.value);
    } }, SPEEDS.map((v) => h("option", { value: v }, v === 1 ? "real time"
      : v < 1 ? `${whole(1 / v)} × slower` : `${v} × faster`)));
    const number = h("input", { type: "number", "aria-label": "Value", class: "value",
      onchange: () => choose(values.find((v) => v.value === Number(number.value)) || chosen) });
    const digits = values.reduce((max, v) => Math.max(max, String(v.value).length), 3);
    number.style.width = `calc(${digits}ch + 44px)`; // with the padding and the arrows
    // The same two values as in "Where the time goes", if the run has that table.
    const example = (key, otherwise) =>
      values.find((v) => v.value === data.picture?.journeys?.[key].value) ?? otherwise;
    const slowest = example("slowest", values[0]);
    const usual = example("typical", values[(values.length - 1) >> 1]);
    const quick = hasValues ? [["Typical", usual], [slowest.missing ? "Worst" : "Slowest", slowest],
      ["Fastest", values.at(-1)]] : [];
    const quickButtons = quick.map(([label, value]) => button(label, () => choose(value)));

    let chosen;
    function choose(value) {
      pause();
      chosen = value;
      story = storyOf(chosen);
      if (hasValues) {
        number.value = stage.dataset.value = story.value;
        quick.forEach(([, one], i) =>
          quickButtons[i].setAttribute("aria-pressed", String(one === chosen)));
        tableBox.replaceChildren(table(story));
      }
      summary.textContent = sentence(story);
      const wanted = hasValues ? (story.end - story.start) / 1e6 / SECONDS : 0.5;
      speed = speeds.value = SPEEDS.find((v) => v >= wanted * 0.75) || SPEEDS.at(-1);
      renderTime = timeline(curve.clientWidth);
      seek(story.start);
    }

    shared.onKeys(stage, { " ": toggle, ArrowRight: () => step(1), ArrowLeft: () => step(-1),
      Home: () => { pause(); seek(story.start); }, End: () => { pause(); seek(story.end); } });

    function toDiagram() {
      const margin = (story.end - story.start) * 0.05;
      shared.showMessages(story.start - margin, story.end + margin, story.value);
    }

    const key = (kind, text) => h("span", {}, h("i", { class: kind }), text);
    const legend = h("p", { class: "graph-legend muted" },
      hasValues && [key("origin", "first node"), key("to-last", "path to the last node"),
        key("taught", "first delivery")],
      key("other", hasValues ? "other link" : "link"),
      values.some((v) => v.missing) && key("lacks", "lacks the value"),
      data.faults.some((f) => f.silenced.length > 0) && key("silent", "down or paused"),
      data.faults.some((f) => f.cut.length > 0) && key("cut", "partitioned"));

    root.append(h("div", { class: "spread" },
      h("div", { class: "remote" },
        h("h2", {}, hasValues ? "How a value spread" : "Messages between nodes"),
        hasValues && h("div", { class: "controls choose" }, h("span", { class: "muted" }, "Value"),
          number, quickButtons)),
      h("figure", { class: `film ${layout.isRound ? "round" : ""}` },
        h("div", { class: "side" }, clock, counted, now), stage, legend,
        h("div", { class: "controls transport" }, playButton,
          button("◂", () => step(-1), { "aria-label": "Step back" }),
          button("▸", () => step(1), { "aria-label": "Step forward" }),
          speeds, h("span", { class: "muted keys mouse" }, "space plays, ← → step")),
        h("div", { class: "learned" }, curve, slider)),
      summary, hasValues && h("div", { class: "controls to-diagram" },
        button("Show its messages", toDiagram)),
      about, tableBox));

    // For the playground, which has the page in a frame. `show` plays a value; if there is no such
    // value, the slowest. Given the {from, to} of a new fault, it plays from that fault on, and
    // prefers the values that had not reached all nodes by then.
    shared.film = { pause, moment: () => ({ value: story.value, t }), show(value, fault) {
      const affected = values.filter((v) =>
        !fault || v.start < fault.to && (v.missing > 0 || v.start + v.took > fault.from));
      choose(affected.find((v) => v.value === value) || fault && affected[0] || slowest);
      if (fault) seek(fault.from);
      if (!calm.matches) toggle();
    } };

    choose(slowest);
    // At first, and in print, the page shows the end of a value's way, or the middle of the run.
    seek(hasValues ? story.end : (story.start + story.end) / 2);
    responsive(stage, (width) => { render = scene(width); render(); });
    responsive(curve, (width) => { renderTime = timeline(width); renderTime(); });
  },
});
