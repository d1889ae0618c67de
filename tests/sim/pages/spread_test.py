"""The cluster that is played, in a browser."""
from page_case import DiagramCase

STAGE, DIAGRAM = ".stage", ".diagram"

# The page presses the button itself, since on a busy machine a click may arrive after the playback's end.
PRESS_AT_FIRST_MESSAGE = """
    const button = document.querySelector(".play"), stage = document.querySelector(".stage");
    new MutationObserver((_, observer) => {
      if (stage.dataset.playing !== "true" || !stage.querySelector(".message.news").getAttribute("d")) return;
      observer.disconnect();
      window.pressed = button.textContent;
      button.click();
    }).observe(stage, { subtree: true, attributeFilter: ["d"] });"""


class SpreadTest(DiagramCase):
    def scrub(self, part):
        self.set(".scrub", part * 1000, "input")
        return self.state(STAGE)

    def test_playing_goes_on_until_it_is_over_and_can_be_stopped(self):
        b = self.open("calm")
        self.scrub(0.9)
        self.set(".transport select", 0.05)
        b.run(PRESS_AT_FIRST_MESSAGE)
        b.click(".play")
        b.wait("window.pressed")
        self.assertEqual("Pause", b.run("return window.pressed"))
        stopped = self.state(STAGE)
        self.assertEqual("false", stopped["playing"])
        self.assertEqual(stopped["time"], self.state(STAGE)["time"])
        self.set(".transport select", 50)
        b.click(".play")
        b.wait("document.querySelector('.stage').dataset.playing === 'false'")
        self.assertEqual(25, self.state(STAGE)["known"])

    def test_scrubbing_shows_a_moment(self):
        b = self.open("calm")
        counts = [self.scrub(part)["known"] for part in (0.001, 0.94, 1)]
        self.assertEqual(sorted(counts), counts)
        self.assertEqual("25 of 25 nodes know it", self.text(".counted"))
        self.assertEqual(25, self.count(".cluster .node.knows"))
        self.scrub(0.001)
        self.assertEqual([counts[0], 1], [self.count(".cluster .node.knows"), self.count(".cluster .node.origin")])
        b.point(".learned", 0.999, press=True)
        self.assertEqual(25, self.state(STAGE)["known"])
        b.point(".learned", 0.01, press=True)
        self.assertLess(self.state(STAGE)["known"], 3)

    def spreads(self, body, shown, is_last_lost=False):
        """Ten values come to n0, which sends n1 a body for each; then n1 is read.

        Each body is sent twice. Returns the types of messages that brought values, how many messages
        carried the last one, and what taught it to n1, and when: "message 200"."""
        operations, messages = [], []
        for i in range(10):
            t, value = 1000 * i, 7 * i
            operations += [{"node": "n0", "gives": value, "invoke_us": t},
                           {"node": "n1", "shows": [value] if shown else [], "invoke_us": t + 300,
                            "complete_us": t + 400}]
            messages += [[t, "c1", "n0", {"type": "broadcast", "message": value}, t]]
            for late in (100, 150):
                messages.append([t + late, "n0", "n1", {"type": "t", **body(value)}]
                                + [t + late + 100] * (i < 9 or not is_last_lost))
        return self.browser.run("""
            const [operations, messages] = arguments;
            const data = {nodes: ["n0", "n1"], services: [], faults: [], operations};
            const found = hearsay.spreads(hearsay.prepare(data, JSON.stringify(messages)));
            const {carriers, learned: [, {at, by}]} = found.values.find(v => v.value === 63);
            return [found.types, carriers.length,
              `${by ? "message" : "read"} ${at - 9000}`]""", operations, messages)

    def test_values_are_found_in_messages_whatever_the_field(self):
        self.open("echo")
        for body in (lambda v: {"some": v}, lambda v: {"some": [v]},
                     lambda v: {"some": {"n17": [{"at": v}]}}, lambda v: {"some": [["x", v]]},
                     lambda v: {"values": [v], "version": 63, "msg_id": 63}):
            self.assertEqual([["t"], 3, "message 200"], self.spreads(body, True), body(7))
        # A digest names values that do not come with it; a range names none.
        self.assertEqual([[], 1, "read Infinity"], self.spreads(lambda v: {"has": [v]}, False))
        self.assertEqual([[], 1, "read 400"], self.spreads(lambda v: {"range": "0-63"}, True))
        self.assertEqual([["t"], 3, "read 400"], self.spreads(lambda v: {"some": v}, True, True))

    def test_nodes_learn_values_between_the_reads_without_and_with_them(self):
        for name in ("partitioned", "large", "digests"):
            count, wrong, by_read = self.open(name).run("""
                const all = hearsay.spreads(hearsay.data).values.flatMap(v => v.learned.map(
                  (l, node) => [l, v.lacked[node], v.shown[node]]));
                return [all.length, all.filter(([l, lacked, shown]) => l.at < lacked || l.at > shown)
                  .length, all.filter(([l]) => !l.by).length];""")
            self.assertGreater(count, 1000)
            self.assertEqual([0, 0], [wrong, by_read], name)

    def test_a_value_can_be_chosen_by_its_number(self):
        self.open("calm")
        self.set(".choose .value", 42)
        self.assertEqual(42, self.state(STAGE)["value"])
        self.assertIn("value 42 to n1 ", self.text(".summary"))
        self.set(".choose .value", 100000)
        self.assertEqual(["42"], self.all(".choose .value", "e.value"))

    def test_the_keyboard_plays_and_steps(self):
        self.open("calm")
        start = self.press(STAGE, "home")
        first = self.press(STAGE, "right")
        self.assertGreater(first["time"], start["time"])
        self.assertRegex(self.text("#said"), r"^[\d,.]+ ms, \d+ of 25 nodes know it$")
        self.assertGreater(self.press(STAGE, "right")["time"], first["time"])
        self.assertEqual(first["time"], self.press(STAGE, "left")["time"])
        self.set("[aria-label=Speed]", 0.001)  # so that it cannot end between two keys
        self.assertEqual("true", self.press(STAGE, "space")["playing"])
        self.assertEqual("false", self.press(STAGE, "space")["playing"])
        self.assertEqual(25, self.press(STAGE, "end")["known"])

    def test_a_partition_cuts_lines_and_what_was_lost_is_crossed_out(self):
        b = self.open("partitioned")
        self.assertIn("never arrived", self.text(".summary"))
        crossed, cut = 0, set()
        for step in range(40):
            self.scrub(step / 40)
            crossed += b.run("return document.querySelector('.message.lost').getTotalLength()")
            apart = self.count(".cluster .node.apart")
            cut.add(self.count(".link.cut") > 0)
            self.assertEqual("partition" in self.text(".now"), apart > 0)
        self.assertEqual({True, False}, cut)
        self.assertGreater(crossed, 0)

    def test_the_name_of_a_dead_hub_stands_out_from_its_disc(self):
        self.open("hubless")
        self.assertEqual(["n0"], self.all("#spread .node.silent .id"))
        [name], [disc], [outline] = (
            self.all("#spread .node.silent " + part, "getComputedStyle(e)." + paint)
            for part, paint in ((".id", "fill"), (".disc", "fill"), (".disc", "stroke")))
        self.assertEqual(outline, name)
        self.assertNotEqual(disc, name)
        self.assertIn("down", self.text(".graph-legend"))

    def test_a_ring_on_a_telephone_shows_its_links_and_all_columns_of_its_tables(self):
        self.open("ring", 420, 900)
        first, second = self.boxes("#spread .node .disc")[:2]
        apart = ((second[0] - first[0]) ** 2 + (second[1] - first[1]) ** 2) ** 0.5
        self.assertLess(first[2] - first[0], 0.6 * apart)
        self.assertEqual([0, 0, 0], self.all("#overview .scroll", "e.scrollWidth - e.clientWidth"))

    def test_a_node_that_has_crashed_stays_down(self):
        self.open("crashed")
        self.assertEqual(["down"], self.all("#spread .node.silent", "e.lastChild.textContent"))

    def test_nodes_that_are_paused_are_grey(self):
        b = self.open("lossy")
        paused = b.run("""
            const f = hearsay.data.faults.filter(f => f.fault === 'pause')[0];
            return [hearsay.struck(hearsay.data, (f.from_us + f.to_us) / 2).silent.size,
                    hearsay.struck(hearsay.data, -1).silent.size, f.silenced.length]""")
        self.assertEqual(paused[2], paused[0])
        self.assertEqual(0, paused[1])

    def test_texts_of_hubs_can_be_read_over_the_lines(self):
        for width in (390, 1280):
            b = self.open("partitioned", width)
            inside = b.run("""
                return [...document.querySelectorAll('.cluster .node')].filter(node => {
                  const text = node.querySelector('.id').getBoundingClientRect();
                  const disc = node.querySelector('.disc').getBoundingClientRect();
                  return text.left >= disc.left && text.right <= disc.right && text.top >= disc.top
                    && text.bottom <= disc.bottom;
                }).map(node => node.querySelector('.id').textContent)""")
            self.assertEqual(["n0", "n1"], inside[:2])
        # Times have a wide edge in the colour of the page, which hides the lines around them.
        paper, edge, width = b.run("""
            const style = getComputedStyle(document.querySelector('.node .after'));
            return [getComputedStyle(document.body).backgroundColor, style.stroke, style.strokeWidth]""")
        self.assertEqual([paper, True], [edge, float(width[:-2]) >= 6])

    def test_the_shape_is_that_of_the_messages(self):
        self.open("calm")
        self.assertIn("The script chose the topology star. Nodes talk over a star around n0", self.text(".about"))
        self.assertIn("Values travelled in hub_down, hub_up messages.", self.text(".about"))
        self.open("large")
        self.assertIn("Nodes talk over a grid", self.text(".about"))

    def test_shapes_are_known(self):
        b = self.open("echo")
        shape = """
            const [n, pairs] = arguments, topology = [];
            for (let i = 0; i < n; i++) topology.push([]);
            for (const [a, b] of pairs) { topology[a].push(b); topology[b].push(a); }
            const found = hearsay.layout({ servers: n, nodes: topology.map((_, i) => "n" + i),
              drawn: n, between: [], topology });
            const spots = new Set(found.places.map(p => p.x.toFixed(3) + p.y.toFixed(3)));
            return [found.shape, spots.size === n, found.places.every(
              p => p.x >= -0.01 && p.x <= 1.01 && p.y >= -0.01 && p.y <= 1.01)];"""
        for name, n, pairs in (
                ("star", 6, [[2, i] for i in range(6) if i != 2]),
                ("line", 7, [[i, i + 1] for i in range(6)]),
                ("line", 30, [[i, i + 1] for i in range(29)]),
                ("ring", 6, [[i, (i + 1) % 6] for i in range(6)]),
                ("total", 5, [[a, b] for a in range(5) for b in range(a)]),
                ("line", 2, [[0, 1]]),
                ("tree", 13, [[(i - 1) // 3, i] for i in range(1, 13)]),
                ("grid", 9, [[i, i + 1] for i in range(9) if i % 3 < 2]
                 + [[i, i + 3] for i in range(6)]),
                ("grid", 7, [[i, i + 1] for i in range(6) if i % 3 < 2]
                 + [[i, i + 3] for i in range(4)]),
                ("mesh", 8, [[i, i ^ d] for d in (1, 2, 4) for i in range(8) if i & d]),
                ("chords", 8, [[i, (i + 1) % 8] for i in range(8)] + [[0, 2]]),
                ("levels", 9, [[0, 1], [1, 2], [0, 2]] + [[i % 3, i] for i in range(3, 9)]),
                ("dense", 6, [[a, b] for a in range(6) for b in range(a) if a + b != 5]),
                ("apart", 3, [])):
            with self.subTest(name, n=n):
                self.assertEqual([name, True, True], b.run(shape, n, pairs))

    def test_lines_that_nobody_uses_shape_nothing(self):
        b = self.open("echo")
        shape = """
            const [told, used] = arguments, all = [...Array(10).keys()];
            const found = hearsay.layout({ servers: 10, nodes: all, drawn: 10,
              topology: all.map(a => all.filter(b => a !== b && Math.abs(a - b) <= told)),
              between: used.map(([from, to]) => ({from, to})) });
            return [found.shape, found.hubs, found.follows];"""
        star = [[3, i] for i in range(10) if i != 3]
        line = [[i, i + 1] for i in range(9)]
        for told, used, expected in (
                (9, star, ["star", [3], False]), (1, star, ["star", [3], False]),
                (1, line + star * 20, ["star", [3], False]), (1, line, ["line", [], True]),
                (1, [], ["line", [], True]), (1, line * 5 + [[0, 9]], ["line", [], True])):
            self.assertEqual(expected, b.run(shape, told, used))

    def test_without_values_all_messages_are_played(self):
        b = self.open("kafka")
        self.assertIsNone(b.run("return document.querySelector('.choose')"))
        self.assertRegex(self.text(".summary"), r"^[\d,]+ messages between nodes")
        flights = [self.scrub(step / 20)["flights"] for step in range(20)]
        self.assertGreater(max(flights), 0)
        self.assertIsNone(self.open("echo").run("return document.querySelector('#spread')"))

    def test_those_who_want_less_motion_see_lines(self):
        b = self.open("calm")
        b.emulate(prefers_reduced_motion="reduce")
        self.scrub(0.945)
        self.assertEqual([True, False], b.run("""
            return ['message', 'way'].map(kind =>
              !document.querySelector(`.${kind}.news`).getAttribute('d'))"""))
        self.press(STAGE, "home", "space")
        b.wait("document.querySelector('.stage').dataset.playing === 'false'")
        self.assertEqual(25, self.state(STAGE)["known"])

    def test_the_diagram_shows_the_same_messages(self):
        b = self.open("partitioned")
        value = int(self.state(STAGE)["value"])
        b.click(".to-diagram button")
        self.assertIn("value %d" % value, self.text(".marked"))
        before = self.state(DIAGRAM)
        b.click(".marked button")
        self.assertEqual(before["arrows"], self.state(DIAGRAM)["arrows"])
        self.assertTrue(b.run("return document.querySelector('.marked').hidden"))
