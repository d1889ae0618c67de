"""The page of a run, in a browser."""
import json
import os
import re

import runs
from page_case import RunCase

CALM, PARTITIONED, INVALID = "calm", "partitioned", ["lossy", "transactions", "kafka"]


class ReportTest(RunCase):
    def test_every_page_draws_all_its_parts_and_asks_for_nothing(self):
        for name in runs.COMMANDS:
            with self.subTest(name):
                b = self.open(name)
                self.assertEqual([], b.complaints())
                self.assertNotIn("could not be drawn", self.text("main"))
                self.assertEqual([], [u for u in b.requests()
                                      if not u.startswith(("file://" + runs.page(name), "data:"))])
                for label in self.all("svg[role=img]", "e.ariaLabel"):
                    self.assertGreater(len(label or ""), 10)
                    self.assertNotRegex(label, r"NaN|undefined|\[object")
                self.assertNotRegex(self.text("main"), r"NaN|undefined|\[object")
                self.assertNotRegex("".join(self.all("svg *", "[...e.attributes].map(a => a.value)"
                                                     ".join('')")), "NaN|undefined|Infinity")

    def test_the_verdict_comes_first(self):
        for name, word in ((CALM, "Valid"), (PARTITIONED, "Valid"), ("lossy", "Invalid"),
                           ("transactions", "Invalid"), ("idle", "Unknown")):
            self.open(name)
            self.assertRegex(self.text("main h1"), word + "$")
            self.assertRegex(self.browser.run("return document.title"), "^" + word.upper())

    def test_a_defect_has_its_mark_and_its_evidence(self):
        self.open("defect")
        self.assertEqual("✘ Invalid", self.text("main h1"))
        self.assertIn("n1 lacks", self.text(".verdict"))
        self.assertEqual("What went wrong", self.text("#anomalies h2"))

    def test_a_failing_run_begins_with_what_went_wrong_and_folds_equal_cases(self):
        self.open("lossy")
        self.assertEqual(["verdict", "spread", "overview", "anomalies", "operations"],
                         self.all("main > section", "e.id")[:5])
        self.browser.click(".verdict a")
        self.assertLess(self.boxes("#anomalies .case")[0][1], 450)
        self.assertRegex(self.text("#anomalies .case + details summary"), r"^\d+ more cases? like this")
        self.open(CALM)
        self.assertEqual(["verdict", "spread", "overview", "figures"],
                         self.all("main > section", "e.id")[:4])
        self.open("kafka")
        self.assertEqual(["verdict", "anomalies", "operations"], self.all("main > section", "e.id")[:3])

    def test_figures_stand_beside_limits_and_published_ones(self):
        b = self.open(CALM)
        label = self.label(".measure svg")
        self.assertRegex(label,
                         r"0\.\d+\. 3d allows 30, 3e allows 20. Best of 13 public solutions: 1.74.")
        self.assertIn("within the limits of 3e", self.text(".legend"))
        self.open(PARTITIONED)
        self.assertEqual(0, self.count(".measure svg"))  # the limits are for runs without faults
        b = self.open("echo")
        self.assertEqual(0, self.count(".measure svg"))

    def test_the_list_of_runs_has_the_latencies_that_compare_has(self):
        self.open(PARTITIONED)
        shown = [text.replace(" ms", "") for text in self.all(".measures.minor .value")[1:]]
        self.browser.open(runs.index(PARTITIONED))
        self.assertEqual(shown, self.all("td span[title='stable latency']"))

    def test_a_long_word_does_not_widen_the_list_of_runs(self):
        self.open("echo").open(runs.index("echo"))
        self.all(".runs td.text div", "e.textContent = 'Z'.repeat(200)")
        self.assertLessEqual(self.boxes(".runs table")[0][2], self.boxes(".runs .scroll")[0][2])

    def test_what_went_wrong_is_drawn_with_its_operations(self):
        for name in INVALID:
            b = self.open(name)
            self.assertEqual("What went wrong", self.text("#anomalies h2"))
            self.assertGreaterEqual(self.count(".case svg .bar"), 3)
        b = self.open("lossy")
        self.assertGreater(self.count(".case svg .bar.bad"), 0)
        self.assertIn("misses the value", self.label(".case svg"))
        b.click(".case button")
        self.assertEqual("diagram", b.run("return document.activeElement.className"))
        value = re.search(r"value (\d+)", self.text(".case")).group(1)
        self.assertEqual("value %s clear highlight" % value, self.text(".marked"))
        b.wait("document.querySelector('.arrow.faded').getAttribute('d')")
        # Only the messages that carry the value are brought out.
        count = "e => e.getAttribute('d').split('M').length - 1).reduce((a, b) => a + b)"
        self.assertEqual(*b.run("""
            return [hearsay.data.between.filter(m => m.body.value === Number(arguments[0])).length,
              [...document.querySelectorAll('.diagram .arrow[stroke]')].map(""" + count + "]", value))
        self.assertIsNone(self.open(CALM).run("return document.querySelector('#anomalies')"))

    def test_faults_are_shaded_in_every_plot_over_time(self):
        for name, expected in ((PARTITIONED, [3, 3, 3, 3]), (CALM, [0, 0, 0])):
            self.open(name)
            self.assertEqual(expected, self.all("#time svg",
                                                "e.querySelectorAll('.window, .fault').length"))

    def test_the_times_of_faults_are_written(self):
        self.open("members")
        self.assertEqual(["from 2 to 12 s", "partition"], self.all(".fault-times td", "e.innerText")[:2])
        self.open("hubless")
        self.assertIn("from 2 s on", self.text(".fault-times"))
        b = self.open(PARTITIONED)
        times = b.run("return hearsay.data.faults.map(f => [f.from_us / 1e6, f.to_us / 1e6])")
        written = self.all(".fault-times td:first-child", "e.innerText")
        self.assertEqual(3, len(written))
        for (start, end), text in zip(times, written):
            found = re.fullmatch(r"from ([\d.]+) to ([\d.]+) s", text)
            self.assertAlmostEqual(start, float(found[1]), delta=0.001)
            self.assertAlmostEqual(end, float(found[2]), delta=0.001)

    def test_a_run_with_faults_says_that_the_limits_of_its_challenge_do_not_apply(self):
        self.open("hubless")
        self.assertIn("3e's limits do not apply to a run with faults", self.text(".verdict"))

    def test_the_cursor_follows_the_keys_and_the_pointer(self):
        b = self.open(PARTITIONED)
        b.run("document.querySelector('#time svg').focus()")
        b.keys("home")
        self.assertRegex(self.text("#said"), r"^0\.0 s, partition: n2 n4 .* [|] 17 others")
        b.keys("right", "right")
        self.assertRegex(self.text("#said"), r"^1\.0 s")
        b.keys("end")
        self.assertRegex(self.text("#said"), r"^30\.0 s")
        lines = self.all("#time .crosshair",
                         "[e.getAttribute('x1'), e.getAttribute('visibility')].join()")
        self.assertEqual(1, len(set(lines)))
        self.assertIn("visible", lines[0])
        self.assertIn("30.0 s", self.text(".tip"))
        b.point("#time figure:nth-of-type(2) svg", 0.3)
        self.assertRegex(self.text(".tip"), r"[78]\.\d s\n")
        b.point("h1")
        self.assertTrue(b.run("return document.querySelector('.tip').hidden"))

    def test_every_control_can_be_reached_and_used_with_the_keyboard(self):
        b = self.open(CALM)
        seen = []
        for _ in range(60):
            b.keys("tab")
            seen.append(b.run("const e = document.activeElement; return e.closest('#time svg') ? "
                              "'plot' : `${e.tagName} ${e.innerText}`"))
        self.assertIn("BUTTON Theme: auto", seen)
        self.assertIn("BUTTON read reply time", seen)
        self.assertGreaterEqual(seen.count("plot"), 3)

    def test_another_latency_can_be_chosen(self):
        b = self.open(CALM)
        self.assertEqual(self.text(".minor .measure:nth-child(2) .value"),
                         self.text("#distribution tbody td:nth-child(3)") + " ms")
        self.assertRegex(self.label("#distribution svg"), "^stable latency: ")
        b.click("#distribution button:nth-child(2)")
        self.assertRegex(self.label("#distribution svg"), "^broadcast reply time: ")
        self.assertEqual(["broadcast reply time"], self.all("#distribution [aria-pressed=true]"))

    def test_figures_of_the_plots_are_there_as_a_table(self):
        b = self.open(CALM)
        rows = self.all("#time tbody tr",
                        "[1, 4, 5].map(i => Number(e.cells[i].textContent.replace(',', '')))")
        begun = [0] * 60
        for us in b.run("return hearsay.data.operations.map(op => op.invoke_us)"):
            begun[min(int(us / 5e5), 59)] += 1
        self.assertEqual(sum(begun), sum(row[0] for row in rows))
        self.assertEqual(sum(row[1] for row in rows), b.run("""
            return hearsay.data.between.filter(m => m.sent >= 0).length"""))
        for (_, sent, ratio), count in zip(rows, begun):
            self.assertAlmostEqual(sent / count if count else 0, ratio, delta=0.01)

    def test_a_short_load_is_not_drowned_by_the_quiet_after_it(self):
        b = self.open("short")
        self.assertRegex(self.text("#time p"),
                         r"^The plots stop where the load ends\. .* ended at 13\.\d s\.$")
        self.assertEqual(b.run("return hearsay.data.operations.filter(o => o.invoke_us <= 3e6).length"),
                         sum(self.all("#time tbody tr", "Number(e.cells[1].textContent)")))
        self.open(CALM)
        self.assertIsNone(self.text("#time p"))

    def test_light_dark_and_what_the_system_wants(self):
        shade = "return getComputedStyle(document.body).backgroundColor.match(/\\d+/g).map(Number)[0]"
        b = self.open(CALM)
        self.assertGreater(b.run(shade), 200)
        b.click(".theme")
        self.assertGreater(b.run(shade), 200)
        b.click(".theme")
        self.assertLess(b.run(shade), 60)
        self.assertEqual("Theme: dark", self.text(".theme"))
        self.open(CALM).emulate(prefers_color_scheme="dark")
        self.assertLess(b.run(shade), 60)

    def test_nothing_is_wider_than_a_telephone(self):
        for name in [CALM, PARTITIONED, "tickets", "named"] + INVALID:
            with self.subTest(name):
                b = self.open(name, 390, 800)
                self.assertLessEqual(b.run("return document.scrollingElement.scrollWidth"), 390)
                self.assertEqual([], b.run("""
                    return [...document.querySelectorAll('svg text')].filter(t => {
                      const b = t.getBoundingClientRect();
                      return b.width > 0 && (b.left < -1 || b.right > 391);
                    }).map(t => t.textContent)"""))

    def test_a_telephone_shows_the_column_with_the_limit_and_speaks_of_touch(self):
        self.open(CALM, 390, 800)
        most = self.all("#distribution th").index("max")
        self.assertLessEqual(self.boxes("#distribution th")[most][2], 390)
        self.assertIn("Tap a type", self.text("main"))
        self.assertNotRegex(self.text("main"), r"[Cc]lick|hover|wheel|scroll|Keys|space plays")
        self.open(CALM)
        self.assertIn("Click a type", self.text("main"))
        self.assertNotIn("Tap", self.text("main"))

    def test_latencies_of_0_need_no_plot(self):
        self.open("echo")
        self.assertIn("Every sample is 0 ms.", self.text("#distribution"))
        self.assertEqual(0, self.count("#distribution .plot"))
        self.assertNotRegex(self.text("#time"), "[Ll]atency|Reply time")

    def test_operations_that_failed_are_no_alarm(self):
        b = self.open("register")
        self.assertGreater(b.run("return hearsay.data.stats['fail-count']"), 10)
        colour = b.run("return getComputedStyle(document.querySelector('#time .bar.third')).fill")
        red, green, blue = map(int, re.findall(r"\d+", colour))
        self.assertLess(red, blue)

    def test_the_date_and_the_logs_of_the_nodes_are_there(self):
        b = self.open("talks")
        folder = os.path.dirname(runs.page("talks"))
        with open(os.path.join(folder, "run.json")) as file:
            date = json.load(file)["date"]
        self.assertRegex(date, r"^20\d\d-\d\d-\d\d \d\d:\d\d$")
        self.assertIn(date, self.text(".facts"))
        link = b.run("return document.querySelector('#details a').getAttribute('href')")
        with open(os.path.join(folder, link)) as file:
            self.assertIn(self.text("#details pre:last-child").strip(), file.read())

    def test_links_lead_to_the_parts(self):
        b = self.open(CALM)
        self.assertEqual(self.count("main > section"), self.count("nav a"))
        b.click("nav a:last-child")
        b.click("nav a[href='#time']")  # the links stay in sight
        bar, part = self.boxes("nav")[0], self.boxes("#time")[0]
        self.assertEqual(0, bar[1])
        self.assertTrue(bar[3] <= part[1] < bar[3] + 20)

    def test_it_prints(self):
        for name in (CALM, "lossy"):
            pdf = self.open(name).pdf()
            self.assertEqual(b"%PDF", pdf[:4])
            self.assertGreater(len(pdf), 20000)
