// details.js - the remaining figures, how to run it again, and the logs of the nodes.
hearsay.panel({
  name: "details", title: "Run details",
  draw(root, data, { h, table, whole, count, ratio, choice }) {
    const { net, run, stats, logs } = data;
    const names = { servers: "between nodes", clients: "with clients", all: "all" };
    if (net) root.append(table(["messages", "per operation", "sent", "received"],
      ["servers", "clients", "all"].map((kind) => [names[kind],
        net[kind]["msgs-per-op"] === undefined ? "" : ratio(net[kind]["msgs-per-op"]),
        whole(net[kind]["msg-count"]), whole(net[kind]["recv-count"])]), "Messages"));
    const errors = Object.entries(stats["by-error"] || {});
    const planned = data.operations.filter((op) => op.outcome === "planned");
    const availability = `availability ${data.figures.ok.toFixed(4)}`;
    const rows = [
      ["Successful operations", `${whole(stats["ok-count"])} of ${whole(stats.count - planned.length)}`
        + (planned.length ? "" : `, ${availability}`)],
      planned.length && ["Planned by the workload",
        `${[...new Set(planned.map((op) => op.f))].join(", ")}: ${count(planned.length, "time")}. `
          + `Only Maelstrom's ${availability} counts that as a failure.`],
      errors.length && ["Errors", errors.map(([name, n]) => `${name} ${whole(n)}`).join(" · ")],
      run.fingerprint && ["Fingerprint", run.fingerprint],
    ].filter(Boolean);
    root.append(h("dl", { class: "remarks" },
      rows.map(([label, text]) => [h("dt", { class: "muted" }, label), h("dd", {}, text)])));
    if (run.isOfMaelstrom) {
      root.append(h("p", { class: "again" },
        "This page was made from Maelstrom's history, which lists no messages. ",
        h("a", { href: "./" }, "The run's folder"), " has Maelstrom's plots and the logs of the nodes."));
      return;
    }
    root.append(
      h("p", { class: "again" }, "This command repeats the run exactly"),
      h("pre", { tabindex: "0" }, run.command));
    if (!logs.length) return;
    const text = h("pre", { tabindex: "0" }), link = h("a", {});
    const show = ({ node, text: tail }) => {
      text.textContent = tail;
      link.href = link.textContent = `node-logs/${node}.log`;
    };
    show(logs[0]);
    root.append(h("p", { class: "again" }, "The last lines of ",
      data.follow ? "each node's log" : [link, ", in this report's folder"]),
      choice("Log of node", logs.map((log) => data.nameOf(log.node)), 0, (i) => show(logs[i])),
      text);
  },
});
