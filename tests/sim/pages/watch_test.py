"""The page of `watch --open` follows each save, in a browser."""
import os
import shutil
import signal
import subprocess
import tempfile
import time
from pathlib import Path

import runs
from page_case import PageCase

SOLUTION = Path(runs.ROOT, "challenges/broadcast_3e.lua").read_text()


class WatchTest(PageCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp(prefix="hearsay-watch-"))
        self.addCleanup(shutil.rmtree, self.folder)
        self.opened, opener = self.folder / "opened", self.folder / "xdg-open"
        self.opened.touch()
        opener.write_text('#!/bin/sh\necho "$1" >>opened\n')
        opener.chmod(0o755)
        self.save('"star"')
        self.watch = subprocess.Popen(
            [os.path.join(runs.ROOT, "sim"), "watch", "mine.lua", "--open", "--node-count", "9",
             "--rate", "20", "--time-limit", "3", "--latency", "20"],
            cwd=self.folder, stdout=subprocess.DEVNULL,
            env={**os.environ, "PATH": "%s:%s" % (self.folder, os.environ["PATH"])})
        self.addCleanup(self.watch.wait)
        self.addCleanup(self.watch.kill)
        self.addCleanup(self.browser.ask, "POST", "/url", {"url": "about:blank"})  # ends the polling
        end = time.monotonic() + 120
        while not self.opened.read_text():
            self.assertLess(time.monotonic(), end, "watch opens no page")
            time.sleep(0.05)

    def save(self, topology):
        (self.folder / "new").write_text(SOLUTION.replace('topology = "star"', "topology = " + topology))
        (self.folder / "new").rename(self.folder / "mine.lua")

    def wait(self, condition):
        self.browser.wait("document.documentElement?.dataset.ready && " + condition)

    def figures_of(self, graph):
        self.wait("hearsay.data.graph?.name === '%s'" % graph)
        self.assertIn("✔", self.text("#verdict h1"))
        self.assertIn(graph, self.text("#spread"))
        return self.text("#figures")

    def test_it_lists_the_last_ten_saves_on_the_first_screen(self):
        self.open(self.folder / self.opened.read_text().strip(), 1280, 800)
        self.figures_of("star")
        first, place = self.all("#saves tbody tr", "e.innerText.split('\\t')")[0], self.boxes(".stage")
        self.assertEqual(["1", "star"], first[:2])
        self.assertEqual(self.all(".measures.minor .value"), first[2:5])

        self.save('"star" "broken"')
        self.wait("hearsay.data.problem")
        self.assertEqual([["2", "", "", "", "", "✘ does not run"], first],
                         self.all("#saves tbody tr", "e.innerText.split('\\t')"))

        for number in range(3, 13):
            self.save('"%s"' % ["ring", "grid"][number % 2])
            self.wait("hearsay.data.saves[0].number === %d" % number)
        self.assertEqual([str(n) for n in range(12, 2, -1)], self.all("#saves tbody td:first-child"))
        self.assertEqual(["ring", "grid"] * 5, self.all("#saves tbody td:nth-child(2)"))
        self.assertEqual(place, self.boxes(".stage"))
        bottoms = [box[3] for box in self.boxes("#saves, #where-time, #where-messages")]
        self.assertEqual([True] * 3, [bottom <= 800 for bottom in bottoms])

    def test_it_shows_two_edits_an_error_and_the_repair(self):
        browser = self.open(self.folder / self.opened.read_text().strip())
        figures = [self.figures_of("star")]
        browser.run("scrollTo(0, 700)")
        for graph in ("ring", "grid"):
            self.save('"%s"' % graph)
            figures.append(self.figures_of(graph))
            self.assertEqual(700, browser.run("return scrollY"))
        self.assertEqual(3, len(set(figures)))

        self.save('"star" "</script>"')
        self.wait("hearsay.data.problem")
        self.assertRegex(self.text("main"), r"mine.lua:\d+: .*</script>")
        self.assertNotIn("✔", self.text("#verdict") + self.text("#follow"))

        self.save('"star"')
        self.assertEqual(figures[0], self.figures_of("star"))
        self.assertEqual(700, browser.run("return scrollY"))

        self.watch.send_signal(signal.SIGINT)
        self.wait("document.querySelector('#follow').textContent.includes('has ended')")
        self.assertEqual(1, len(self.opened.read_text().splitlines()))
        self.assertEqual(3, len(os.listdir(self.folder / "store")))  # however many saves
        self.assertEqual([], browser.complaints())
        self.assertEqual([], [url for url in browser.requests() if url.startswith("http")])
