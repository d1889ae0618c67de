"""The space-time diagram of the messages, in a browser."""
import os

import runs
from page_case import DiagramCase

DIAGRAM, STRIP = ".diagram", ".strip"
LEFT, TOP, LANE = 64, 16, 520 / 24  # pixels: where lanes begin, the first, and from one to the next


class MessagesTest(DiagramCase):
    def expected(self, condition, t0, t1):
        """How many messages between nodes are under way in a window, looked up one by one."""
        return self.browser.run("""
            const {messages, nodes} = hearsay.data, [t0, t1, condition] = arguments;
            const passes = new Function("m", "return " + condition);
            const isClient = (node) => nodes[node].startsWith("c");
            return messages.filter(m => m.sent <= t1 && m.until >= t0
              && !isClient(m.from) && !isClient(m.to) && passes(m)).length;""",
                                t0, t1, condition)

    def window(self, t0, t1):
        self.set(".moment", t0)
        self.set(".moment ~ .moment", t1)
        return self.state(DIAGRAM)

    def test_it_draws_all_messages_that_are_under_way_in_the_window(self):
        self.open("partitioned")
        for t0, t1 in ((0, 1), (3.05, 3.5), (10.2, 12.9)):
            drawn = self.window(t0, t1)
            self.assertAlmostEqual(t0 * 1e6, drawn["t0"], delta=1)
            self.assertAlmostEqual(t1 * 1e6, drawn["t1"], delta=1)
            self.assertEqual(self.expected("true", t0 * 1e6, t1 * 1e6), drawn["arrows"])
            self.assertGreater(drawn["arrows"], 0)

    def test_a_lost_value_leads_to_the_message_that_was_dropped(self):
        b = self.open("unrepaired")
        self.set("#messages select", 9)  # the clients' messages, which hides those between nodes
        b.click(".case > button")
        drawn = self.state(DIAGRAM)
        self.assertGreater(drawn["arrows"], 0)
        self.assertTrue(self.all(".arrow.lost", "e.getAttribute('d')")[0])
        message = b.run("return hearsay.data.messages[arguments[0]]", drawn["chosen"])
        self.assertTrue(message["isLost"] and drawn["t0"] < message["sent"] < drawn["t1"])
        self.assertEqual("value %d clear highlight" % message["body"]["value"], self.text(".marked"))
        self.assertIn("dropped by a partition", self.text(".tip"))

    def test_another_panel_never_leads_to_a_window_without_arrows(self):
        b = self.open("unrepaired")
        self.assertGreater(self.expected("true", 0, 1e8), 4000)
        b.run("hearsay.showMessages(0, 1e8)")
        self.assertGreater(self.state(DIAGRAM)["arrows"], 0)

    def test_filters_change_what_is_drawn(self):
        b = self.open("partitioned")
        whole = self.window(0, 5)["arrows"]
        b.click("[data-type=hub_up]")
        self.assertEqual(self.expected("m.type === 'hub_up'", 0, 5e6),
                         self.state(DIAGRAM)["arrows"])
        b.run("document.querySelector('[data-type=hub_down]').dispatchEvent("
              "new MouseEvent('click', {shiftKey: true}))")
        self.assertEqual(self.expected("m.type.startsWith('hub_')", 0, 5e6),
                         self.state(DIAGRAM)["arrows"])
        b.run("document.querySelector('[data-type=link_ack]').dispatchEvent("
              "new MouseEvent('click', {shiftKey: true}))")
        self.assertEqual(whole, self.state(DIAGRAM)["arrows"])
        name = [("pointerdown", 30, TOP + 7 * LANE), ("pointerup", 30, TOP + 7 * LANE)]
        self.pointer(DIAGRAM, *name)
        self.assertEqual(self.expected("m.from === 7 || m.to === 7", 0, 5e6),
                         self.state(DIAGRAM)["arrows"])
        self.assertEqual("7", b.run("return document.querySelector('#messages select').value"))
        self.pointer(DIAGRAM, *name)
        self.assertEqual(whole, self.state(DIAGRAM)["arrows"])
        b.click("[data-type=hub_up]"), b.click("[data-type=hub_up]")  # alone, then all
        b.click("#messages input[type=checkbox]")
        self.assertGreater(self.state(DIAGRAM)["arrows"], whole)

    def test_the_keyboard_zooms_pans_and_goes_from_message_to_message(self):
        b = self.open("partitioned")
        start = self.window(2, 6)
        closer = self.press(DIAGRAM, "+")
        self.assertLess(closer["t1"] - closer["t0"], start["t1"] - start["t0"])
        self.assertAlmostEqual(4e6, (closer["t0"] + closer["t1"]) / 2, delta=2)
        again = self.press(DIAGRAM, "-")
        self.assertAlmostEqual(start["t0"], again["t0"], delta=2)
        self.assertGreater(self.press(DIAGRAM, "right")["t0"], again["t0"])
        self.assertAlmostEqual(again["t0"], self.press(DIAGRAM, "left")["t0"], delta=2)
        chosen = self.press(DIAGRAM, "n")["chosen"]
        self.assertRegex(self.text("#said"), r"^hub_\w+: n\d+ to n\d+, sent 2\.\d+ s, ")
        self.assertEqual(self.text("#said").split(",")[0], self.text(".tip").split("\n")[0])
        self.assertGreater(self.press(DIAGRAM, "n")["chosen"], chosen)
        self.assertEqual(chosen, self.press(DIAGRAM, "p")["chosen"])
        self.assertEqual(-1, self.press(DIAGRAM, "escape")["chosen"])
        whole = self.press(DIAGRAM, "home")
        self.assertLessEqual(whole["t0"], 0)
        self.assertGreaterEqual(whole["t1"], b.run("return hearsay.data.end_us"))

    def test_the_pointer_finds_arrows(self):
        b = self.open("partitioned")
        self.window(0, 0.6)
        found = set()
        for x in (0.1 + 0.03 * step for step in range(30)):
            b.point(DIAGRAM, x, 0.3)
            i = int(self.state(DIAGRAM)["chosen"])
            if i < 0:
                continue
            found.add(i)
            what, body, distance = b.run("""
                const [i, x, y, LEFT, TOP, LANE] = arguments, {nodes, messages: {[i]: m}} = hearsay.data;
                const c = document.querySelector('.diagram'), {t0, t1} = c.dataset;
                const scale = (c.clientWidth - LEFT - 10) / (t1 - t0);
                const t = Number(t0) + (Math.floor(x * c.clientWidth) - LEFT) / scale;
                const lanes = m.to - m.from, took = m.until - m.sent;
                const lane = m.from + (t - m.sent) / took * lanes;
                return [`${m.type}: ${nodes[m.from]} to ${nodes[m.to]}`,
                  hearsay.bodyText(m),
                  Math.abs(TOP + lane * LANE - Math.floor(y * c.clientHeight))
                    / Math.hypot(1, lanes * LANE / (took * scale))];""", i, x, 0.3, LEFT, TOP, LANE)
            self.assertIn(what, self.text(".tip"))
            self.assertIn(body, self.text(".tip"))
            self.assertLess(distance, 12)
        self.assertGreater(len(found), 3)

    def test_the_wheel_zooms_only_when_the_diagram_has_the_focus(self):
        b = self.open("partitioned")
        wheel = """
            const c = document.querySelector('.diagram'), box = c.getBoundingClientRect();
            const e = new WheelEvent('wheel', {deltaY: -100, clientX: box.x + 500, cancelable: true,
              clientY: box.y + 50});
            c.dispatchEvent(e); return e.defaultPrevented;"""
        before = self.state(DIAGRAM)
        self.assertFalse(b.run(wheel))
        b.run("document.querySelector('.diagram').focus()")
        self.assertTrue(b.run(wheel))
        after = self.state(DIAGRAM)
        self.assertLess(after["t1"] - after["t0"], before["t1"] - before["t0"])

    def test_one_finger_pans_and_two_zoom(self):
        b = self.open("partitioned")
        before = self.window(4, 8)
        self.pointer(DIAGRAM, ("pointerdown", 500, 60), ("pointermove", 400, 60),
                     ("pointerup", 400, 60))
        width = b.run("return document.querySelector('.diagram').clientWidth") - LEFT - 10
        self.assertAlmostEqual(4e6 * 100 / width, self.state(DIAGRAM)["t0"] - before["t0"], delta=2)
        self.pointer(DIAGRAM, ("pointerdown", 400, 60, 1), ("pointerdown", 600, 60, 2),
                     ("pointermove", 400, 60, 1), ("pointermove", 800, 60, 2),
                     ("pointerup", 400, 60, 1), ("pointerup", 800, 60, 2))
        after = self.state(DIAGRAM)
        self.assertAlmostEqual(2e6, after["t1"] - after["t0"], delta=2)

    def test_a_finger_brings_up_a_message_that_stays(self):
        self.open("partitioned", 390, 800)
        self.window(0, 0.6)
        for x in range(80, 340, 10):
            self.pointer(DIAGRAM, *((event, x, 200, 1, "touch") for event in (
                "pointerdown", "pointerup", "pointerleave")))
            if self.state(DIAGRAM)["chosen"] >= 0:
                break
        self.assertRegex(self.text(".tip"), r"^hub_\w+: n\d+ to n\d+\n")
        self.assertFalse(self.browser.run("return document.querySelector('.tip').hidden"))

    def test_the_last_time_is_not_cut_off(self):
        self.open("partitioned")
        self.press(DIAGRAM, "home")
        self.assertIn("30 s", self.all(".diagram text"))
        right = self.boxes(".diagram")[0][2]
        self.assertLessEqual(max(box[2] for box in self.boxes(".diagram text")), right)

    def test_the_strip_moves_the_window(self):
        b = self.open("partitioned")
        self.window(2, 4)
        begin, end, width = b.run("""
            const {messages, end_us} = hearsay.data;
            return [messages[0].sent, end_us, document.querySelector('.strip').clientWidth]""")
        x = lambda part: LEFT + part * (width - LEFT - 10)
        self.pointer(STRIP, ("pointerdown", x(0.5), 20), ("pointerup", x(0.5), 20))
        there = self.state(DIAGRAM)
        self.assertAlmostEqual((begin + end) / 2, (there["t0"] + there["t1"]) / 2, delta=1e3)
        self.pointer(STRIP, ("pointerdown", x(0.6), 20), ("pointermove", x(0.7), 20),
                     ("pointerup", x(0.7), 20))
        self.assertAlmostEqual(there["t0"] + 0.2 * (end - begin), self.state(DIAGRAM)["t0"],
                               delta=1e3)

    def test_a_hundred_thousand_messages_take_few_elements(self):
        b = self.open("large")
        self.assertLess(os.path.getsize(runs.page("large")), 8e6)
        self.assertGreater(b.run("return hearsay.data.messages.length"), 100000)
        whole = self.press(DIAGRAM, "home")
        self.assertEqual(0, whole["arrows"])
        self.assertIn("too many for arrows", self.text(".status"))
        self.assertEqual(25, self.count(".diagram .bar[d^=M]"))  # how busy each node is
        for _ in range(12):
            drawn = self.press(DIAGRAM, "+", "+")
            self.assertLess(self.count(".diagram *"), 200)
        self.assertTrue(0 < drawn["arrows"] <= 4000)
        self.assertEqual(self.expected("true", drawn["t0"], drawn["t1"]), drawn["arrows"])

    def test_lost_messages_and_those_that_the_end_cut_off_are_told_apart(self):
        b = self.open("partitioned")
        reasons = b.run("return hearsay.data.messages.flatMap(m => m.drop ?? [])")
        self.assertEqual({"dropped by a partition"}, set(reasons))
        self.assertIn("; {:,} lost (×)".format(len(reasons)), self.text("#messages .messages p"))
        self.assertEqual([[False, False, True, False], [0], [True, True, False]], b.run("""
            const data = {nodes: ["n0", "n1"], services: [], operations: [],
              faults: [{from_us: 0, to_us: 9, cut: {n1: ["n0"]}}]};
            const {messages} = hearsay.prepare(data, JSON.stringify(
              [[0, 5, 9], [1, 6], [2, "partition"], [2]]
              .map(([sent, ...received]) => [sent, "n0", "n1", {type: "a"}, ...received])));
            return [messages.map(m => m.isLost), messages.filter(m => m.isTwice).map(m => m.index),
              [[1, 0, 1], [1, 1, 0], [9, 0, 1]].map(
                ([t, a, b]) => hearsay.struck(data, t).isCut(a, b))]"""))

    def test_it_has_the_colours_of_the_theme_and_of_paper(self):
        b = self.open("calm")
        colours = ".diagram .arrow[stroke]", "getComputedStyle(e).stroke"
        light = self.all(*colours)
        b.click(".theme"), b.click(".theme")
        self.assertEqual(14, len(set(light + self.all(*colours))))
        b.emulate("print")
        self.assertEqual(light, self.all(*colours))

    def test_what_is_seen_can_be_saved(self):
        b = self.open("partitioned")
        self.window(0, 1)
        b.run("""HTMLAnchorElement.prototype.click = function () {
                   window.saved = [this.download, this.href]; }""")
        b.run("[...document.querySelectorAll('#messages button')].find("
              "e => e.textContent === 'PNG').click()")
        b.wait("window.saved")
        name, picture = b.run("return window.saved")
        self.assertEqual("messages.png", name)
        self.assertTrue(picture.startswith("data:image/png;base64,"))
        self.assertGreater(len(picture), 20000)

    def test_the_same_is_there_as_tables(self):
        b = self.open("partitioned")
        rows = self.all("#messages table",
                        "[...e.tBodies[0].rows].map(r => [...r.cells].map(c => c.textContent))")
        total = sum(int(row[1].replace(",", "")) for row in rows[0])
        self.assertEqual(b.run("return hearsay.data.messages.length"), total)
        self.assertEqual("hub_down", rows[0][0][0])
        self.assertGreater(len(rows[1]), 10)

    def test_clients_are_shown_where_there_is_nothing_else(self):
        self.open("echo")
        self.assertEqual([True], self.all("#messages input[type=checkbox]", "e.checked"))
        self.assertGreater(self.state(DIAGRAM)["arrows"], 0)
