"""Copies the manual into a folder for the site's generator, with a page for each file of the repository that it links to.

python3 pages.py TARGET
"""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
INDEX = ROOT / "docs/README.md"

# Code comes first, so that a link inside it is left alone.
CODE_OR_LINK = re.compile(r"(?ms)^ *```.*?^ *```$|`[^`\n]*`|\]\((?![a-z]+:|#)([^)#\s]+)(#[^)\s]*)?\)")
INDEX_ROW = re.compile(r"\| \[(.+?)\]\((.+?)\) \|.*")
NOT_SEARCHED = "---\nsearch:\n  exclude: true\n---\n"


def page_of(source):
    """Returns the path in the site. Folders with a leading dot would not be published."""
    path = re.sub(r"(^|/)\.", r"\1", source.relative_to(ROOT).as_posix())
    return path if source.suffix in (".md", ".png") else f"files/{path.replace('.', '-')}.md"


def text_of(source):
    name = source.relative_to(ROOT).as_posix()
    if source.suffix == ".md":
        return source.read_text("utf-8")
    if source.is_dir():
        files = subprocess.check_output(["git", "ls-files"], cwd=source, text=True).splitlines()
        return f"{NOT_SEARCHED}# {name}\n\n" + "".join(f"- [{file}]({source.name}/{file})\n" for file in files)
    return f"{NOT_SEARCHED}# {name}\n\n``````{source.suffix[1:]}\n{source.read_text('utf-8')}\n``````\n"


def copy(source, pages):
    target = pages / page_of(source)
    if target.exists():
        return
    target.parent.mkdir(parents=True, exist_ok=True)
    if source.suffix == ".png":
        shutil.copy(source, target)
        return
    target.touch()

    def relink(found):
        if not found[1]:
            # GitHub needs the backslash in the code of a table cell, and the generator would show it.
            return found[0] if "\n" in found[0] else found[0].replace("\\|", "|")
        linked = (source.parent / found[1]).resolve()
        copy(linked, pages)
        return f"]({os.path.relpath(pages / page_of(linked), target.parent)}{found[2] or ''})"

    text = text_of(source)
    has_links = source.suffix == ".md" or source.is_dir()
    target.write_text(CODE_OR_LINK.sub(relink, text) if has_links else text, "utf-8")


def navigation():
    parts = [{"Home": [{"Overview": "README.md"}, {"All pages": page_of(INDEX)}]}]
    for line in INDEX.read_text("utf-8").splitlines():
        if line.startswith("## "):
            part = []
            parts.append({line[3:]: part})
        elif row := INDEX_ROW.fullmatch(line):
            part.append({row[1].replace("`", ""): page_of((INDEX.parent / row[2]).resolve())})
    return [*parts, {"Javadoc": "api/index.html"}]


def main(target):
    target = Path(target).resolve()
    copy(ROOT / "README.md", target / "pages")
    settings = (HERE / "mkdocs.yml").read_text("utf-8")
    (target / "mkdocs.yml").write_text(f"{settings}nav: {json.dumps(navigation())}\n", "utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])
