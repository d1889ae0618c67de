"""Curves with error bars, measures, and plots that are saved as SVG, in a browser."""
from xml.etree import ElementTree

from page_case import PageCase
from runs import comparison, page


def sweep():
    return comparison("sweep", "tests/sim/programs/teller.lua", "share=0.5,0.8,1", "--seeds", "3",
                      "--rate", "10", "--time-limit", "2", "--latency", "10")


class CurvesTest(PageCase):
    def test_a_sweep_is_curves_with_error_bars_on_any_screen(self):
        for width in (390, 1280):
            b = self.open(sweep(), width)
            self.assertEqual([], b.complaints())
            self.assertNotRegex(self.text("main"), r"NaN|undefined|could not be drawn")
            self.assertLessEqual(b.run("return document.scrollingElement.scrollWidth"), width)
            self.assertLessEqual(max(box[2] for box in self.boxes("#frontier th")), width)
            self.assertIn("told", self.all("#curves .caption b"))
            self.assertIn("share", self.all("#curves figure svg text"))
            self.assertGreater(self.count("#curves .error"), 3)
        self.assertIn("values lost", self.text("#frontier"))

    def test_each_plot_is_saved_as_svg_that_needs_no_style_sheet(self):
        b = self.open(sweep())
        texts = b.run("""
            const blobs = [];
            URL.createObjectURL = (blob) => { blobs.push(blob); return "#"; };
            HTMLAnchorElement.prototype.click = () => {};
            document.querySelectorAll("button.save").forEach((button) => button.click());
            return Promise.all(blobs.map((blob) => blob.text()));""")
        self.assertEqual(self.count("svg.plot"), len(texts))
        for text in texts:
            self.assertEqual("{http://www.w3.org/2000/svg}svg", ElementTree.fromstring(text).tag)
            self.assertNotRegex(text, r"var\(|class=")

    def test_a_run_shows_its_measures_and_its_groups(self):
        b = self.open(page("measured"), 390)
        self.assertEqual([], b.complaints())
        self.assertLessEqual(b.run("return document.scrollingElement.scrollWidth"), 390)
        self.assertRegex(self.text("#measures"), r"(?s)skipped.*told")
        self.assertEqual(3, self.count("#measures svg.plot"))
        self.assertIn("share=0.5", self.text("#groups"))
