"""What the page of a run begins with: the playback, or the operations that failed."""
import re

from page_case import DiagramCase

SCREENS = [(1280, 720), (390, 800)]
ROWS = "#operations .scroll > table > tbody > tr"


class FirstScreenTest(DiagramCase):
    def test_a_valid_gossip_run_shows_its_playback(self):
        for name in ("partitioned", "world", "hidden"):
            for width, height in SCREENS:
                with self.subTest(name, width=width):
                    self.open(name, width, height)
                    self.assertLess(max(box[3] for box in self.boxes(".play, .stage .node")), height)
                    self.assertEqual(0, self.count("#operations"))

    def test_hidden_values_get_no_delivery_times(self):
        self.open("hidden")
        self.assertNotRegex(self.text("main"), "[Dd]elivery|knew it after")
        self.assertRegex(self.text(".summary"), r"^\d+ messages between nodes")
        self.browser.emulate(prefers_reduced_motion="reduce")
        self.browser.run("hearsay.film.show(null, hearsay.data.between.find(m => m.sent > 0).sent)")
        self.assertGreater(self.state(".stage")["flights"], 0)  # though it took no time

    def test_named_operations_come_with_their_messages(self):
        for name, kinds in (("transactions", ["txn"]), ("kafka", ["poll", "commit_offsets"]),
                            ("counter", ["read"]), ("named", ["take"])):
            with self.subTest(name):
                b = self.open(name)
                count = b.run("return hearsay.data.anomalies.find(a => a.proofs[0]).proofs.length")
                self.assertEqual([kind + end for kind in kinds for end in ("", "_ok")] * count,
                                 self.all("[open] > .exchange tr:not(.muted) b"))
                self.assertLess(self.boxes("[open] > .exchange tr")[0][3], 900)
        self.assertIn("ticket 20 was given twice", self.text(".verdict"))
        self.assertEqual(2, self.text(".exchange").count("take_ok ticket 20"))
        self.assertIn("raft_append", self.text(".exchange"))

    def test_two_operations_of_a_client_at_one_instant_have_their_own_messages(self):
        b = self.open("twins")
        self.assertEqual([2e6, 2e6], b.run("return hearsay.data.operations.map(op => op.invoke_us)"))
        self.assertEqual(['echo echo "a"', 'echo_ok echo "a"', 'echo echo "b"', 'echo_ok echo "b"'],
                         b.run("""return [...hearsay.messageTable(hearsay.data.operations, hearsay.data,
                           hearsay).querySelectorAll(".text")].map(e => e.textContent)"""))

    def test_a_long_witness_is_folded(self):
        b = self.open("wide")
        b.wait("document.querySelector('.proofs .bar')")
        self.assertEqual((12, 12), (self.count(".proofs .bar"), self.count(".exchange tbody")))
        b.click(".whole summary")
        b.wait("document.querySelector('.whole .bar')")
        self.assertEqual(b.run("return hearsay.data.operations.length"), self.count(".whole .bar"))

    def test_the_labels_of_a_witness_fit_and_keep_their_tags_and_replies(self):
        for name, form in (("transactions", r"^T\d "), ("wide", r"\\u202eW*… → \w")):
            with self.subTest(name):
                self.open(name, 375).wait("document.querySelector('.proofs .bar')")
                labels = "#anomalies :not(details) > .case .strong, #anomalies > .case .strong"
                left, _, right, _ = self.boxes(".proofs")[0]
                self.assertGreater(self.count(labels), 1)
                for text, box in zip(self.all(labels), self.boxes(labels)):
                    self.assertRegex(text, form)
                    self.assertTrue(left <= box[0] and box[2] <= right, box)
                self.assertNotIn("\u202e", self.text("#anomalies"))

    def test_the_filter_says_that_it_skips_long_reads(self):
        b = self.open("lossy")
        self.assertEqual("", self.text(".caveat"))
        length = b.run("return parseInt(hearsay.data.operations.findLast(op => op.is_shortened).answered)")
        self.set("#operations [type=search]", "read %d" % length, "input")
        self.assertNotIn("%d values" % length, self.text("#operations .list"))
        self.assertRegex(self.text(".caveat"), r"does not search the long values of \d+ operations")

    def test_a_checker_that_names_none_gets_a_list_with_filters(self):
        for width, height in SCREENS:
            b = self.open("tickets", width, height)
            self.assertLess(self.boxes(ROWS)[0][3], height)
        self.assertIn('take who "<i>me</i>"', self.text(ROWS))
        for query, tickets in (("2", [2]), ("([", []), ("take 20 or 21", [20, 20, 21])):
            self.set("#operations [type=search]", query, "input")
            self.assertEqual(["ok %d" % n for n in tickets], sorted(self.all(ROWS + " > :last-child")))
        b.click(ROWS + " button")
        self.assertIn("take_ok ticket 2", self.text("#operations .exchange"))
        b.click(ROWS + " button")
        self.assertEqual(3, self.count(ROWS))

    def test_the_list_goes_to_a_page_a_moment_and_an_outcome(self):
        b = self.open("tickets")
        b.click("#operations .list + .controls button + button")
        self.assertRegex(self.text("#operations [role=status]"), r"^13 to 24 of \d+ operations")
        self.set("#operations [type=number]", 7, "input")
        times = self.all(ROWS + " button", "parseFloat(e.textContent)")
        self.assertTrue(times[5] < 7 <= times[6], times)
        self.set("#operations select", "unknown")
        self.assertEqual({"unknown"}, set(self.all(ROWS + " > :last-child span")))

    def test_a_planned_restart_of_a_client_is_no_failure(self):
        b = self.open("restarts")
        restarts = b.run("return hearsay.data.stats['by-f'].crash.count")
        choices = self.all("#operations option")
        self.assertEqual(["failed (0)", "unknown (0)", "planned (%d)" % restarts], choices[2:])
        self.set("#operations select", "planned")
        self.assertEqual({"the client restarts "}, set(self.all(ROWS + " > :nth-child(4)")))
        self.assertNotIn("crash", self.text("main"))
        self.assertEqual({"0"}, set(self.all("#time tbody tr > :nth-child(4)")))
        self.assertRegex(self.text("#details"), r"Successful operations\s+(\d+) of \1\n")
        self.assertIn("the client restarts: %d times" % restarts, self.text("#details"))

    def test_who_leads_is_a_line_for_each_node_below_the_faults(self):
        self.open("tickets")
        self.assertEqual(["Faults", "Leaders"], self.all("#time figcaption b")[:2])
        self.assertEqual(["n0", "n1", "n2"], self.all(".leaders svg text"))
        first, second = re.findall(r"(n\d) from (\S+) s to (\S+) s", self.label(".leaders svg"))
        self.assertEqual(("n0", "3.3"), (first[0], first[2]))
        self.assertTrue(3.3 < float(second[1]) < 6, second)

    def test_the_other_states_of_raft_are_folded_steps(self):
        b = self.open("tickets")
        self.assertNotRegex(self.text("main"), "raft (term|role|commit|lag of)")
        b.click("#gauges summary")
        b.wait("document.querySelector('#gauges .trend')")
        self.assertRegex(self.text("#gauges table"), r"raft term\s+2")
        self.assertEqual(["n0", "n1", "n2"], self.all("[aria-label^='raft term over'] .trend"))
        self.assertNotRegex(self.text("#gauges"), "mean|distribution")

    def test_the_diagram_of_three_nodes_has_room(self):
        self.open("tickets")
        lanes = self.boxes(".diagram .grid")
        self.assertGreater(abs(lanes[2][1] - lanes[0][1]), 200)
        self.assertLess(self.state(".diagram")["arrows"], 100)
