"""Reads what a user would copy: the blocks of the two first guides, and of the page."""

import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
README = "".join((ROOT / page).read_text("utf-8") for page in ("docs/start/two-services.md", "docs/start/live-query.md"))
PAGE = (ROOT / "docs/deploy/kubernetes.md").read_text("utf-8")


def blocks(text, language):
    found = re.findall(rf"^```{language}\n(.*?)^```", text, re.M | re.S)
    assert found, f"there is no block of {language} in: {text[:40]}"
    return found


def section(heading, page="docs/deploy/kubernetes.md"):
    return (ROOT / page).read_text("utf-8").split(f"\n## {heading}\n")[1].split("\n## ")[0]
