"""The playground's sliders, faults and graph agree with the run that it makes."""
import re

from playground_case import GRAPH, SCRIPT, PlaygroundCase

LINE = """return function(ids)
local graph = {}
for i, id in ipairs(ids) do graph[id] = { ids[i + 1] } end
return graph
end"""


class ControlsTest(PlaygroundCase):
    def test_only_code_makes_a_slider(self):
        self.open("#step-1")
        self.overwrite(SCRIPT, """-- node.parameters({ old = 1 }, ...)
local node = require "hearsay"
local p = node.parameters({ -- a } in a comment
window = 0.5, -- its help
-- window = 2,
--[==[ window = 3, ]] fanout = 4, ]==]
name = "-- size = 5, }", inner = { depth = 6 }, twice = 7, twice = 8;
last = 9 -- no comma
}, ...)""")
        self.assertEqual([["window", "0.5"], ["twice", "8"], ["last", "9"]], self.all(
            ".slider", "[e.querySelector('code').textContent, e.querySelector('output').textContent]"))
        self.assertEqual("its help", self.all(".slider small")[0])
        self.set(".slider input", 0, "input")
        self.assertIn("window = 0.031, -- its help\n-- window = 2,\n", self.typed(SCRIPT))

    def test_a_double_click_removes_one_fault(self):
        b = self.open("#step-1")
        self.set_options("--faults kill:n0@1-2,kill:n1@3-4,kill:n2@5-6")
        b.point(".by-hand button", press=2)
        self.assertEqual("--faults kill:n1@3-4,kill:n2@5-6", self.options())

    def kill_at_the_end_of(self, value):
        """Kills n1 at the end of a value's playback, and returns when that is, in microseconds."""
        runs = int(self.all(".result", "e.dataset.runs")[0])
        end = self.in_result("""
            const {film, data, spreads} = page.defaultView.eval("hearsay");
            film.show(spreads(data).values.toSorted((a, b) => a.start - b.start).at(arguments[0]).value);
            page.querySelector(".stage").dispatchEvent(new KeyboardEvent("keydown", {key: "End"}));
            return film.moment().t""", value)
        self.drag("n1")
        self.in_result("page.querySelector('.strike button').click()")
        self.wait_for_run(runs + 1)
        return end

    def test_a_kill_at_the_end_of_a_playback_comes_during_the_load_and_is_shown(self):
        self.open("#3e")
        for value in (0, -1):
            self.set_options("-w broadcast --node-count 5 --rate 20 --time-limit 8 --latency 100")
            self.wait_for_current()
            end = self.kill_at_the_end_of(value)
            self.assertEqual(value == -1, end > 8e6)
            begins = float(re.search(r"kill:n1@([\d.]+)", self.options()).group(1))
            self.assertAlmostEqual(min(end / 1e6, 7), begins, delta=0.001)
            self.assertIn("kill: ", self.in_result("""
                const stage = page.querySelector(".stage"), seen = [];
                stage.dispatchEvent(new KeyboardEvent("keydown", {key: "Home"}));
                for (let i = 0; i < 200; i++) {
                  seen.push(page.querySelector(".now").textContent);
                  stage.dispatchEvent(new KeyboardEvent("keydown", {key: "ArrowRight"}));
                }
                return seen.join()"""))

    def test_a_script_that_names_the_graph_gets_it_without_the_option(self):
        b = self.open("#3b")
        self.replace("given", "graph.lua", "topology = ")
        self.wait_for_current()
        self.assertEqual("✔ Passes challenge 3b", self.text(".scores p"))
        starter = self.shown_fingerprint()
        self.overwrite(GRAPH, LINE)
        self.wait_for_current()
        line = self.shown_fingerprint()
        self.assertNotEqual(starter, line)
        self.assertNotIn("--topology", self.options())
        self.assertEqual("this graph is in use", self.text(".tabs label"))
        self.assertEqual([True], self.all(".unused-graph", "e.hidden"))
        link = b.run("localStorage.clear(); return location.hash")
        self.open(link)
        self.assertEqual(line, self.shown_fingerprint())

    def test_an_argument_that_names_the_graph_gets_it_too(self):
        self.open("#3b")
        self.set_options(self.options() + " topology=./graph.lua")
        self.wait_for_current()
        self.assertIn("graph.lua", self.in_result("return page.querySelector('.facts').innerText"))
        self.assertEqual([True], self.all(".happened .problem", "e.hidden"))
