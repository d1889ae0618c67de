"""The page of a comparison, in a browser."""
from page_case import PageCase
from runs import comparison


def broadcasts():
    return comparison("broadcast", "--bin", "challenges/broadcast_3b.lua", "--bin",
                      "./node challenges/broadcast_3d.lua window=0.1", "--bin",
                      "challenges/broadcast_3e.lua", "--node-count", "25", "--rate", "100",
                      "--latency", "100", "--time-limit", "5", "--cost", "messages")


class FrontierTest(PageCase):
    def test_all_runs_and_published_ones_are_points_and_rows(self):
        b = self.open(broadcasts(), 390, 800)
        self.assertLessEqual(b.run("return document.scrollingElement.scrollWidth"), 390)
        self.assertLessEqual(max(box[2] for box in self.boxes("#frontier th")), 390)
        b = self.open(broadcasts())
        self.assertEqual([], b.complaints())
        self.assertEqual([16, 13, 16], [self.count("#frontier .point"), self.count(".point.other"),
                                        self.count("#frontier tr:has(td)")])
        self.assertEqual([3, 13], [self.count(".picture .name"), self.count(".point.faint")])
        self.assertNotIn("teivah", self.text("#frontier"))
        b.click("#frontier .published button")
        self.assertIn("teivah", self.text("#frontier .published:last-child"))
        self.assertEqual(0, self.count(".point.faint"))
        for group, count in (("tbody:first-of-type", 3), ("tbody.published", 13)):
            figures = self.all("#frontier %s td:nth-child(2)" % group, "Number(e.textContent)")
            self.assertEqual([count, sorted(figures)], [len(figures), figures])
        names = self.boxes(".picture .name")
        self.assertEqual([], [(p, q) for i, p in enumerate(names) for q in names[:i]
                              if p[0] < q[2] and p[2] > q[0] and p[1] < q[3] and p[3] > q[1]])

    def test_a_row_names_the_limits_that_it_exceeds(self):
        self.open(comparison("over", "challenges/broadcast_3e.lua", "window=0.1,3", "--time-limit", "5",
                             "--limits", "max=1500"))
        self.assertEqual(["too slow", "cheapest"],
                         self.all("#frontier tbody tr", "e.cells[4].textContent"))
        [marked] = self.all(".compared .no", "e.closest('tr').textContent")
        self.assertRegex(marked, "✘ [\\d,]+ ms.*too slow")

    def test_it_names_a_changed_policy_and_marks_the_figure_that_misses_a_limit(self):
        b = self.open(comparison("policy", "challenges/broadcast_3e.lua", "topology=star,grid",
                                 "--node-count", "9", "--latency", "100", "--time-limit", "3",
                                 "--limits", "messages=1000,max=1"))
        self.assertEqual([], b.complaints())
        self.assertEqual(["A grid has no hub, so the nodes use the batch policy."],
                         self.all("#heading .caution"))
        limits = self.all(".compared thead .muted td")
        self.assertEqual(["1 ms"] * 2,
                         [limits[i] for i in self.all(".compared .no", "e.parentNode.cellIndex")])

    def test_it_opens_on_the_limit_that_decided_with_the_worst_seed(self):
        options = ("challenges/broadcast_3e.lua", "window=0.1,3", "--time-limit", "5", "--seeds", "3")
        b = self.open(comparison("worst", *options, "--limits", "median=5000,max=1500"))
        self.assertEqual([], b.complaints())
        self.assertIn("against max latency", self.label(".picture svg"))
        worst = self.all("#frontier tbody tr", "e.cells[3].textContent")[0]
        self.assertIn(worst + " ms", self.text(".compared"))
        self.assertRegex(self.text(".deciding"), r"(?s)per value.*median ms.*max ms")
        b = self.open(comparison("bytes", *options, "--limits", "busiest=1"))
        self.assertEqual([], b.complaints())
        self.assertIn("against bytes at the busiest node", self.label(".picture svg"))

    def test_a_point_shows_which_limit_it_misses(self):
        b = self.open(comparison("other", "challenges/broadcast_3e.lua", "window=0.1,1", "--time-limit",
                                 "5", "--limits", "median=5000,all=700"))
        self.assertEqual([], b.complaints())
        self.assertIn("against delivery latency", self.label(".picture svg"))
        self.assertEqual([1, 1], [self.count(".picture path.point.over"),
                                  self.count(".picture circle.point")])
        self.assertIn("misses the limit on maximum time to all nodes", self.text(".picture"))
        b.run("document.querySelector('.picture svg').focus()")
        b.keys("end")
        self.assertRegex(self.text("#said"), "^window=1,.*misses the limit on maximum time")

    def test_it_begins_with_the_winner_and_the_frontier(self):
        self.open(broadcasts())
        self.assertRegex(self.text(".verdict"), r"^1 of 3 rows failed\s+broadcast_3e.lua is the cheapest\.\s+One seed")
        self.assertEqual(["heading", "frontier"], self.all("main > section", "e.id")[:2])
        self.assertLess(self.boxes(".compared")[0][3], 500)

    def test_a_tie_names_both_rows(self):
        b = self.open(comparison("tie", "challenges/broadcast_3b.lua", "--topology", "ring,line",
                                 "--node-count", "2", "--time-limit", "3"))
        self.assertEqual([], b.complaints())
        self.assertRegex(self.text(".verdict"), r"(?s)ring.*line.*tie|line.*ring.*tie")

    def test_it_says_when_no_row_wins(self):
        b = self.open(comparison("no-winner", "challenges/broadcast_3b.lua", "--topology", "ring,line",
                                 "--challenge", "3e", "--time-limit", "3"))
        self.assertEqual([], b.complaints())
        self.assertNotIn("cheapest", self.text(".compared"))
        self.assertRegex(self.text(".verdict"), "Every choice within the limits has a failure or a warning")

    def test_each_condition_has_its_winner_and_its_own_frontier(self):
        page = comparison("crash", "challenges/broadcast_3e.lua",
                          "topology=star,random:4", "--challenge", "3e", "--time-limit", "8",
                          "--faults", "crash:n0@5")
        for width, height in ((420, 800), (1366, 768)):
            b = self.open(page, width, height)
            self.assertEqual([], b.complaints())
            self.assertLessEqual(b.run("return document.scrollingElement.scrollWidth"), width)
            _, _, right, bottom = self.boxes(".compared")[0]
            self.assertTrue(right <= width and bottom <= height)
            self.assertRegex(self.text(".compared"), r"(?s)limit of 3e.*without faults\s+star.*cheapest"
                             r".*random:4.*with crash:n0@5\s+star.*INVALID.*random:4.*cheapest")
        self.assertRegex(self.text(".verdict"), r"(?s)Without faults, star .*crash:n0@5, it is random:4")
        self.assertEqual([13, 0], [self.count("#group-%d .point.other" % i) for i in (0, 1)])
        self.assertEqual([1, 0], [self.count("#group-1 .point.bad"), self.count("#group-1 .frontier")])
        self.assertNotIn("star", self.label("#group-1 .picture svg"))

    def test_nothing_on_the_frontier_is_beaten_in_both(self):
        b, svg = self.open(broadcasts()), ".picture svg"
        self.assertRegex(self.label(svg), "median latency.* Best trade-offs: .*broadcast_3e.lua")
        self.assertNotIn("broadcast_3b.lua", self.label(svg))
        b.click(".controls[role=group] button:nth-child(2)")
        self.assertIn("max latency", self.label(svg))

    def test_names_leave_the_limits_readable(self):
        for width in (390, 800, 1280):
            self.open(broadcasts(), width)
            limits = [box for text, box in zip(self.all(".picture text"), self.boxes(".picture text"))
                      if text in ("3d", "3e")]
            self.assertEqual(2, len(limits))
            for left, top, right, bottom in limits:
                self.assertEqual([], [box for box in self.boxes(".picture .name, .picture .point")
                                      if box[0] < right and box[2] > left
                                      and box[1] < bottom - 3 and box[3] > top + 3])

    def test_names_cover_no_mark_and_stay_in_the_picture(self):
        page = comparison("windows", "challenges/broadcast_3e.lua", "window=0.1..3",
                          "--node-count", "25", "--rate", "100", "--latency", "100",
                          "--time-limit", "2", "--limits", "max=2000")
        for width in (390, 800, 1280):
            self.open(page, width)
            self.assertEqual(1, self.count(".picture circle.best"))
            edge = self.boxes(".picture svg")[0][2]
            marks = self.boxes(".picture :is(.point, circle.best)")
            for left, top, right, bottom in self.boxes(".picture .name"):
                self.assertLessEqual(right, edge)
                self.assertEqual([], [box for box in marks if box[0] < right and box[2] > left
                                      and box[1] < bottom - 3 and box[3] > top + 3])

    def test_arrow_keys_go_from_point_to_point(self):
        b = self.open(broadcasts())
        b.run("document.querySelector('.picture svg').focus()")
        b.keys("home")
        self.assertRegex(self.text("#said"), r"^everyone to everyone, no acknowledgements")
        b.keys("right")
        first = self.text("#said")
        self.assertEqual([1, 1], [self.count("tr.chosen"), self.count(".point.chosen")])
        b.keys("end")
        self.assertNotEqual(first, self.text("#said"))
        self.assertIn(self.text(".tip b"), self.text("#said"))

    def test_zeros_have_a_place(self):
        for name, options in (("kafka", ["--bin", "challenges/kafka_5a.lua", "--node-count", "1"]),
                              ("echo", ["--bin", "challenges/echo_1.lua"])):
            b = self.open(comparison(name, "--time-limit", "2", *options))
            self.assertEqual([], b.complaints())
            self.assertNotRegex(self.text("main"), r"NaN|undefined|could not be drawn")
