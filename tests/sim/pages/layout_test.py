"""A user's own graph in the report, in a browser."""
import math

from page_case import DiagramCase


def two_levels(n):
    return [[i, i // 5 * 5] for i in range(n) if i % 5] + [[a, (a + 5) % n] for a in range(0, n, 5)]


class LayoutTest(DiagramCase):
    def places(self, n, pairs):
        return self.browser.run("""
            const [n, pairs] = arguments, topology = Array.from({ length: n }, () => []);
            for (const [a, b] of pairs) topology[a].push(b);
            return hearsay.layout({ servers: n, drawn: n, between: [], topology })
              .places.map(p => [p.x * 1.8, p.y]);""", n, pairs)

    def test_leaves_are_nearest_to_their_own_hub_each_time(self):
        self.open("echo")
        places = self.places(25, two_levels(25))
        self.assertEqual(places, self.places(25, two_levels(25)[::-1]))
        for i, place in enumerate(places):
            self.assertEqual(i // 5 * 5, min(range(0, 25, 5), key=lambda h: math.dist(place, places[h])))

    def test_two_clusters_lie_side_by_side_and_nodes_stay_apart(self):
        self.open("echo")
        for half, bridges in ((12, [[0, 12]]), (50, [[0, 50]]), (12, [])):
            places = self.places(2 * half, bridges + [
                [at + i, at + (i + d) % half] for at in (0, half) for i in range(half) for d in (1, 5)])
            left, right = sorted([x for x, _ in part] for part in (places[:half], places[half:]))
            self.assertLess(max(left), min(right))
            self.assertGreater(min(math.dist(p, q) for i, p in enumerate(places) for q in places[:i]), 0.04)

    def test_the_page_names_the_graph_and_leads_with_the_judged_figures(self):
        self.open("chosen")
        self.assertIn("The script chose the topology random:4.", self.text(".about"))
        self.assertIn("too slow for 3d", self.text(".verdict"))
        self.assertEqual(["verdict", "spread", "overview"], self.all("main > section", "e.id")[:3])
        self.assertIn("median stable latency", self.text("#overview"))
        self.assertIn("Messages per operation", self.text(".measure"))

    def test_the_box_has_room_for_a_long_value(self):
        self.open("long")
        self.assertEqual([["123456789012", True]],
                         self.all("input.value", "[e.value, e.scrollWidth <= e.clientWidth]"))
