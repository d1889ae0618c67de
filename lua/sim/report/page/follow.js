// follow.js - reloads the page of `watch --open` after each run, at the same scroll position. A page
// from a file cannot fetch, so it polls a script beside it, which calls hearsay.follow.
if (history.state?.theme) document.documentElement.dataset.theme = history.state.theme;
addEventListener("DOMContentLoaded", () => {
  const POLL_MS = 100;
  const shared = /** @type {any} */ (hearsay); // panels add their own fields
  const { h, data } = shared, { dataset } = document.documentElement;
  const result = document.querySelector("#verdict h1")?.textContent;
  const badge = h("p", { id: "follow", class: "no-print", role: "status" }, result);
  document.body.append(badge);

  // An error's page is too short for the position, so that is kept until the user scrolls.
  const { top = 0 } = history.state ?? {};
  history.scrollRestoration = "manual";
  if (!data.problem) scrollTo(0, top);
  const restored = scrollY;

  let isLeaving = false;
  /** @param {{version: string, state: "running" | "waiting" | "ended"}} now */
  shared.follow = ({ version, state }) => {
    const text = { running: "Running…", waiting: `${result} · run at ${data.follow.time}`,
      ended: "watch has ended, so this page no longer follows your edits" }[state];
    if (version !== data.follow.version) {
      isLeaving = true;
      const hasScrolled = !data.problem && scrollY !== restored;
      history.replaceState({ top: hasScrolled ? scrollY : top, theme: dataset.theme }, "");
      location.reload();
    } else if (badge.textContent !== text) {
      badge.textContent = text;
      dataset.follow = state;
    }
  };

  function poll() {
    const again = () => {
      script.remove();
      if (!isLeaving) setTimeout(poll, POLL_MS);
    };
    const script = h("script",
      { src: `${data.follow.script}?${Date.now()}`, onload: again, onerror: again });
    document.head.append(script);
  }
  poll();
});
