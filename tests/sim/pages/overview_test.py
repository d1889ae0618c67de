"""The first screen of a broadcast's page: the verdict, the graph, and the two breakdowns."""
import json
from pathlib import Path

import runs
from page_case import DiagramCase, PageCase

WIDTH, HEIGHT = 1280, 800
PARTS = [".verdict", ".stage", ".graph-legend", ".play", "#main-figures", "#where-time",
         "#where-messages"]


class OverviewTest(DiagramCase):
    def rows(self, selector):
        return self.all(selector + " tbody tr:not(.path-row)", "[...e.cells].map(c => c.textContent)")

    def test_passing_and_failing_runs_show_everything_in_the_same_place(self):
        places = []
        for name, title in (("calm", "✔ Valid"), ("partitioned", "✔ Valid"),
                            ("ring", "✘ Correct, but too slow for 3e"), ("disconnected", "✘ Invalid")):
            with self.subTest(name):
                b = self.open(name, WIDTH, HEIGHT)
                self.assertEqual(title, self.text("h1"))
                for part in PARTS:
                    [(left, top, right, bottom)] = self.boxes(part)
                    self.assertTrue(0 <= left < right <= WIDTH and 0 <= top < bottom <= HEIGHT, part)
                [stage], nodes = self.boxes(".stage"), self.boxes(".stage .disc")
                self.assertEqual([True] * 25, [stage[1] <= box[1] < box[3] <= stage[3] for box in nodes])
                self.assertEqual([], b.run("""
                    return [...document.querySelectorAll("#overview .scroll, .verdict p")].filter(e =>
                      e.scrollWidth > e.clientWidth || e.scrollHeight > e.clientHeight + 1)
                      .map(e => e.innerText)"""))
                places.append(stage)
        self.assertEqual([places[0]] * 4, places)

    def test_the_slowest_value_has_one_time_everywhere(self):
        self.open("ring", WIDTH, HEIGHT)
        results = json.loads(Path(runs.page("ring")).with_name("results.json").read_text())
        slowest = results["spread"]["time-breakdown"]["slowest"]
        time = "{:,.0f} ms".format(slowest["total-ms"])
        self.assertEqual(["the slowest value", time, str(slowest["hops"])], self.rows("#where-time")[1][:3])
        self.assertEqual(slowest["value"], self.state(".stage")["value"])
        self.assertEqual(time, self.text(".clock"))
        self.assertIn(time, self.all(".node .after"))
        self.assertIn("all 25 after " + time, self.text(".summary"))
        self.assertIn(time, self.all("#figures .true .value"))
        self.assertEqual(slowest["hops"], self.count(".link.to-last"))

    def test_the_long_waits_and_the_network_are_named_as_in_the_terminal(self):
        self.open("ring", WIDTH, HEIGHT)
        self.assertRegex(self.text("#where-time .wait"),
                         r"ms at \d+ nodes, until the timer of the library sent it \(it fires every \d+ ms\)")
        self.assertIn("in the network alone exceed the limit of 1,000 ms.", self.text("#where-time"))

    def test_the_typical_value_of_the_graph_is_that_of_the_table(self):
        self.open("ring", WIDTH, HEIGHT).click(".choose button")
        self.assertEqual(self.rows("#where-time")[0][1], self.press(".stage", "end") and self.text(".clock"))

    def test_a_missed_limit_stands_beside_its_figure(self):
        self.open("ring", WIDTH, HEIGHT)
        name, value, limit, outcome = self.rows("#main-figures")[1]
        self.assertEqual(["median stable latency", "1,000 ms", "too slow"], [name, limit, outcome])
        self.assertIn("The median stable latency is %s, and the limit is 1,000 ms." % value,
                      self.text(".verdict"))

    def test_time_after_drops_has_its_own_part(self):
        self.open("partitioned", WIDTH, HEIGHT)
        self.assertIn("after drops", self.text("#where-time thead"))
        self.assertGreater(self.count(".path .dropped"), 0)
        self.open("calm", WIDTH, HEIGHT)
        self.assertNotIn("drops", self.text("#where-time"))

    def test_values_that_were_not_traced_get_the_reason_and_no_times(self):
        self.open("encoded", WIDTH, HEIGHT)
        self.assertIn("Values could not be traced: ", self.text("#where-time"))
        self.assertEqual([["gossip"]], [row[:-1] for row in self.rows("#where-messages")])
        self.assertEqual(0, self.count(".path, .choose, .link.to-last"))

    def test_a_run_that_never_began_keeps_its_graph_and_says_so(self):
        self.open("unstarted", WIDTH, HEIGHT)
        self.assertEqual(5, self.count(".stage .node"))
        self.assertIn("No node got a value", self.text("#overview"))
        self.assertNotRegex(self.text(".learned"), r"\de-\d|0000000")


class OldRunTest(PageCase):
    def test_a_run_without_breakdowns_keeps_its_graph_and_figures(self):
        b = self.open(runs.of_last_release(), WIDTH, HEIGHT)
        self.assertEqual([1, 0], [self.count("#main-figures"), self.count("#where-time, #where-messages")])
        self.assertIn("stored without a breakdown", self.text("#overview"))
        self.assertEqual(5, self.count(".stage .node.knows"))
        self.assertNotIn("could not be drawn", self.text("main"))
        self.assertEqual([], b.complaints())
