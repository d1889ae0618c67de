"""Makes each function of the API and each option an object of Sphinx, which its search finds."""

import re

from docutils import nodes

FUNCTION = re.compile(r"^\w+[.:]\w+")
OPTION = re.compile(r"^--[a-z-]+")


def note(app, kind: str, name: str, place: str, anchor: str) -> None:
    """Adds an object. Several commands or modules may have one of the same name."""
    domain = app.env.get_domain("std")
    if (kind, name) in domain.objects:
        name = "%s (%s)" % (name, place)
    domain.note_object(kind, name, anchor)


def note_objects(app, doctree: nodes.document) -> None:
    page = app.env.docname
    for section in doctree.findall(nodes.section):
        title = section[0].astext()
        if page.startswith("hearsay") and FUNCTION.match(title) and title != page:
            note(app, "call", FUNCTION.match(title).group(), page, section["ids"][0])
    for number, row in enumerate(doctree.findall(nodes.row) if page == "commands" else []):
        for code in row[0].findall(nodes.literal):
            if OPTION.match(code.astext()):
                section = row
                while not isinstance(section, nodes.section):
                    section = section.parent
                code["ids"].append("option-%d" % number)
                note(app, "flag", OPTION.match(code.astext()).group(), section[0].astext(),
                     code["ids"][0])


def setup(app) -> None:
    app.add_object_type("call", "call", objname="function")
    app.add_object_type("flag", "flag", objname="option")
    app.connect("doctree-read", note_objects)
