"""The site of the manual, in a browser. `make test-site` builds it and runs this."""
import os
import urllib.parse

from page_case import PageCase
from runs import ROOT

SITE = os.path.join(ROOT, "build", "site")


def read(page):
    with open(os.path.join(SITE, page), encoding="utf-8") as file:
        return file.read()


class SiteTest(PageCase):
    def first_result(self, query):
        self.browser.ask("POST", "/url", {
            "url": "file://%s/search.html?q=%s" % (SITE, urllib.parse.quote(query))})
        self.browser.wait("document.querySelector('ul.search a')")
        return self.text("ul.search a"), self.all("ul.search a", "e.getAttribute('href')")[0]

    def test_the_search_finds_a_function_or_an_option_first(self):
        for query, page in (("node.rpc", "hearsay.html"), ("seen:add", "hearsay.seen.html"),
                            ("--time-limit", "commands.html"), ("--for", "commands.html"),
                            ("--latency", "commands.html"), ("--seeds", "commands.html")):
            title, link = self.first_result(query)
            self.assertEqual((query, page), (title.split(" ")[0], link.split("#")[0]))
            self.assertIn('id="%s"' % link.split("#")[1], read(page))

    def test_a_shared_link_to_the_first_page_opens_the_playground(self):
        self.browser.ask("POST", "/url", {"url": "file://%s/index.html#~2.abc" % SITE})
        self.browser.wait("location.pathname.endsWith('/play.html')")
        self.assertIn("play.html", self.browser.run("return location.href"))

    def test_each_module_has_a_page_with_coloured_code(self):
        self.browser.ask("POST", "/url", {"url": "file://%s/hearsay.gossip.html" % SITE})
        self.assertGreater(self.count(".highlight-lua .kd"), 0)
        self.browser.ask("POST", "/url", {"url": "file://%s/api.html" % SITE})
        self.assertLess(self.browser.run("return document.scrollingElement.scrollHeight"), 8000)
