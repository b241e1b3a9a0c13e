"""Reads what a user would copy: the blocks of the README and of the page, the Dockerfile, and the manifests."""

import re
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]
README = (ROOT / "README.md").read_text("utf-8")
PAGE = (ROOT / "docs/start/kubernetes.md").read_text("utf-8")


def blocks(text, language):
    found = re.findall(rf"^```{language}\n(.*?)^```", text, re.M | re.S)
    assert found, f"there is no block of {language} in: {text[:40]}"
    return found


def section(heading):
    return PAGE.split(f"\n## {heading}\n")[1].split("\n## ")[0]


def instructions(name):
    """Returns the arguments of all instructions of one kind in the Dockerfile."""
    text = (ROOT / "deploy/docker/application.Dockerfile").read_text().replace("\\\n", "")
    return re.findall(rf"^{name} (.*)", text, re.M)


def manifests(*kinds):
    """Returns the objects of these kinds that the page applies."""
    files = [ROOT / "deploy/kubernetes" / name for name in re.findall(r"-f (\S+\.yaml)", section("Deploy"))]
    return [each for file in files for each in yaml.safe_load_all(file.read_text()) if each["kind"] in kinds]
