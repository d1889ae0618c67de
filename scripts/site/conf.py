"""The settings of Sphinx for the site of the manual."""

import os
import sys

sys.path.insert(0, os.path.dirname(__file__))

project = html_title = "Hearsay"
extensions = ["myst_parser", "search"]
myst_heading_anchors = 4
smartquotes = False  # they would turn the two hyphens of an option into a dash
highlight_language = "none"
suppress_warnings = ["misc.highlighting_failure"]  # examples leave parts out

html_theme = "furo"
html_static_path = ["static"]
html_css_files = ["site.css"]
html_search_scorer = os.path.join(os.path.dirname(__file__), "scorer.js")
html_copy_source = html_show_copyright = html_use_index = False
html_theme_options = {
    "light_css_variables": {"color-brand-primary": "#1f5fbf", "color-brand-content": "#1f5fbf"},
    "dark_css_variables": {"color-brand-primary": "#7db1ff", "color-brand-content": "#7db1ff"},
}
