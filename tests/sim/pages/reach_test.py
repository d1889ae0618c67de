"""The true spread, the load per node and regions, in a browser."""
import os

import runs
from page_case import DiagramCase


class ReachTest(DiagramCase):
    def test_a_run_has_its_true_times_and_the_load_of_its_nodes(self):
        b = self.open("calm")
        self.assertRegex(self.text(".measures"), r"^Messages per value[\s\d.]+A typical value to reach")
        self.assertRegex(self.text("#reach .measures"), r"\d ms\s+mean delivery time")
        self.assertEqual(3, self.count("#reach .curve"))
        self.assertRegex(self.text("#load figcaption"), r"^n0 is the busiest node, with \d+ kB")
        b.click("#load button:nth-child(2)")
        self.assertRegex(self.text("#load figcaption"), r"^n0 is the busiest node, with \d+;")
        self.assertEqual(0, self.count(".sample"))

    def test_an_axis_of_few_whole_numbers_repeats_no_label(self):
        self.assertEqual(["0", "1", "2", "3"], self.open("calm").run("""
            const x = { domain: [0, 3], format: hearsay.whole };
            const { svg } = hearsay.frame({ width: 900, height: 100, x, label: "hops" });
            return [...svg.querySelectorAll("text")].map((e) => e.textContent);"""))

    def test_regions_are_groups(self):
        self.open("world")
        circles, nodes = self.boxes(".cluster .region"), self.boxes(".cluster .node .disc")
        self.assertEqual([8, 8], [len(circles), self.count("#load .region")])
        for i, (left, top, right, bottom) in enumerate(nodes):
            x, y, circle = (left + right) / 2, (top + bottom) / 2, circles[i % 8]
            self.assertTrue(circle[0] < x < circle[2] and circle[1] < y < circle[3], i)

    def test_the_nodes_of_regions_have_their_names(self):
        self.open("world")
        self.assertEqual([f"n{i}" for i in range(48)], self.all(".cluster .node .id"))

    def test_no_link_or_message_is_drawn_over_a_name(self):
        self.open("world")
        are_names = self.all(".cluster :is(line, path, text)", "e.tagName === 'text'")
        self.assertEqual({False, True}, set(are_names))
        self.assertEqual(sorted(are_names), are_names)  # SVG paints in the order of the document

    def test_a_large_run_has_curves_and_a_sample_in_place_of_its_messages(self):
        self.open("many")
        self.assertEqual([1, 0], [self.count(".sample .route"), self.count("#spread")])
        self.assertRegex(self.text(".sample figcaption"), r"when \d+ of 600 nodes got it")
        self.assertLess(os.path.getsize(runs.page("many")), 400000)

    def test_a_run_without_values_has_neither(self):
        self.open("echo")
        self.assertEqual(0, self.count("#reach, #load"))
